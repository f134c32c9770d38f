/** A run that was to replace pods names the roles that it has missed. */
import { expect, it } from 'vitest';
import { singleRunWarnings } from '../core/warnings/of-results.ts';
import { withMissedRoles } from './missed-roles.ts';

const HEALTH = { checker: 'node-health', valid: true };
const LAYOUT = ['api-1', 'api-2', 'redis-0'].map((id) => ({ id, role: id.split('-')[0] }));
const POD_DELETE = { name: 'pod-delete', needs: ['pod.delete'] };
const deletionOf = (node) => ({ nemesis: 'pod-delete', evidence: { oldPods: { [node]: 'uid' } } });

function warningsOf(faults, setup = {}) {
  const parts = { nemeses: [POD_DELETE], layout: LAYOUT, eligibleNodes: null, ...setup };
  return singleRunWarnings(withMissedRoles([HEALTH], faults, parts)).map(({ message }) => message);
}

it('names a role whose pods were only killed', () => {
  const kill = { nemesis: 'kill', nodes: ['redis-0'], evidence: {} };
  expect(warningsOf([deletionOf('api-2'), kill])).toEqual([
    expect.stringMatching(/^no pod of redis was replaced.*--nemesis-targets redis$/),
  ]);
});

it('is silent if each role was hit, was left out by the user, or no pod was to be replaced', () => {
  expect(warningsOf([deletionOf('api-2'), deletionOf('redis-0')])).toEqual([]);
  expect(warningsOf([deletionOf('api-2')], { eligibleNodes: ['api-1', 'api-2'] })).toEqual([]);
  expect(warningsOf([], { nemeses: [{ name: 'kill', needs: ['process.kill'] }] })).toEqual([]);
});
