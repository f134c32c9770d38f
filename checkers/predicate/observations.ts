/**
 * One pass over all reads collects each record's readers, when each transaction's writes were first observed,
 * and the few reads that contain invalid records.
 */
import { NONE, TYPE } from '../../src/index.ts';
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import type { Records } from './records.ts';
import type { Codes } from './shape.ts';

export interface Observations {
  /** By slot: start index in `readers`, plus a final end entry. */
  readonly readersStart: Int32Array;
  /** Successful transactions that saw the record, ascending, possibly with duplicates. */
  readonly readers: Int32Array;
  /** By transaction: history index of the first successful completion that observed any of its records. */
  readonly firstSeen: Int32Array;
  /** Sentinel for "never observed", greater than every other `firstSeen` value. */
  readonly never: number;
  /**
   * Read micro-operations containing a record that is duplicated, never inserted, or only inserted by failed
   * transactions.
   */
  readonly suspects: readonly number[];
}

/** Visits each read whose records count. */
export function eachRead(
  { rowCount, outcome, first, f, key }: TxnTable,
  { read }: Codes,
  { ambiguous }: Records,
  visit: (micro: number, txn: number) => void,
): void {
  for (let txn = 0; txn < rowCount; txn++) {
    if (outcome[txn] !== TYPE.ok) continue;
    for (let micro = first[txn]!; micro < first[txn + 1]!; micro++) {
      if (f[micro] === read && !ambiguous.has(key[micro]!)) visit(micro, txn);
    }
  }
}

export function observationsOf(table: TxnTable, codes: Codes, records: Records): Observations {
  const { rowCount, key, at, length, words, complete, outcome } = table;
  const { slots, inserter } = records;
  const never = complete.reduce((max, index) => Math.max(max, index), NONE) + 1;
  const firstSeen = new Int32Array(rowCount).fill(never);
  const readersStart = new Int32Array(slots.count + 2);
  const suspects: number[] = [];
  /** By slot: the last read that contained it. */
  const observedBy = new Int32Array(slots.count).fill(NONE);
  eachRead(table, codes, records, (micro, txn) => {
    let isSuspect = false;
    for (let i = at[micro]!; i < at[micro]! + length[micro]!; i++) {
      const slot = slots.find(key[micro]!, words[i]!);
      const writer = slot === NONE ? NONE : inserter[slot]!;
      if (writer === NONE || outcome[writer] === TYPE.fail) isSuspect = true;
      if (writer === NONE) continue;
      if (observedBy[slot] === micro) isSuspect = true;
      observedBy[slot] = micro;
      readersStart[slot + 2]!++;
      if (writer !== txn && complete[txn]! < firstSeen[writer]!) firstSeen[writer] = complete[txn]!;
    }
    if (isSuspect) suspects.push(micro);
  });
  for (let slot = 2; slot < readersStart.length; slot++) readersStart[slot]! += readersStart[slot - 1]!;
  const readers = new Int32Array(readersStart[readersStart.length - 1]!);
  // Each start index advances to the end of its slot, which is the start of the next.
  eachRead(table, codes, records, (micro, txn) => {
    for (let i = at[micro]!; i < at[micro]! + length[micro]!; i++) {
      const slot = slots.find(key[micro]!, words[i]!);
      if (slot !== NONE && inserter[slot] !== NONE) readers[readersStart[slot + 1]!++] = txn;
    }
  });
  return { readersStart: readersStart.subarray(0, -1), readers, firstSeen, never, suspects };
}
