/**
 * Validates predicate histories: each micro-operation must insert a row, delete a row, or read a list of
 * rows.
 */

import { type History, LENGTH_INT, TYPE } from '../../src/index.ts';
import type { IsMalformed } from '../lib/malformed-responses.ts';
import { malformedTxn } from '../lib/transactions/malformed-txn.ts';
import { PREDICATE_READ } from '../lib/transactions/txn-shape.ts';
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import { keyText, microValueText } from '../lib/transactions/txn-text.ts';

export const INSERT = 'i';
export const DELETE = 'd';

/** Codes of the micro-operations in column `f`; `NONE` if one does not occur in the history. */
export interface Codes {
  readonly insert: number;
  readonly remove: number;
  readonly read: number;
}

export function codesOf({ fs }: TxnTable): Codes {
  return { insert: fs.indexOf(INSERT), remove: fs.indexOf(DELETE), read: fs.indexOf(PREDICATE_READ) };
}

export const isMalformed: IsMalformed = malformedTxn(PREDICATE_READ, Array.isArray);

/** A message describing the first problem; undefined if there is none. */
export function shapeProblem(table: TxnTable): string | undefined {
  const { insert, remove, read } = codesOf(table);
  const { rowCount, outcome, first, f, length } = table;
  for (let txn = 0; txn < rowCount; txn++) {
    // Only the reads of a successful transaction carry results.
    const isOk = outcome[txn] === TYPE.ok;
    for (let micro = first[txn]!; micro < first[txn + 1]!; micro++) {
      const isChange = f[micro] === insert || f[micro] === remove;
      const isRight = isChange
        ? length[micro] === LENGTH_INT
        : f[micro] === read && (!isOk || length[micro]! >= 0);
      if (!isRight) return `operation ${table.invoke[txn]} ${wrong(table, micro)}`;
    }
  }
  return undefined;
}

function wrong(table: TxnTable, micro: number): string {
  const name = table.fs[table.f[micro]!]!;
  const value = microValueText(table, micro);
  const key = keyText(table, table.key[micro]!);
  if (name === PREDICATE_READ) return `read ${value} of ${key}; expected a list of rows`;
  if (name === INSERT) return `inserts ${value} into ${key}; expected one row`;
  if (name === DELETE) return `deletes ${value} from ${key}; expected one row`;
  return `has the micro-operation "${name}"; the supported ones are "${INSERT}", "${DELETE}" and "${PREDICATE_READ}"`;
}

/** Number of operations sampled from a history of unknown origin. */
const LOOKED_AT_MAX = 10_000;

/** The `f` of operations in Jepsen's G2 test. */
export const PAIR_INSERT = 'insert';

/** Detects either kind of predicate history in a history of unknown origin. */
export function looksLikePredicates(history: History): boolean {
  const { type } = history.columns();
  const names = new Set<string>();
  let left = LOOKED_AT_MAX;
  for (let i = 0; i < type.length && left > 0; i++) {
    if (type[i] !== TYPE.invoke || !history.isClient(i)) continue;
    left--;
    const value = history.valueAt(i);
    if (history.fAt(i) === PAIR_INSERT) {
      if (pairOf(history, i) === undefined) return false;
      names.add(PAIR_INSERT);
      continue;
    }
    if (!Array.isArray(value) || !value.every(isMicro)) return false;
    for (const [f] of value) names.add(f);
  }
  return names.has(PAIR_INSERT) || (names.has(INSERT) && names.has(PREDICATE_READ));
}

function isMicro(micro: unknown): boolean {
  if (!Array.isArray(micro) || micro.length !== 3) return false;
  const [f, key, value] = micro as unknown[];
  if (typeof key !== 'number' && typeof key !== 'string') return false;
  if (f === PREDICATE_READ) return value === null || Array.isArray(value);
  return (f === INSERT || f === DELETE) && value !== null && !Array.isArray(value);
}

/** The arguments of an `insert`: a key, and a row for one of two tables. */
export interface PairInsert {
  readonly key: unknown;
  readonly table: 'a' | 'b';
  readonly id: unknown;
}

/**
 * Parses the operation invoked at this index; undefined if it is not a pair insert. The key may be the
 * operation's own.
 */
export function pairOf(history: History, index: number): PairInsert | undefined {
  const value = history.valueAt(index);
  const own = history.keyAt(index);
  const [key, ids] = own === undefined && Array.isArray(value) && value.length === 2 ? value : [own, value];
  if (key === undefined || key === null || typeof key === 'object') return undefined;
  if (!Array.isArray(ids) || ids.length !== 2) return undefined;
  const [a = null, b = null] = ids as unknown[];
  if ((a === null) === (b === null)) return undefined;
  return a === null ? { key, table: 'b', id: b } : { key, table: 'a', id: a };
}
