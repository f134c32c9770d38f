/**
 * Builds a history from events in their true order, for files and for the library alike. It resolves what
 * Jepsen's conventions leave open, and records each assumption: missing times and function names, keys inside
 * values, and faults without a recorded end. The store's strict validation follows.
 */
import { boundedExchanges } from '../core/history/exchanges.ts';
import type { History } from '../core/history/history.ts';
import type { Op, ProcessId } from '../core/history/op.ts';
import { HistoryBuilder } from '../store/history-builder.ts';
import {
  keyField,
  nameField,
  nodeField,
  type ParsedOp,
  processField,
  timeField,
  typeField,
} from '../store/op-parser.ts';
import { KeyTuples, type KeyTuplesOption } from './key-tuples.ts';
import { withFreshProcesses } from './reused-processes.ts';

/** Time between operations if there are no times: one millisecond. */
const STEP_NS = 1e6;

/** An unvalidated event. */
export interface EventFields {
  readonly type: unknown;
  readonly process: unknown;
  readonly f: unknown;
  readonly value: unknown;
  readonly key: unknown;
  /** Of any type. */
  readonly error: unknown;
  readonly node?: unknown;
  readonly exchanges?: unknown;
  /** On all events or on none; NaN counts as absent. */
  readonly time: unknown;
}

interface IntakeOptions {
  readonly keyTuples: KeyTuplesOption;
  /** A process that invokes after an `info` gets a new number instead of being rejected. */
  readonly mayReuseProcesses?: boolean;
}

export class Intake {
  readonly #builder: HistoryBuilder;
  readonly #tuples: KeyTuples;
  #hasTimes: boolean | undefined;
  #unnamedTxns = 0;
  #faultsStartedByInfo = 0;
  #unendedFaults = 0;
  #reuses = 0;

  constructor({ keyTuples, mayReuseProcesses }: IntakeOptions) {
    this.#builder = new HistoryBuilder(mayReuseProcesses ? () => this.#reuses++ : undefined);
    this.#tuples = new KeyTuples(keyTuples);
  }

  /** The number of events so far. */
  get length(): number {
    return this.#builder.history.length;
  }

  /** True once it is settled that values are not tuples. */
  get ignoresValues(): boolean {
    return this.#tuples.isRuledOut;
  }

  get tuples(): Pick<KeyTuples, 'hasMisfit' | 'problem'> {
    return this.#tuples;
  }

  get hasKeys(): boolean {
    return this.#builder.history.keys.length > 0;
  }

  hasFunction(f: string): boolean {
    return this.#builder.history.fs.includes(f);
  }

  /** The process's invocation that has not completed yet. */
  pending(process: ProcessId): Op | undefined {
    const index = this.#builder.underWay(process);
    return index === undefined ? undefined : this.#builder.history.op(index);
  }

  /** Throws `LineError`. */
  add(fields: EventFields): void {
    const type = typeField(fields.type);
    const process = processField(fields.process);
    const given = fields.value ?? null;
    const value = Array.isArray(given) && (fields.f ?? 'txn') === 'txn' ? withFullReads(given) : given;
    const f = nameField(fields.f ?? this.#impliedName(type, process, value));
    const timeNs = this.#timeOf(fields.time);
    const key = keyField(fields.key ?? this.#impliedKey(type, process));
    const node = nodeField(fields.node);
    // Absent fields are undefined: spreading them in would cost as much as parsing the line.
    const op = {
      index: undefined,
      type,
      process,
      f,
      value,
      timeNs,
      key,
      error: errorOf(fields.error),
      node,
      exchanges: boundedExchanges(fields.exchanges),
    } as ParsedOp;
    if (typeof process !== 'number') this.#addFault(op);
    else {
      this.#tuples.see(op, this.#builder);
      this.#builder.add(op);
    }
  }

  /** Adds a client's event that omits nothing, once `ignoresValues`. Throws `LineError`. */
  addParsed(op: ParsedOp): void {
    this.#builder.add(op);
  }

  /** A completion may omit its function, and Elle's histories omit it for transactions. */
  #impliedName(type: ParsedOp['type'], process: ProcessId, value: unknown): string | undefined {
    const open = type === 'invoke' ? undefined : this.#builder.underWay(process);
    if (open !== undefined) return this.#builder.history.fAt(open);
    if (!isMicroOps(value)) return undefined;
    this.#unnamedTxns++;
    return 'txn';
  }

  /** A completion may omit its key. */
  #impliedKey(type: ParsedOp['type'], process: ProcessId): unknown {
    if (type === 'invoke' || !this.hasKeys) return undefined;
    const open = this.#builder.underWay(process);
    return open === undefined ? undefined : this.#builder.history.keyAt(open);
  }

  #timeOf(time: unknown): number {
    const isMissing = time === undefined || time === null || time === -1 || Number.isNaN(time);
    this.#hasTimes ??= !isMissing;
    return this.#hasTimes ? timeField(isMissing ? undefined : time) : this.length * STEP_NS;
  }

  /** The nemesis is sequential: its next operation ends one that has no completion. */
  #addFault(op: ParsedOp): void {
    const builder = this.#builder;
    const open = builder.underWay('nemesis');
    const starts = op.type === 'invoke' || (op.type === 'info' && open === undefined);
    const isAnother = open !== undefined && op.type === 'info' && builder.history.fAt(open) !== op.f;
    if (open !== undefined && (starts || isAnother)) this.#endFault(open, op.timeNs);
    if (op.type === 'info' && (starts || isAnother)) this.#faultsStartedByInfo++;
    builder.add(starts || isAnother ? { ...op, type: 'invoke' } : op);
  }

  #endFault(open: number, timeNs: number): void {
    const { history } = this.#builder;
    const [f, value] = [history.fAt(open), history.valueAt(open)];
    this.#builder.add({ index: undefined, type: 'info', process: 'nemesis', f, value, timeNs });
    this.#unendedFaults++;
  }

  /** The history and the assumptions made about it. */
  finish(): { history: History; notes: string[]; mayHaveTuples: boolean } {
    const built = this.#builder.history;
    const { history, notes } = this.#tuples.split(this.#reuses > 0 ? withFreshProcesses(built) : built);
    const assumed: string[] = [];
    if (this.#reuses > 0)
      assumed.push(`processes that invoke again after an info continue under a new number: ${this.#reuses}`);
    if (this.#unnamedTxns > 0)
      assumed.push('operations without a name (f) are transactions: they are named txn');
    const faults = this.#faultsStartedByInfo;
    if (faults > 0)
      assumed.push(
        `nemesis operations whose start is logged as "info" rather than "invoke", as is usual in Jepsen: ${faults}`,
      );
    const unended = this.#unendedFaults;
    if (unended > 0)
      assumed.push(
        `nemesis operations without a completion, assumed to end when the next one starts: ${unended}`,
      );
    return { history, notes: [...assumed, ...notes], mayHaveTuples: this.#tuples.areUndecided };
  }
}

/** `[[f, key, value], …]` */
function isMicroOps(value: unknown): boolean {
  return Array.isArray(value) && value.length > 0 && value.every(isMicroOp);
}

function isMicroOp(micro: unknown): micro is unknown[] {
  return Array.isArray(micro) && micro.length >= 2 && typeof micro[0] === 'string';
}

/** Elle accepts `[:r key]` for `[:r key nil]`. */
function withFullReads(value: readonly unknown[]): unknown {
  if (!Array.isArray(value[0]) || !value.some(isShortRead)) return value;
  const isTxn = value.every((micro) => isMicroOp(micro) && (micro.length === 3 || isShortRead(micro)));
  return isTxn ? value.map((micro) => (isShortRead(micro) ? [...micro, null] : micro)) : value;
}

function isShortRead(micro: unknown): micro is unknown[] {
  return Array.isArray(micro) && micro.length === 2 && micro[0] === 'r';
}

/** Errors of any shape are converted to strings. */
function errorOf(error: unknown): string | undefined {
  if (error === undefined || error === null) return undefined;
  return typeof error === 'string' ? error : JSON.stringify(error);
}
