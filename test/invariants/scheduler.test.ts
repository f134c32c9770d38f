/** The component invariants of the scheduler: each reports a method that gives a wrong result. */
import { afterEach, expect, it, vi } from 'vitest';
import * as compiled from '../contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

async function violations(load: object = { workload: 'effects' }): Promise<string[]> {
  const scenario = await compiled.resolveScenario({
    ...{ target: 'scheduler', nemesis: 'none', ...load },
    ...{ nodes: 3, rate: 30, timeLimitS: 2, recoveryS: 1, seed: 1 },
  });
  const { results } = await compiled.run({ scenario });
  return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
}

it('a correct scheduler violates nothing', async () => {
  expect(await violations()).toEqual([]);
});

it.each([
  ['rules/jobs Jobs charge', undefined, 'scheduling-rules'],
  ['coordinator/lessor Lessor isSilent', true, 'justified-commands'],
  ['coordinator/coordinator Coordinator onReports', undefined, 'timely-action'],
  ['rules/machine Machine takeEvents', 'no events', 'worker-instructions'],
  ['worker/worker Worker endTurn', undefined, 'worker-obedience'],
])('%s returning %s violates %s', async (method, result, invariant) => {
  const [file, type, name] = method.split(' ');
  const noEvents = { started: [], revoked: [], released: [], resting: [], ended: [] };
  const module = compiled.load(`../targets/scheduler/${file}.js`);
  vi.spyOn(module[type].prototype, name).mockReturnValue(result === 'no events' ? noEvents : result);
  expect(await violations()).toContain(invariant);
});

it('a long poll that misses the end of its job violates long-polls', async () => {
  const load = { workload: 'schedules', settings: { administrator: 'on' } };
  expect(await violations(load)).toEqual([]);
  const { Waiters } = compiled.load('../targets/scheduler/coordinator/waiters.js');
  vi.spyOn(Waiters.prototype, 'onEnded').mockReturnValue(undefined);
  expect(await violations(load)).toContain('long-polls');
});
