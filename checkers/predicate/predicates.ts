/** Everything inferred about a history's rows; the input to the anomaly searches and the graph. */
import { type History, NONE, TYPE } from '../../src/index.ts';
import type { Findings } from '../lib/transactions/findings.ts';
import type { TxnTable } from '../lib/transactions/txn-table.ts';
import { type Observations, observationsOf } from './observations.ts';
import { type Records, recordsOf, type Unsupported } from './records.ts';
import { type Codes, codesOf } from './shape.ts';

export interface Predicates {
  readonly table: TxnTable;
  readonly codes: Codes;
  readonly records: Records;
  readonly observations: Observations;
}

export interface Search {
  readonly history: History;
  readonly predicates: Predicates;
  readonly findings: Findings;
}

export function predicatesOf(table: TxnTable): Predicates | Unsupported {
  const codes = codesOf(table);
  const records = recordsOf(table, codes);
  if ('problem' in records) return records;
  return { table, codes, records, observations: observationsOf(table, codes, records) };
}

/** A record's lifecycle, as visible to transactions other than its inserter. */
export type Life = 'none' | 'passing' | 'lasting' | 'deletable';

/**
 * `none`: no non-failed transaction inserted it. `passing`: its inserter also deleted it. `deletable`:
 * another transaction may have deleted it, so its absence alone proves nothing.
 */
export function lifeOf({ table, records }: Pick<Predicates, 'table' | 'records'>, slot: number): Life {
  const inserter = records.inserter[slot]!;
  if (inserter === NONE || table.outcome[inserter] === TYPE.fail) return 'none';
  const deleter = records.deleter[slot]!;
  if (deleter === NONE) return 'lasting';
  return deleter === inserter ? 'passing' : 'deletable';
}
