/**
 * A history: every invocation and completion, in order. It is stored in columns of typed arrays, so that
 * millions of operations fit and a scan touches only what it needs; names, keys and error codes are interned.
 * Invocations are paired with their completions on append.
 */

import { assert } from '../errors.ts';
import { type Access, type Accesses, operationAccess } from './access.ts';
import { ExchangeLog } from './exchanges.ts';
import { Interner } from './interner.ts';
import type { Key, Op, OpExchange, OpType, ProcessId } from './op.ts';
import { PollPacker } from './packed-polls.ts';
import { type PackedTxns, TxnPacker } from './packed-txns.ts';
import { ProcessTable } from './process-table.ts';
import { type KnownIds, type OperationWording, recordWording } from './record-notation.ts';

/** What `append` takes: an operation without its index. */
export type NewOp = Omit<Op, 'index'>;

/** The operation types, indexed by their code in the `type` column. */
export const OP_TYPES: readonly OpType[] = ['invoke', 'ok', 'fail', 'info'];
/** The codes of the operation types in a history's `type` column. */
export const TYPE = { invoke: 0, ok: 1, fail: 2, info: 3 } as const;
/** The code of the nemesis in a history's `process` column. */
export const NEMESIS_PROCESS = -1;
/** No completion, no key, no error, in the columns that hold indices. */
export const NONE = -1;

/** The code of a process in the `process` column. */
export function processNumber(process: ProcessId): number {
  // Comparing a number with a string would be a call into the runtime.
  return typeof process === 'string' && process === 'nemesis' ? NEMESIS_PROCESS : process;
}

type Column = Uint8Array | Int32Array | Float64Array;

/** Between these lengths a column grows eightfold: copying touches pages, while unused ones cost nothing. */
const LEAP = { from: 1 << 16, to: 1 << 22 } as const;

function grown<C extends Column>(column: C): C {
  const factor = column.length >= LEAP.from && column.length < LEAP.to ? 8 : 2;
  const bigger = new (column.constructor as new (size: number) => C)(column.length * factor);
  bigger.set(column as never);
  return bigger;
}

export class History {
  /** What the workload has declared about its functions. Empty for a history from another source. */
  accesses: Accesses = {};
  /** The notation that the workload has declared, if any. */
  notation: string | undefined;
  #length = 0;
  #type = new Uint8Array(256);
  #process = new Int32Array(256);
  #f = new Int32Array(256);
  #key = new Int32Array(256);
  #error = new Int32Array(256);
  #pair = new Int32Array(256);
  #timeNs = new Float64Array(256);
  #packedAt = new Int32Array(256);
  /** These two hold one more than the code or offset, so that a history without any never touches them. */
  #node = new Int32Array(256);
  #polledAt = new Int32Array(256);
  /** Undefined if the value is packed; it ends with the last one that is not. */
  readonly #values: unknown[] = [];
  readonly #messages = new Map<number, string>();
  #exchanges: ExchangeLog | undefined;
  #knownIds: KnownIds | undefined;
  readonly #packer = new TxnPacker();
  readonly #polls = new PollPacker();
  readonly #fs = new Interner<string>();
  readonly #keys = new Interner<Key>();
  readonly #errors = new Interner<string>();
  readonly #nodes = new Interner<string>();
  /** The pending invocation of each process, or `NONE`. */
  readonly #open = new ProcessTable(NONE);

  static of(ops: Iterable<NewOp>): History {
    const history = new History();
    for (const op of ops) history.append(op);
    return history;
  }

  get length(): number {
    return this.#length;
  }

  /** Appends an event and returns its index. A completion must follow its invocation. */
  append(op: NewOp): number {
    const index = this.#length;
    if (index === this.#type.length) this.#grow();
    const process = processNumber(op.process);
    this.#type[index] = op.type === 'invoke' ? TYPE.invoke : op.type === 'ok' ? TYPE.ok : TYPE[op.type];
    this.#process[index] = process;
    this.#f[index] = this.#fs.code(op.f);
    this.#key[index] = op.key === undefined ? NONE : this.#keys.code(op.key);
    this.#error[index] = op.error === undefined ? NONE : this.#errors.code(op.error);
    if (op.message !== undefined) this.#messages.set(index, op.message);
    if (op.node !== undefined) this.#node[index] = this.#nodes.code(op.node) + 1;
    if (op.exchanges !== undefined) this.#keepExchanges(index, op.exchanges);
    this.#timeNs[index] = op.timeNs;
    const packedAt = this.#packer.pack(op.value);
    this.#packedAt[index] = packedAt;
    const polledAt = packedAt === NONE ? this.#polls.pack(op.value) : NONE;
    if (polledAt !== NONE) this.#polledAt[index] = polledAt + 1;
    if (packedAt === NONE && polledAt === NONE) this.#keep(index, op.value);
    this.#pairUp(index, process, op);
    this.#length = index + 1;
    return index;
  }

  #keep(index: number, value: unknown): void {
    while (this.#values.length < index) this.#values.push(undefined);
    this.#values[index] = value;
  }

  #keepExchanges(index: number, exchanges: readonly OpExchange[]): void {
    this.#exchanges ??= new ExchangeLog();
    this.#exchanges.add(index, exchanges);
  }

  #pairUp(index: number, process: number, op: NewOp): void {
    const open = this.#open.get(process);
    this.#pair[index] = NONE;
    if (op.type === 'invoke') {
      if (open !== NONE)
        assert(false, `process ${op.process} invoked ${op.f} while an operation was in flight`);
      this.#open.set(process, index);
      return;
    }
    if (open === NONE) assert(false, `${op.type} of ${op.f} by process ${op.process} without an invocation`);
    this.#open.set(process, NONE);
    this.#pair[index] = open;
    this.#pair[open] = index;
  }

  #grow(): void {
    this.#type = grown(this.#type);
    this.#process = grown(this.#process);
    this.#f = grown(this.#f);
    this.#key = grown(this.#key);
    this.#error = grown(this.#error);
    this.#node = grown(this.#node);
    this.#pair = grown(this.#pair);
    this.#timeNs = grown(this.#timeNs);
    this.#packedAt = grown(this.#packedAt);
    this.#polledAt = grown(this.#polledAt);
  }

  typeAt(index: number): OpType {
    return OP_TYPES[this.#type[index]!]!;
  }

  processAt(index: number): ProcessId {
    const process = this.#process[index]!;
    return process === NEMESIS_PROCESS ? 'nemesis' : process;
  }

  isClient(index: number): boolean {
    return this.#process[index] !== NEMESIS_PROCESS;
  }

  fAt(index: number): string {
    return this.#fs.values[this.#f[index]!]!;
  }

  /** What a client operation does to the data, given either of its events. */
  accessAt(index: number): Access {
    const invocation = this.#type[index] === TYPE.invoke ? index : this.#pair[index]!;
    return operationAccess(this.accesses, this.fAt(invocation), () => this.valueAt(invocation));
  }

  /** A client's invocation in the declared notation. Undefined if the workload has none. */
  wordingAt(invocation: number): OperationWording | undefined {
    if (this.notation !== 'records') return undefined;
    this.#knownIds ??= { length: 0, byKey: new Map() };
    return recordWording(this, invocation, this.#knownIds);
  }

  /** The value. A packed one is unpacked into a new object at each call. */
  valueAt(index: number): unknown {
    const at = this.#packedAt[index]!;
    if (at !== NONE) return this.#packer.unpack(at);
    const polledAt = this.#polledAt[index]! - 1;
    return polledAt === NONE ? this.#values[index] : this.#polls.unpack(polledAt);
  }

  /** All values that are lists of micro-operations, packed. */
  txns(): PackedTxns {
    return { at: this.#packedAt.subarray(0, this.#length), ...this.#packer.views() };
  }

  keyAt(index: number): Key | undefined {
    const code = this.#key[index]!;
    return code === NONE ? undefined : this.#keys.values[code];
  }

  errorAt(index: number): string | undefined {
    const code = this.#error[index]!;
    return code === NONE ? undefined : this.#errors.values[code];
  }

  /** The text of a completion's error, if it was recorded. */
  messageAt(index: number): string | undefined {
    return this.#messages.get(index);
  }

  /** The node that served the operation, given either of its events; undefined if it was not recorded. */
  nodeOf(index: number): string | undefined {
    const pair = this.#pair[index]!;
    const later = this.#nodeAt(Math.max(index, pair));
    return later ?? (pair === NONE ? undefined : this.#nodeAt(Math.min(index, pair)));
  }

  /** The requests and responses of the operation, given either of its events, if they are retained. */
  exchangesAt(index: number): readonly OpExchange[] | undefined {
    return this.#exchanges?.at(Math.max(index, this.#pair[index]!));
  }

  #nodeAt(index: number): string | undefined {
    const code = this.#node[index]! - 1;
    return code === NONE ? undefined : this.#nodes.values[code];
  }

  timeNsAt(index: number): number {
    return this.#timeNs[index]!;
  }

  /** The index of an invocation's completion, or of a completion's invocation; `NONE` if there is none. */
  pairOf(index: number): number {
    return this.#pair[index]!;
  }

  /** How the invocation at `index` ended: one that never did counts as `info`. */
  outcomeOf(index: number): Exclude<OpType, 'invoke'> {
    const pair = this.#pair[index]!;
    return pair === NONE ? 'info' : (OP_TYPES[this.#type[pair]!] as Exclude<OpType, 'invoke'>);
  }

  /** The names of all functions seen, in order of appearance. */
  get fs(): readonly string[] {
    return this.#fs.values;
  }

  /** All keys seen, in order of appearance; the position is the code in the `key` column. */
  get keys(): readonly Key[] {
    return this.#keys.values;
  }

  /** Column views for scans; the next `append` may invalidate them. */
  columns() {
    const end = this.#length;
    return {
      type: this.#type.subarray(0, end),
      process: this.#process.subarray(0, end),
      f: this.#f.subarray(0, end),
      key: this.#key.subarray(0, end),
      error: this.#error.subarray(0, end),
      pair: this.#pair.subarray(0, end),
      timeNs: this.#timeNs.subarray(0, end),
    };
  }

  op(index: number): Op {
    if (!(index >= 0 && index < this.#length))
      assert(false, `no operation ${index} in a history of ${this.#length}`);
    const key = this.keyAt(index);
    const error = this.errorAt(index);
    const message = this.messageAt(index);
    const node = this.#nodeAt(index);
    const exchanges = this.#exchanges?.at(index);
    return {
      index,
      type: this.typeAt(index),
      process: this.processAt(index),
      f: this.fAt(index),
      value: this.valueAt(index),
      ...(key === undefined ? {} : { key }),
      ...(error === undefined ? {} : { error }),
      ...(message === undefined ? {} : { message }),
      ...(node === undefined ? {} : { node }),
      ...(exchanges && { exchanges }),
      timeNs: this.#timeNs[index]!,
    };
  }

  *[Symbol.iterator](): IterableIterator<Op> {
    for (let i = 0; i < this.#length; i++) yield this.op(i);
  }
}
