/** The invariants of the stream target's jobs: each reports a method that has stopped working. */

import { afterEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import * as compiled from '../contract/compiled.ts';

afterEach(() => vi.restoreAllMocks());

/** The upgrade restarts the job from a checkpoint. */
async function violations(): Promise<string[]> {
  const scenario = await resolveScenario({
    ...{ target: 'stream', workload: 'counter', nemesis: 'none' },
    settings: { checkpointMs: 200, keyGroups: 2, upgradeAfter: 2, changesMax: 32_768 },
    ...{ nodes: 3, rate: 20, timeLimitS: 4, recoveryS: 1, seed: 1 },
  });
  const { results } = await run({ scenario });
  return results.find(({ checker }) => checker === 'invariants').anomalies.map(({ type }) => type);
}

it('a correct job violates nothing', async () => {
  expect(await violations()).toEqual([]);
});

it.each([
  ['runtime/stage-part StagePart emit', 'job-results'],
  ['runtime/gate Gate acceptEvent', 'consistent-cut'],
  ['runtime/keyed-state KeyedState restore', 'checkpoint-round-trip'],
])('without %s a job violates %s', async (method, invariant) => {
  const [file, type, name] = method.split(' ');
  const module = compiled.load(`../targets/stream/${file}.js`);
  vi.spyOn(module[type].prototype, name).mockImplementation(() => {});
  expect(await violations()).toContain(invariant);
});
