/** Liveness is checked in runs without faults, and raises no false alarm for the bundled systems. */

import { describe, expect, it } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { InProcessUser } from '../cli/in-process.ts';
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

// test/contract/target-matrix.nightly.test.ts checks the same for every workload of every target.
it('the limiter is live under overload', { timeout: 120_000 }, async () => {
  const scenario = await resolveScenario({ target: 'limiter', workload: 'goodput', seed: 1, timeLimitS: 15 });
  const { results } = await run({ scenario });
  expect(results.find(({ checker }) => checker === 'availability')).toMatchObject({ valid: true });
});
