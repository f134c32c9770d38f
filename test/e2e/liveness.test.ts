/** Liveness is checked in runs without faults, and raises no false alarm for the bundled systems. */
import { describe, expect, it } from 'vitest';
import { InProcessUser } from '../cli/in-process.ts';
import { Catalog, resolveScenario, run } from '../contract/compiled.ts';
import { scaled } from '../tiers.ts';
import { stallingRegister } from './stalling-register.ts';

describe('without any fault', { timeout: 120_000 }, () => {
  const user = new InProcessUser({
    'mute.mjs': stallingRegister('return;'),
    'mute-writes.mjs': stallingRegister("if (f === 'write') return;"),
  });

  it.each([
    ['mute.mjs -t 60', 1, /availability: no successful response for .* with no fault active/],
    ['mute.mjs -t 3', 2, /availability: no successful response after .* too soon to prove an outage/],
    ['mute-writes.mjs -t 60 -c 20', 1, /availability: write got no successful response/],
  ])('test %s exits with %i', async (words, exitCode, reason) => {
    const result = await user.runJson(`test ./${words} --seed 1 --no-report`);
    expect(result.reasons).toContainEqual(expect.stringMatching(reason));
    expect(result.exitCode).toBe(exitCode);
  });
});

const catalog = new Catalog();
const TARGETS = ['cache', 'crdt', 'kv', 'lab', 'limiter', 'log', 'operator', 'raft', 'scheduler', 'stream'];
const pairs = await Promise.all(
  TARGETS.map(async (target) =>
    Object.keys((await catalog.target(target)).plugin.clients).map((workload) => ({ target, workload })),
  ),
);
const OVERLOAD = [{ target: 'limiter', workload: 'goodput' }];

it.each(scaled(OVERLOAD, pairs.flat()))(
  '$target is live under the workload $workload',
  { timeout: 120_000 },
  async ({ target, workload }) => {
    const scenario = await resolveScenario({ target, workload, seed: 1, timeLimitS: 15 }, catalog);
    const { results } = await run({ scenario, catalog });
    expect(results.find(({ checker }) => checker === 'availability')).toMatchObject({ valid: true });
  },
);
