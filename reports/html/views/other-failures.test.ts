/** "Also" lists what the headline does not already say. */
import { expect, it } from 'vitest';
import type { Anomaly, CheckResult } from '../../../src/index.ts';
import { otherFailures } from './other-failures.ts';

function lost(ops: number[], element: number): Anomaly {
  const [expected, observed] = [{ present: [element] }, { absent: [element] }];
  return {
    ...{ type: 'lost', symptom: 'missing', severity: 'loss', message: '', key: 0, ops },
    mismatch: {
      subject: 'the read',
      expected: { kind: 'elements', ...expected },
      observed: { kind: 'elements', ...observed },
    },
  };
}

function failure(checker: string, anomalies: Anomaly[]): CheckResult {
  return { checker, valid: false, summary: '', anomalies, stats: {} };
}

const FIRST = failure('a', [lost([0, 8], 1)]);

it.each<[string, Anomaly[], number]>([
  ['the same operations, and a further one', [lost([0, 4, 8], 2)], 0],
  ['the same element in another read', [lost([0, 6], 1)], 0],
  ['another element in the same read', [lost([2, 8], 2)], 1],
  ['the same element of another key', [{ ...lost([2, 6], 1), key: 1 }], 1],
  ['another severity', [{ ...lost([0, 8], 1), severity: 'inconsistency' }], 1],
  ['more losses', [lost([0, 8], 1), lost([2, 8], 2)], 1],
])('a second check that finds %s', (_, anomalies, lineCount) => {
  const lead = { checker: 'a', type: 'lost' };
  expect(otherFailures([FIRST, failure('b', anomalies)], lead)).toHaveLength(lineCount);
});

it('lists a loss once, also if the headline is about something else', () => {
  expect(otherFailures([FIRST, { ...FIRST, checker: 'b' }], { checker: 'c', type: 'crash' })).toEqual([
    'Acknowledged data was lost (1 found by the a check)',
  ]);
});
