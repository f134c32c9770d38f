/** The scheduler's reference model and assertions: each reports a method that has stopped working. */

import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import * as compiled from '../contract/compiled.ts';
import { scaled } from '../tiers.ts';

afterEach(() => vi.restoreAllMocks());

async function anomalies(options: object): Promise<string[]> {
  const scenario = await resolveScenario({
    ...{ target: 'scheduler', nodes: 3, rate: 30, timeLimitS: 3, recoveryS: 2, seed: 1 },
    ...options,
  });
  const { results } = await run({ scenario });
  return results.flatMap((each) => (each.valid === false ? each.anomalies.map(({ type }) => type) : []));
}

const ADMINISTERED = { workload: 'schedules', settings: { administrator: 'on' } };
const FAILOVERS = { nemeses: ['partition'], nemesisTargets: ['leader'], nemesisIntervalS: 1 };

it.each([
  ['rules/jobs Jobs charge', 'scheduling-rules', { workload: 'effects' }],
  ...scaled([], [['rules/jobs Jobs retry', 'scheduling-rules', ADMINISTERED]]),
  ['coordinator/coordinator Coordinator onLeadershipLost', 'node-exit', FAILOVERS],
])('without %s, a run has the anomaly %s', async (method, anomaly, options) => {
  expect(await anomalies(options)).toEqual([]);
  const [file, type, name] = method.split(' ');
  vi.spyOn(compiled.load(`../targets/scheduler/${file}.js`)[type].prototype, name).mockReturnValue('');
  expect(await anomalies(options)).toContain(anomaly);
});
