/** Everything inferred about a history's registers; the input to the anomaly searches and the graph. */
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import { wordText } from '../lib/transactions/txn-text.ts';
import { type Accesses, accessesOf, readersOf } from './accesses.ts';
import type { Lists } from './lists.ts';
import { codesOf } from './shape.ts';
import { type Writes, writesOf } from './writes.ts';

export interface Registers {
  readonly table: TxnTable;
  readonly writes: Writes;
  readonly accesses: Accesses;
  /** By version: the rows that read it. */
  readonly readers: Lists;
}

export function registersOf(table: TxnTable): Registers {
  const codes = codesOf(table);
  const writes = writesOf(table, codes);
  const accesses = accessesOf(table, codes, writes);
  return { table, writes, accesses, readers: readersOf(table, accesses) };
}

/** The version's value; `null` for the initial version. */
export function versionText({ table, writes, accesses }: Registers, version: number): string {
  return version >= accesses.firstInitial ? 'null' : wordText(table, writes.wordOf[version]!);
}

export function keyOfVersion({ writes, accesses }: Registers, version: number): number {
  const { firstInitial } = accesses;
  return version >= firstInitial ? version - firstInitial : writes.keyOf[version]!;
}
