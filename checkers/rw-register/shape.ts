/** Validates register histories: each micro-operation must write or read one value. */

import { type History, LENGTH_INT, LENGTH_NULL, TYPE } from '../../src/index.ts';
import type { IsMalformed } from '../lib/malformed-responses.ts';
import { malformedTxn } from '../lib/transactions/malformed-txn.ts';
import { READ } from '../lib/transactions/txn-shape.ts';
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import { keyText, microValueText } from '../lib/transactions/txn-text.ts';
import { isOfLongFork } from '../long-fork/index.ts';

export const WRITE = 'w';

/** Codes of the two micro-operations in column `f`; `NONE` if one does not occur in the history. */
export interface Codes {
  readonly write: number;
  readonly read: number;
}

export function codesOf(table: TxnTable): Codes {
  return { write: table.fs.indexOf(WRITE), read: table.fs.indexOf(READ) };
}

export const isMalformed: IsMalformed = malformedTxn(READ, (value) => !Array.isArray(value));

/** A message describing the first problem; undefined if there is none. */
export function shapeProblem(table: TxnTable): string | undefined {
  const { write, read } = codesOf(table);
  const { rowCount, outcome, first, f, length } = table;
  for (let row = 0; row < rowCount; row++) {
    // Only the reads of a successful transaction carry results.
    const isOk = outcome[row] === TYPE.ok;
    for (let micro = first[row]!; micro < first[row + 1]!; micro++) {
      const isRight =
        f[micro] === write
          ? length[micro] === LENGTH_INT
          : f[micro] === read && !(isOk && length[micro]! >= 0);
      if (!isRight) return `operation ${table.invoke[row]} ${wrong(table, micro)}`;
    }
  }
  return undefined;
}

function wrong(table: TxnTable, micro: number): string {
  const name = table.fs[table.f[micro]!]!;
  const what = `${microValueText(table, micro)} of ${keyText(table, table.key[micro]!)}`;
  if (name === READ) return `read ${what}; expected one value or null`;
  if (name !== WRITE)
    return `has the micro-operation "${name}"; the supported ones are "${WRITE}" and "${READ}"`;
  return table.length[micro] === LENGTH_NULL
    ? `writes ${what}, which is indistinguishable from the initial state`
    : `writes ${what}; expected one value`;
}

/** Number of transactions sampled from a history of unknown origin. */
const LOOKED_AT_MAX = 10_000;
/** Maximum fraction of writes that repeat another transaction's key and value; more are not traceable. */
const REPEATED_RATIO_MAX = 0.01;

type Micro = readonly [f: string, key: unknown, value: unknown];

/**
 * Detects register transactions with unique writes. Excludes long-fork histories, which have their own
 * checker.
 */
export function looksLikeRegisters(history: History): boolean {
  return writesOf(history) === 'unique';
}

/** Undefined unless the history has register transactions that read and write. */
export function writesOf(history: History): 'unique' | 'repeated' | undefined {
  if (isOfLongFork(history)) return undefined;
  const { type } = history.columns();
  const written = new Set<string>();
  const count = { reads: 0, writes: 0, repeated: 0, failed: 0 };
  let left = LOOKED_AT_MAX;
  for (let i = 0; i < type.length && left > 0; i++) {
    if (type[i] !== TYPE.invoke || !history.isClient(i)) continue;
    left--;
    const micros = history.valueAt(i);
    if (!Array.isArray(micros) || !micros.every(isMicro)) return undefined;
    count.reads += micros.filter(([f]) => f === READ).length;
    if (history.outcomeOf(i) === 'fail') {
      count.failed += micros.filter(([f]) => f === WRITE).length;
      continue;
    }
    for (const text of writesIn(micros, history.keyAt(i))) {
      count.writes++;
      if (written.has(text)) count.repeated++;
      written.add(text);
    }
  }
  if (count.writes + count.failed === 0 || count.reads === 0) return undefined;
  return count.repeated <= REPEATED_RATIO_MAX * count.writes ? 'unique' : 'repeated';
}

/** The distinct (key, value) pairs that a transaction writes. */
function writesIn(micros: readonly Micro[], group: unknown): Set<string> {
  const writes = micros.filter(([f]) => f === WRITE);
  return new Set(writes.map(([, key, value]) => JSON.stringify([group ?? null, key, value])));
}

function isMicro(micro: unknown): boolean {
  if (!Array.isArray(micro) || micro.length !== 3 || (typeof micro[2] === 'object') !== (micro[2] === null))
    return false;
  return micro[0] === READ || (micro[0] === WRITE && micro[2] !== null);
}
