/**
 * The transactions of a history as a columnar table of typed arrays: one row each in invocation order, plus
 * micro-operation columns. All transaction checkers scan these columns without creating objects, so a million
 * transactions add only tens of megabytes. A committed row holds the completion's micro-operations, with read
 * results; any other row holds the invocation's, whose reads carry no information.
 */
import { type History, type Key, NONE, TYPE } from '../../../src/index.ts';
import { packLoosely } from './generic-packer.ts';
import { MicroColumns } from './micro-columns.ts';
import { comparerButReads } from './txn-shape.ts';

/** Transactions by row, micro-operations by number; those of row t are `first[t]` to `first[t + 1]`. */
export interface TxnTable {
  readonly rowCount: number;
  /** History indices of the invocation and the completion; `NONE` if there is none. */
  readonly invoke: Int32Array;
  readonly complete: Int32Array;
  /** `TYPE.ok`, `TYPE.fail` or `TYPE.info`; one that never completed is `info`. */
  readonly outcome: Uint8Array;
  readonly process: Int32Array;
  /** The history's code for the operation's independent key; undefined if no operation has one. */
  readonly group: Int32Array | undefined;
  readonly first: Int32Array;
  /** 1 if several micro-operations share a key; only such a transaction can be internally inconsistent. */
  readonly comesBack: Uint8Array;
  /** Name of the micro-operation, an index of `fs`. */
  readonly f: Uint8Array;
  /** Its key, from 0 to `keyCount`; see `keyAt`. */
  readonly key: Int32Array;
  /**
   * `LENGTH_NULL`: no value; `LENGTH_INT`: one word at `at`; 0 or more: the length of a list that starts at
   * `at`.
   */
  readonly length: Int32Array;
  readonly at: Int32Array;
  /** A copy of the word at `at` for scalar values, so that scans need not touch the large word array. */
  readonly word: Int32Array;
  /** Values are equal exactly if their words are; see `valueOf`. */
  readonly words: Int32Array;
  readonly fs: readonly string[];
  readonly keyCount: number;
  /** Number of client operations omitted because they are not transactions. */
  readonly otherCount: number;
  /** The original key, and the independent key of the operations that use it. */
  keyAt(key: number): { readonly key: Key; readonly group?: Key };
  valueOf(word: number): unknown;
}

/** Why a history cannot be read as transactions; the message names the operation. */
export interface Unreadable {
  readonly problem: string;
}

/** The packed transactions from which the table is built. */
export interface PackedEvents {
  /** Each event's offset in `words`; `NONE` if it is not a transaction or is empty. */
  readonly at: Int32Array;
  readonly words: Int32Array;
  readonly fs: readonly string[];
  readonly keys: readonly Key[];
  valueOf(word: number): unknown;
}

/** Function names that other tools use for transactions. */
const TXN_NAMES: readonly string[] = ['txn', 'transact', 'transaction'];
/** Micro-operation names are stored as bytes. */
const FS_MAX = 256;

export function readTxns(history: History): TxnTable | Unreadable {
  const isTxn = functionsOfTxns(history);
  const invocations = rowsOf(history, isTxn);
  const plain: PackedEvents = { ...history.txns(), valueOf: (word) => word };
  const isPlain = everyPacked(history, invocations.rows, plain.at);
  const packed = isPlain ? plain : packLoosely(history, invocations.rows);
  if ('problem' in packed) return packed;
  if (packed.fs.length > FS_MAX) return { problem: `it has ${packed.fs.length} kinds of micro-operations` };
  return cut(history, packed, invocations);
}

function isList(value: unknown): boolean {
  return Array.isArray(value) && value.every((micro) => Array.isArray(micro));
}

/** By function code: a function is transactional if it was ever invoked with a transaction. */
function functionsOfTxns(history: History): Uint8Array {
  const { type, process, f } = history.columns();
  const { at } = history.txns();
  const isTxn = new Uint8Array(history.fs.length);
  history.fs.forEach((name, code) => {
    if (TXN_NAMES.includes(name)) isTxn[code] = 1;
  });
  for (let i = 0; i < type.length; i++) {
    if (type[i] !== TYPE.invoke || process[i]! < 0 || isTxn[f[i]!] === 1) continue;
    if (at[i] !== NONE || isList(history.valueAt(i))) isTxn[f[i]!] = 1;
  }
  return isTxn;
}

interface Invocations {
  /** History indices of the invocations of transactions. */
  readonly rows: Int32Array;
  readonly otherCount: number;
}

function rowsOf(history: History, isTxn: Uint8Array): Invocations {
  const { type, process, f } = history.columns();
  const rows = new Int32Array(history.length);
  let count = 0;
  let otherCount = 0;
  for (let i = 0; i < rows.length; i++) {
    if (type[i] !== TYPE.invoke || process[i]! < 0) continue;
    if (isTxn[f[i]!] === 1) rows[count++] = i;
    else otherCount++;
  }
  return { rows: rows.slice(0, count), otherCount };
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}

/** Whether every transaction is empty or already packed by the history. */
function everyPacked(history: History, rows: Int32Array, at: Int32Array): boolean {
  const { type, pair } = history.columns();
  const isPacked = (i: number) => at[i] !== NONE || isEmptyList(history.valueAt(i));
  const isOk = (i: number) => pair[i] !== NONE && type[pair[i]!] === TYPE.ok;
  return rows.every((i) => isPacked(i) && (!isOk(i) || isPacked(pair[i]!)));
}

function cut(
  history: History,
  packed: PackedEvents,
  { rows, otherCount }: Invocations,
): TxnTable | Unreadable {
  const { type, process, pair } = history.columns();
  const rowCount = rows.length;
  const complete = new Int32Array(rowCount);
  const processOf = new Int32Array(rowCount);
  const outcome = new Uint8Array(rowCount);
  const first = new Int32Array(rowCount + 1);
  const comesBack = new Uint8Array(rowCount);
  const isSameButReads = comparerButReads(packed);
  const columns = new MicroColumns(packed, rowCount);
  for (let row = 0; row < rowCount; row++) {
    const invocation = rows[row]!;
    const completion = pair[invocation]!;
    const isOk = completion !== NONE && type[completion] === TYPE.ok;
    if (isOk && !isSameButReads(invocation, completion))
      return {
        problem: `operation ${invocation} completed with different micro-operations than it was invoked with`,
      };
    complete[row] = completion;
    processOf[row] = process[invocation]!;
    outcome[row] = completion === NONE ? TYPE.info : type[completion]!;
    comesBack[row] = columns.addTxn(isOk ? completion : invocation) ? 1 : 0;
    first[row + 1] = columns.count;
  }
  const micros = columns.views();
  const keys = keysOf(history, { rows, first, key: micros.key, keys: packed.keys });
  return {
    rowCount,
    invoke: rows,
    complete,
    outcome,
    process: processOf,
    first,
    comesBack,
    ...micros,
    ...keys,
    words: packed.words,
    fs: packed.fs,
    otherCount,
    valueOf: packed.valueOf,
  };
}

interface KeyInput {
  readonly rows: Int32Array;
  readonly first: Int32Array;
  /** Key codes; renumbered by (key, group) if there are groups. */
  readonly key: Int32Array;
  readonly keys: readonly Key[];
}

/** The same key under different independent keys counts as different keys. */
function keysOf(history: History, input: KeyInput): Pick<TxnTable, 'group' | 'keyCount' | 'keyAt'> {
  const { rows, first, key, keys } = input;
  const groups = history.columns().key;
  if (history.keys.length === 0 || rows.every((i) => groups[i] === NONE))
    return { group: undefined, keyCount: keys.length, keyAt: (code) => ({ key: keys[code]! }) };
  const codes = new Map<number, number>();
  const pairs: { key: Key; group?: Key }[] = [];
  for (let row = 0; row < rows.length; row++) {
    const group = groups[rows[row]!]!;
    for (let micro = first[row]!; micro < first[row + 1]!; micro++) {
      const both = (group + 1) * keys.length + key[micro]!;
      const known = codes.get(both);
      const name = { key: keys[key[micro]!]! };
      key[micro] = known ?? pairs.length;
      if (known !== undefined) continue;
      codes.set(both, pairs.length);
      pairs.push(group === NONE ? name : { ...name, group: history.keys[group]! });
    }
  }
  return { group: rows.map((i) => groups[i]!), keyCount: pairs.length, keyAt: (code) => pairs[code]! };
}

/** The transaction that a micro-operation belongs to. */
export function rowOf({ first }: TxnTable, micro: number): number {
  let low = 0;
  let high = first.length - 1;
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if (first[middle]! <= micro) low = middle;
    else high = middle;
  }
  return low;
}
