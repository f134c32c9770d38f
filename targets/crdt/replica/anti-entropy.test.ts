import { expect, it } from 'vitest';
import { resolveScenario, run } from '../../../test/contract/compiled.ts';

// n5 sends the first part to n2, restarts, and takes a second snapshot when n2 repeats its request.
it.each([
  ['none', false],
  ['random', true],
])('a transfer whose sender restarts, with snapshotIds=%s, is valid: %s', async (snapshotIds, valid) => {
  const scenario = await resolveScenario({
    ...{ target: 'crdt', workload: 'crdt', settings: { backlogBytes: 0, partBytes: 150, snapshotIds } },
    nemeses: ['clock', 'crash-point', 'disk-full', 'kill', 'packet', 'partition', 'pause'],
    nemesisTargets: 'all bump followers leader loss majorities-ring majority one rough'.split(' '),
    ...{ nemesisIntervalS: 0.7, triggers: ['any'], nodes: 6, concurrency: '12', rate: 30 },
    ...{ timeLimitS: 20, recoveryRate: 25, seed: 74 },
  });
  expect((await run({ scenario })).valid).toBe(valid);
});
