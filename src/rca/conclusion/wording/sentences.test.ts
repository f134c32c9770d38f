import { expect, it } from 'vitest';
import { withOwnHit } from './sentences.ts';

it('adds an unconfirmed step fault only if it hit a node that the mechanism names', () => {
  const nodes = ['api-1', 'api-10', 'worker-1'];
  const record = { nemesis: 'step', f: 'reset-step', nodes, evidence: {}, effectCount: 1 };
  const value = { at: 'request' };
  const hit = { node: 'api-1', step: 'COMMIT', atMs: 5 };
  const ownHit = { record, value, hit, operationText: '"add 7"' };
  const story = { facts: [{ kind: 'fault', atMs: 5, record, value, victims: nodes, ownHit }] };
  const added = (sentence) => withOwnHit([sentence], story, { nodes, faults: [record] })[1];
  expect(added("api-1's write was repeated.")).toMatch(/^Among the step faults, .*COMMIT/);
  expect(added('The write was repeated by api-1.')).toMatch(/^Among/);
  expect(added('worker-1 and api-10 both took the job.')).toBeUndefined();
});
