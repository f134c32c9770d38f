import { afterEach, expect, it, vi } from 'vitest';
import { load, resolveScenario, run } from '../../../test/contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

async function violations(options = {}) {
  const base = {
    target: 'scheduler',
    nodes: 3,
    rate: 30,
    timeLimitS: 4,
    recoveryS: 2,
    seed: 1,
    nemeses: ['partition'],
    nemesisTargets: ['leader'],
    nemesisIntervalS: 1,
  };
  const { results } = await run({ scenario: await resolveScenario({ ...base, ...options }) });
  return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
}

it('a leader that keeps its state when it is deposed violates term-state', async () => {
  expect(await violations()).toEqual([]);
  const { Coordinator } = load('../targets/scheduler/coordinator/coordinator.js');
  vi.spyOn(Coordinator.prototype, 'onLeadershipLost').mockImplementation(() => {});
  expect(await violations()).toContain('term-state');
});
