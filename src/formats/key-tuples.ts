/**
 * Extracts independent keys from values. Jepsen prints a tuple as a plain `[key value]`, which looks like any
 * other pair: a cas from 1 to 2 is also `[1 2]`. Values are therefore split only if all are pairs, each
 * completion has its invocation's key, and there is positive evidence: a read invoked as `[key nil]`, or a
 * pair with a list, as in `[key [old new]]`. The user can override this. A cas may also be `[key old new]`,
 * and any value a record `{key, value}`.
 */

import { History, NONE } from '../core/history/history.ts';
import type { Key } from '../core/history/op.ts';
import { isRecord } from '../core/record.ts';
import { counted } from '../core/wording.ts';
import type { HistoryBuilder } from '../store/history-builder.ts';
import { excerpt, LineError } from '../store/line-error.ts';
import type { OpFields, ParsedOp } from '../store/op-parser.ts';
import { fieldNamed } from './field-names.ts';
import { isRead } from './vocabulary.ts';

export type KeyTuplesOption = 'auto' | 'yes' | 'no';

type Tuple = readonly [Key, unknown];

/** The search for tuples ends when the other values outnumber them by this many. */
const MISFITS_MAX = 100;

export class KeyTuples {
  readonly #option: KeyTuplesOption;
  /** Every client operation so far could be a tuple. */
  #fits: boolean;
  /** There is positive evidence of tuples. */
  #isShown = false;
  /** A cas of two plain values shows that there are no keys. */
  #hasPlainCas = false;
  /** A read was invoked without a key, as for a single register that holds pairs. */
  #hasBareReads = false;
  #count = 0;
  /** A read was invoked as `[key nil]`, or a cas as `[key [old new]]`. Only tuples have these forms. */
  #isCertain = false;
  #firstMisfit: string | undefined;
  #misfits = 0;
  /** Reads that were invoked as `[key nil]`, and whose result does not repeat that key. */
  #bareResults = 0;

  constructor(option: KeyTuplesOption) {
    this.#option = option;
    this.#fits = option === 'auto';
  }

  /** Inspects a client operation before it enters the history. Throws `LineError`. */
  see(op: ParsedOp, builder: HistoryBuilder): void {
    // An operation that did not succeed may have its error as the value. Its invocation has the key.
    if (op.type === 'fail' || op.type === 'info') return;
    if (this.#option === 'yes') this.#require(op, builder);
    else if (!this.isRuledOut) this.#look(op, builder);
  }

  #require({ type, process, f, value }: ParsedOp, builder: HistoryBuilder): void {
    const open = type === 'invoke' ? undefined : builder.underWay(process);
    if (value === null && (open !== undefined || isRead(f))) return;
    const tuple = tupleOf(f, value);
    if (tuple === undefined)
      throw new LineError(
        `the value of ${f} is ${excerpt(JSON.stringify(value))}, and not a [key value] tuple`,
      );
    const [invoked] = (open === undefined ? undefined : tupleOf(f, builder.history.valueAt(open))) ?? tuple;
    if (invoked !== tuple[0])
      throw new LineError(`process ${process} ends ${f} with key ${tuple[0]}, not ${invoked}`);
    this.#count++;
  }

  #look({ type, process, f, key, value }: ParsedOp, builder: HistoryBuilder): void {
    const open = type === 'invoke' ? undefined : builder.underWay(process);
    // A read may name its key only when it completes.
    if (value === null && (open !== undefined || (isRead(f) && key === undefined))) return;
    const tuple = key === undefined ? tupleOf(f, value) : undefined;
    const argument = open === undefined ? null : builder.history.valueAt(open);
    const invoked = argument === null ? tuple : tupleOf(f, argument);
    this.#hasBareReads ||= open !== undefined && argument === null;
    if (isRead(f) && key === undefined && invoked?.[1] === null && lacksKey(value, invoked[0])) {
      this.#bareResults++;
      return;
    }
    if (tuple === undefined || tuple[0] !== invoked?.[0]) {
      this.#fits = false;
      this.#firstMisfit ??= `the value of ${excerpt(f)} is ${excerpt(JSON.stringify(value))}`;
      // Transactions take a faster path once tuples are ruled out.
      this.#misfits += f === 'txn' ? Number.POSITIVE_INFINITY : 1;
      return;
    }
    if (type === 'invoke')
      this.#isCertain ||= isRead(f) ? tuple[1] === null : f === 'cas' && Array.isArray(tuple[1]);
    this.#hasPlainCas ||= f === 'cas' && !Array.isArray(tuple[1]);
    if (Array.isArray(tuple[1]) || (type === 'invoke' && tuple[1] === null)) this.#isShown = true;
    this.#count++;
  }

  get isRuledOut(): boolean {
    return this.#option === 'no' || this.#misfits > this.#count + MISFITS_MAX;
  }

  get hasMisfit(): boolean {
    return this.#misfits > 0;
  }

  /** Describes the first misfit among values that are tuples. Taking them whole would merge all keys. */
  get problem(): string | undefined {
    if (!this.hasMisfit || !this.#isCertain || this.#misfits > this.#count) return undefined;
    const others = 'other values are [key value] tuples, with one key for each operation';
    return `${this.#firstMisfit}, but ${others}; correct the line, or pass --key-tuples no if there are no keys`;
  }

  /** Whether the values of the operations seen are tuples. */
  get areTuples(): boolean {
    return (
      this.#count > 0 && (this.#option === 'yes' || (this.#fits && this.#isShown && !this.#hasBareReads))
    );
  }

  /** The values are taken whole, but could as well be tuples. */
  get areUndecided(): boolean {
    return this.#fits && this.#count > 0 && !this.areTuples && !this.#hasPlainCas && this.#hasBareReads;
  }

  /** The history with its keys extracted, and the notes to report. */
  split(history: History): { history: History; notes: string[] } {
    if (this.areTuples) {
      const keyed = splitHistory(history);
      const keys = counted(keyed.keys.length, 'independent key');
      const notes = [`values are [key value] tuples: ${keys}`];
      if (this.#bareResults > 0)
        notes.push(
          `results that lack the key of their read are taken whole, as its value: ${this.#bareResults}`,
        );
      return { history: keyed, notes };
    }
    if (!this.#fits || this.#count === 0) return { history, notes: [] };
    const caveat = 'every value is a pair, but nothing shows that these are [key value] tuples';
    return { history, notes: [`${caveat}; --key-tuples yes takes them apart`] };
  }
}

/** A scalar, or a pair with another key. Any other structure may hold the key in a form that is not known. */
function lacksKey(result: unknown, key: Key): boolean {
  if (!Array.isArray(result)) return typeof result !== 'object';
  return result.length === 2 && String(result[0]) !== String(key);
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
  const keyName = Object.keys(record).find((name) => fieldNamed(name) === 'key');
  if (keyName === undefined) return undefined;
  const { [keyName]: key, ...rest } = record;
  const names = Object.keys(rest).sort().join();
  if (names === '' || fieldNamed(names) === 'value') return [key, Object.values(rest)[0] ?? null];
  if (names === 'from,to') return [key, rest.from, rest.to];
  return names === 'new,old' ? [key, rest.old, rest.new] : undefined;
}

function splitHistory(history: History): History {
  const split = new History();
  const keyAt = (index: number) =>
    index === NONE ? undefined : tupleOf(history.fAt(index), history.valueAt(index))?.[0];
  const keyOf = (index: number) => {
    const pair = history.pairOf(index);
    return keyAt(Math.min(index, pair)) ?? keyAt(Math.max(index, pair));
  };
  for (const op of history) {
    const tuple = tupleOf(op.f, op.value);
    const key = op.process === 'nemesis' ? undefined : keyOf(op.index);
    split.append(key === undefined ? op : { ...op, key, value: tuple?.[0] === key ? tuple[1] : op.value });
  }
  return split;
}
