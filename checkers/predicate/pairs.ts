/**
 * Jepsen's G2 test (`jepsen.tests.adya`), with two transactions per key. Each does a predicate read for a row
 * of the key in either of two tables, and inserts its own row only if it finds none. In a serial execution at
 * most one inserts. If both succeed, each read before the other inserted: a cycle of two predicate
 * anti-dependencies, Adya's G2, which snapshot isolation and repeatable read allow.
 *
 * An indeterminate transaction may or may not have inserted, so it proves nothing.
 */
import type { Anomaly, History, Key } from '../../src/index.ts';
import { canonicalText } from '../lib/canonical.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { describeOp } from '../lib/describe-op.ts';
import { wrongValue } from '../lib/mismatch.ts';
import { boundaryOf } from '../lib/transactions/consistency-models.ts';
import type { Findings } from '../lib/transactions/findings.ts';
import { PAIR_INSERT, type PairInsert, pairOf } from './shape.ts';

interface Attempt extends PairInsert {
  readonly index: number;
}

/** Insert attempts on one key. */
interface Attempts {
  count: number;
  readonly succeeded: Attempt[];
}

export interface Pairs {
  /** Number of inserts invoked. */
  readonly inserts: number;
  readonly keys: number;
  /** Keys that at least two transactions tried to insert and one did. */
  readonly contested: number;
  /** A message describing the expected shape of the values. */
  readonly problem?: string;
}

export function findPairs(history: History, findings: Findings): Pairs {
  const byKey = new Map<string, Attempts>();
  let inserts = 0;
  let problem: string | undefined;
  if (!history.fs.includes(PAIR_INSERT)) return { inserts, keys: 0, contested: 0 };
  eachClientOp(history, ({ index, outcome }) => {
    if (history.fAt(index) !== PAIR_INSERT) return;
    inserts++;
    const pair = pairOf(history, index);
    if (pair === undefined) {
      problem ??= `operation ${index} inserts ${canonicalText(history.valueAt(index))}; expected [key, [a, b]] with either a or b null`;
      return;
    }
    const key = canonicalText(pair.key);
    const attempts = byKey.get(key) ?? { count: 0, succeeded: [] };
    byKey.set(key, attempts);
    attempts.count++;
    if (outcome === 'ok') attempts.succeeded.push({ ...pair, index });
  });
  if (problem !== undefined) return { inserts, keys: byKey.size, contested: 0, problem };
  let contested = 0;
  for (const { count, succeeded } of byKey.values()) {
    if (count > 1 && succeeded.length > 0) contested++;
    const [one, other] = succeeded;
    if (other !== undefined) findings.add('G2', () => pairAnomaly(history, [one!, other], succeeded.length));
  }
  return { inserts, keys: byKey.size, contested };
}

function pairAnomaly(history: History, pair: readonly [Attempt, Attempt], count: number): Anomaly {
  const [one, other] = pair;
  const key = canonicalText(one.key);
  const id = ({ id, table }: Attempt) => `${canonicalText(id)} into table ${table}`;
  const why = (reader: string, writer: string, row: Attempt) =>
    `${reader} saw no row of key ${key}, and ${writer} inserted ${canonicalText(row.id)}, so ${reader} came before ${writer}.`;
  const noun = (each: Attempt) => `operation ${each.index} of process ${history.processAt(each.index)}`;
  const reasons = [why('T1', 'T2', other), why('T2', 'T1', one)] as const;
  const ops = [one.index, other.index] as const;
  const both = ops.map((op) => describeOp(history, op)).join(' and ');
  return {
    type: 'G2',
    message: `T1 inserted ${id(one)} and T2 inserted ${id(other)}, each because there was no row of key ${key}`,
    mismatch: wrongValue(
      `the number of successful inserts for key ${key}, among them ${both}`,
      { kind: 'range', max: 1 },
      count,
    ),
    steps: [
      `T1 is ${noun(one)} (insert ${id(one)}).`,
      `T2 is ${noun(other)} (insert ${id(other)}).`,
      reasons[0],
      `But ${reasons[1]}`,
      'So each transaction precedes itself: a contradiction.',
    ],
    ops,
    key: one.key as Key,
    edges: [
      { from: ops[0], to: ops[1], type: 'rw', why: reasons[0] },
      { from: ops[1], to: ops[0], type: 'rw', why: reasons[1] },
    ],
    rulesOut: boundaryOf(['G2']).not,
    detail: { succeeded: count },
  };
}
