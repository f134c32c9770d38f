/**
 * Tables in a database, and what applications and the operator agree on so that a column can change while
 * both work (expand, backfill, contract):
 *
 * - A reader says which version it reads, under a lease, and reads only while that lasts.
 * - Each write holds only if the schema is still the one that its writer knows, and while a change is under
 *   way it fills both columns.
 */
import type { Comparison, Item } from '../../raft/index.ts';
import type { ColumnChange } from '../databases.ts';

export type Row = Readonly<Record<string, unknown>>;

export interface TableSchema {
  /** The newest one that can be read. */
  readonly version: number;
  /**
   * `filling`: the new column is not everywhere yet. `both`: it is. `clearing`: the old one is read no more.
   */
  readonly change?: ColumnChange & { readonly phase: 'filling' | 'both' | 'clearing' };
}

export interface TableKeys {
  readonly schema: string;
  /** Where filling or clearing goes on. */
  readonly cursor: string;
  /** What the keys of rows begin with, and the first key behind them. */
  readonly rows: string;
  readonly rowsEnd: string;
  /** What the keys of a version's readers begin with, and a number that grows with each that comes. */
  readers(version: number): string;
  arrivals(version: number): string;
  /** The change that has led to a version. */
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

/** Holds while the key is as it was read. */
export function unchanged(key: string, item: Item | undefined): Comparison {
  return { key, what: 'modified', is: '=', to: item?.modified ?? 0 };
}

/**
 * A row as it is to be stored: what stands in `written` stands in the other column too, while there are two.
 */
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
