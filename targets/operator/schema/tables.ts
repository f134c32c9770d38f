/**
 * Tables, and the protocol between applications and the operator for online schema changes (expand,
 * backfill, contract):
 *
 * - A reader registers the version that it reads under a lease, and reads only while the lease lasts.
 * - A write commits only if the schema is unchanged since the writer read it. During a migration it writes
 *   both columns.
 */
import type { Comparison, Item } from '../../raft/system.ts';
import type { ColumnChange } from '../databases.ts';

export type Row = Readonly<Record<string, unknown>>;

export interface TableSchema {
  /** The newest readable version. */
  readonly version: number;
  /**
   * `filling`: the backfill is in progress. `both`: both columns are complete. `clearing`: the old one has no
   * readers.
   */
  readonly change?: ColumnChange & { readonly phase: 'filling' | 'both' | 'clearing' };
}

export interface TableKeys {
  readonly schema: string;
  /** The position at which backfilling or clearing resumes. */
  readonly cursor: string;
  /** The key prefix of the rows, and the exclusive end of their range. */
  readonly rows: string;
  readonly rowsEnd: string;
  /** The key prefix of a version's readers. `arrivals` is the key of a counter of their registrations. */
  readers(version: number): string;
  arrivals(version: number): string;
  /** The key of the change that produced a version. */
  applied(version: number): string;
}

export function keysOfTable(table: string): TableKeys {
  return {
    schema: `schema/${table}`,
    cursor: `schema/${table}/cursor`,
    rows: `rows/${table}/`,
    rowsEnd: `rows/${table}0`,
    readers: (version) => `schema/${table}/${version}/readers/`,
    arrivals: (version) => `schema/${table}/${version}/arrivals`,
    applied: (version) => `schema/${table}/${version}/applied`,
  };
}

export function schemaIn(item: Item | undefined): TableSchema {
  return (item?.value as TableSchema | undefined) ?? { version: 0 };
}

/** A guard that holds if the key is unmodified since it was read. */
export function unchanged(key: string, item: Item | undefined): Comparison {
  return { key, what: 'modified', is: '=', to: item?.modified ?? 0 };
}

/** The row to store. While both columns exist, the value of `written` is mirrored into the other one. */
export function completed(row: Row, written: string, { change }: TableSchema): Row {
  if (change === undefined) return row;
  const { from, to, multiplyBy, phase } = change;
  const { [from]: _, ...rest } = row;
  const value = row[written];
  if (phase === 'clearing') return rest;
  if (to === undefined || value === undefined) return row;
  if (written === from) return { ...row, [to]: typeof value === 'number' ? value * multiplyBy : value };
  return written === to ? { ...row, [from]: typeof value === 'number' ? value / multiplyBy : value } : row;
}
