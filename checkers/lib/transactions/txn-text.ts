/** Formats transactions for messages and steps. */
import { type History, LENGTH_INT, LENGTH_NULL, TYPE } from '../../../src/index.ts';
import { canonicalText } from '../canonical.ts';
import { describeOp } from '../describe-op.ts';
import { isRead } from './txn-shape.ts';
import { rowOf, type TxnTable } from './txn-table.ts';

/** Longer lists are abbreviated to their ends. */
const ELEMENTS_MAX = 12;
const HEAD = 3;
const TAIL = 6;
/** Further micro-operations are only counted. */
const MICROS_MAX = 12;

const OUTCOMES: ReadonlyMap<number, string> = new Map<number, string>([
  [TYPE.fail, ', which failed'],
  [TYPE.info, ', whose outcome is unknown'],
]);

/** `key 7`, or `key 7 of a` if the operation has the independent key a. */
export function keyText(table: TxnTable, key: number): string {
  const { key: name, group } = table.keyAt(key);
  return group === undefined ? `key ${name}` : `key ${name} of ${group}`;
}

/** One value, as JSON writes it. */
export function wordText(table: TxnTable, word: number): string {
  return canonicalText(table.valueOf(word));
}

/** The value of a micro-operation: `null`, `4`, `[1 2 3]`. */
export function microValueText(table: TxnTable, micro: number): string {
  const length = table.length[micro]!;
  const at = table.at[micro]!;
  if (length === LENGTH_NULL) return 'null';
  if (length === LENGTH_INT) return wordText(table, table.words[at]!);
  return listText(table, table.words.subarray(at, at + length));
}

/** The value of a micro-operation, as the history has it. */
export function microValue(table: TxnTable, micro: number): unknown {
  const [length, at] = [table.length[micro]!, table.at[micro]!];
  if (length === LENGTH_NULL) return null;
  if (length === LENGTH_INT) return table.valueOf(table.words[at]!);
  return Array.from(table.words.subarray(at, at + length), (word) => table.valueOf(word));
}

/** `the read of key 7 in process 3's txn on n2 (op 12)` */
export function readSubject(history: History, table: TxnTable, micro: number): string {
  const op = table.invoke[rowOf(table, micro)]!;
  return `the read of ${keyText(table, table.key[micro]!)} in ${describeOp(history, op)}`;
}

export function listText(table: TxnTable, words: ArrayLike<number>): string {
  const texts = Array.from(words, (word) => wordText(table, word));
  if (texts.length <= ELEMENTS_MAX) return `[${texts.join(' ')}]`;
  return `[${texts.slice(0, HEAD).join(' ')} … ${texts.slice(-TAIL).join(' ')}]`;
}

/** `append 7 4, r 8 [1 2]`; reads without a result have no value. */
export function txnText(table: TxnTable, row: number): string {
  const texts: string[] = [];
  for (let micro = table.first[row]!; micro < table.first[row + 1]!; micro++) {
    const f = table.fs[table.f[micro]!]!;
    const isBlind = isRead(f) && table.outcome[row] !== TYPE.ok;
    texts.push(
      `${f} ${table.keyAt(table.key[micro]!).key}${isBlind ? '' : ` ${microValueText(table, micro)}`}`,
    );
  }
  const shown = texts.slice(0, MICROS_MAX).join(', ');
  const more = texts.length - MICROS_MAX;
  return more > 0 ? `${shown} and ${more} more` : shown || 'nothing';
}

/** `operation 12 of process 3 (append 7 4, r 8 [1 2])` */
export function txnNoun(history: History, table: TxnTable, row: number): string {
  const index = table.invoke[row]!;
  const outcome = OUTCOMES.get(table.outcome[row]!) ?? '';
  return `operation ${index} of process ${history.processAt(index)} (${txnText(table, row)})${outcome}`;
}

/** Names the transactions of an argument T1, T2, …; a transaction with several roles gets one name. */
export interface TxnLabels {
  /** Rows in the order of their names. */
  readonly rows: readonly number[];
  /** The name of the transaction in each role. */
  readonly names: readonly string[];
}

/** Takes the row of the transaction in each role. */
export function labelsOf(parts: readonly number[]): TxnLabels {
  const rows = [...new Set(parts)];
  return { rows, names: parts.map((row) => `T${rows.indexOf(row) + 1}`) };
}
