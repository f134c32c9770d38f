/** Validates list-append histories: each micro-operation must append one element or read a list. */

import { type History, LENGTH_INT, NONE, TYPE } from '../../src/index.ts';
import type { IsMalformed } from '../lib/malformed-responses.ts';
import { malformedTxn } from '../lib/transactions/malformed-txn.ts';
import { READ } from '../lib/transactions/txn-shape.ts';
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import { rowOf } from '../lib/transactions/txn-table.ts';
import { keyText, microValueText } from '../lib/transactions/txn-text.ts';

export const APPEND = 'append';

/** Codes of the two micro-operations in column `f`; `NONE` if one does not occur in the history. */
export interface Codes {
  readonly append: number;
  readonly read: number;
}

export function codesOf(table: TxnTable): Codes {
  return { append: table.fs.indexOf(APPEND), read: table.fs.indexOf(READ) };
}

export const isMalformed: IsMalformed = malformedTxn(READ, (value) => value === null || Array.isArray(value));

/** A message describing the first problem; undefined if there is none. */
export function shapeProblem(table: TxnTable): string | undefined {
  const { append, read } = codesOf(table);
  const { outcome, f, length } = table;
  for (let micro = 0; micro < f.length; micro++) {
    if (f[micro] === (length[micro] === LENGTH_INT ? append : read)) continue;
    const row = rowOf(table, micro);
    // Only the reads of a successful transaction carry results.
    if (f[micro] === read && outcome[row] !== TYPE.ok) continue;
    return `operation ${table.invoke[row]} ${wrong(table, micro)}`;
  }
  return undefined;
}

function wrong(table: TxnTable, micro: number): string {
  const name = table.fs[table.f[micro]!]!;
  const what = `${microValueText(table, micro)} of ${keyText(table, table.key[micro]!)}`;
  if (name === READ) return `read ${what}; expected a list or null`;
  if (name === APPEND) return `appends ${what}; expected one element`;
  return `has the micro-operation "${name}"; the supported ones are "${APPEND}" and "${READ}"`;
}

/** Detects list-append transactions in a history of unknown origin. */
export function looksLikeLists(history: History): boolean {
  const { at, words, fs } = history.txns();
  const { type } = history.columns();
  const isName = fs.map((name) => name === APPEND || name === READ);
  const append = fs.indexOf(APPEND);
  const hasOtherNames = isName.includes(false);
  let appends = 0;
  for (let i = 0; i < at.length; i++) {
    // The completion value of an unsuccessful transaction may be anything.
    if (!history.isClient(i) || type[i] === TYPE.fail || type[i] === TYPE.info) continue;
    if (at[i] === NONE) {
      const names = looseNames(history.valueAt(i));
      if (names === undefined) return false;
      appends += names.filter((name) => name === APPEND).length;
      continue;
    }
    // The words are most of a history, and have nothing more to show.
    if (appends > 0 && !hasOtherNames) continue;
    let next = at[i]! + 1;
    for (let left = words[at[i]!]!; left > 0; left--) {
      if (!isName[words[next]!]) return false;
      if (words[next] === append) appends++;
      const length = words[next + 2]!;
      next += 3 + (length === LENGTH_INT ? 1 : Math.max(0, length));
    }
  }
  return appends > 0;
}

/** Micro-operation names of an unpacked value; undefined if it is not a transaction. */
function looseNames(value: unknown): string[] | undefined {
  if (!Array.isArray(value)) return undefined;
  const isMicro = (micro: unknown) =>
    Array.isArray(micro) && micro.length === 3 && (micro[0] === APPEND || micro[0] === READ);
  return value.every(isMicro) ? value.map((micro) => micro[0] as string) : undefined;
}
