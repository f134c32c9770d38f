/**
 * Extracts independent keys from values. Jepsen prints a tuple as a plain `[key value]`, which looks like any
 * other pair: a cas from 1 to 2 is also `[1 2]`. Values are therefore split only if all are pairs, each
 * completion has its invocation's key, and there is positive evidence: a read invoked as `[key nil]`, or a
 * pair with a list, as in `[key [old new]]`. The user can override this. A cas may also be `[key old new]`,
 * and any value a record `{key, value}`.
 */
import { History } from '../core/history.ts';
import type { Key } from '../core/op.ts';
import type { HistoryBuilder } from '../store/history-builder.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import { isRecord, type OpFields, type ParsedOp } from '../store/op-parser.ts';

export type KeyTuplesOption = 'auto' | 'yes' | 'no';

type Tuple = readonly [Key, unknown];

export class KeyTuples {
  readonly #option: KeyTuplesOption;
  /** Every client operation so far could be a tuple. */
  #fits: boolean;
  /** There is positive evidence of tuples. */
  #isShown = false;
  #count = 0;

  constructor(option: KeyTuplesOption) {
    this.#option = option;
    this.#fits = option === 'auto';
  }

  /** Inspects a client operation before it enters the history; with `yes`, returns it split. */
  seen(op: ParsedOp, builder: HistoryBuilder): ParsedOp {
    if (this.#option === 'yes') return this.#taken(op, builder);
    if (this.#fits) this.#look(op, builder);
    return op;
  }

  #taken(op: ParsedOp, builder: HistoryBuilder): ParsedOp {
    const open = op.type === 'invoke' ? undefined : builder.underWay(op.process);
    const openKey = open === undefined ? undefined : builder.history.keyAt(open);
    if (op.value === null && openKey !== undefined) return { ...op, key: openKey };
    const tuple = tupleOf(op.f, op.value);
    if (tuple === undefined) {
      const text = excerpt(JSON.stringify(op.value));
      throw new LineError(`the value of ${op.f} is ${text}, and not a [key value] tuple`);
    }
    this.#count++;
    return { ...op, key: tuple[0], value: tuple[1] };
  }

  #look({ type, process, f, key, value }: ParsedOp, builder: HistoryBuilder): void {
    const open = type === 'invoke' ? undefined : builder.underWay(process);
    if (open !== undefined && value === null) return;
    const tuple = key === undefined ? tupleOf(f, value) : undefined;
    const invoked = open === undefined ? tuple : tupleOf(f, builder.history.valueAt(open));
    this.#fits = tuple !== undefined && tuple[0] === invoked?.[0];
    if (tuple === undefined || !this.#fits) return;
    if (Array.isArray(tuple[1]) || (type === 'invoke' && tuple[1] === null)) this.#isShown = true;
    this.#count++;
  }

  get isRuledOut(): boolean {
    return this.#option !== 'yes' && !this.#fits;
  }

  /** Whether the values of the operations seen are tuples. */
  get areTuples(): boolean {
    return this.#count > 0 && (this.#option === 'yes' || (this.#fits && this.#isShown));
  }

  /** The history with its keys extracted, and the notes to report. */
  split(history: History): { history: History; notes: string[] } {
    if (this.areTuples) {
      const keyed = this.#option === 'yes' ? history : splitHistory(history);
      const keys = `${keyed.keys.length} independent key${keyed.keys.length === 1 ? '' : 's'}`;
      return { history: keyed, notes: [`values are [key value] tuples: ${keys}`] };
    }
    if (!this.#fits || this.#count === 0) return { history, notes: [] };
    const caveat = 'every value is a pair, but nothing shows that these are [key value] tuples';
    return { history, notes: [`${caveat}; --key-tuples yes takes them apart`] };
  }
}

function tupleOf(f: string, value: unknown): Tuple | undefined {
  const parts = isRecord(value) ? partsOf(value) : value;
  if (!Array.isArray(parts) || (typeof parts[0] !== 'string' && typeof parts[0] !== 'number'))
    return undefined;
  if (parts.length === 2) return parts as unknown as Tuple;
  return parts.length === 3 && f === 'cas' ? [parts[0], parts.slice(1)] : undefined;
}

/** `{key, value}` as a pair, and `{key, from, to}` as a triple. */
function partsOf(record: OpFields): unknown[] | undefined {
  const { key, ...rest } = record;
  if (key === undefined) return undefined;
  const names = Object.keys(rest).sort().join();
  if (names === '' || names === 'value' || names === 'val') return [key, Object.values(rest)[0] ?? null];
  if (names === 'from,to') return [key, rest.from, rest.to];
  return names === 'new,old' ? [key, rest.old, rest.new] : undefined;
}

function splitHistory(history: History): History {
  const split = new History();
  for (const op of history) {
    const tuple = tupleOf(op.f, op.value);
    if (op.process === 'nemesis') split.append(op);
    else if (tuple !== undefined) split.append({ ...op, key: tuple[0], value: tuple[1] });
    else split.append({ ...op, key: split.keyAt(history.pairOf(op.index))! });
  }
  return split;
}
