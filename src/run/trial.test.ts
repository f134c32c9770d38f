import { expect, it } from 'vitest';
import { History } from '../core/history/history.ts';
import { earliestProof } from './trial.ts';

it('dates an anomaly of a run without operations at the end of its plan', () => {
  const failure = { checker: 'node-health', type: 'unhealthy' };
  const results = [{ checker: 'node-health', valid: false, anomalies: [{ type: 'unhealthy', ops: [] }] }];
  const run = { scenario: {}, plan: { ops: [], endNs: 60e9 }, failure };
  const proof = earliestProof(run, { results, history: new History(), faults: [] }, false);
  expect(proof).toMatchObject({ fails: true, provenNs: 60e9 });
});
