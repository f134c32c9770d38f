/** Assertions from the program to the verdict, in the simulator. */
import { describe, expect, it } from 'vitest';
import { run as runOnce, soak } from '../../src/api/testing.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { envProgramTests, fixture, TARGET, test } from './assertions.ts';

envProgramTests('sim');

it('does not change a simulated run, also under kills', async () => {
  const scenario = { nemeses: ['kill'], timeLimitS: 3, nemesisIntervalS: 0.3, recoveryS: 6 };
  const asserting = await test(scenario);
  const plain = await test({ ...scenario, target: fixture('my-target.ts') });
  expect(asserting.statuses['within the limit']).toBe('passed');
  expect(plain.result).toBeUndefined();
  expect(asserting.trace!.hash).toBe(plain.trace!.hash);
});

describe('an assertion that must be met once', () => {
  const tested = { target: TARGET, timeLimitS: 0.5, nemeses: [] };

  it('makes a soak unknown if no seed meets it, but not a single run', async () => {
    const unlucky = { ...tested, settings: { lucky: 0 } };
    expect(await soak({ ...unlucky, seeds: 2 })).toMatchObject({
      valid: 'unknown',
      reasons: [
        'no seed met the assertion sometimes "lucky": never true',
        'no seed met the assertion reachable "the lucky path": never reached',
      ],
    });
    expect((await runOnce(unlucky)).valid).toBe(true);
  });

  it('is met by any one seed', async () => {
    const drawn = await Promise.all([0, 1, 2, 3].map((seed) => resolveScenario({ ...tested, seed })));
    expect(new Set(drawn.map(({ settings }) => settings.lucky!.value))).toEqual(new Set([0, 1]));
    expect((await soak({ ...tested, seeds: 4 })).valid).toBe(true);
  });
});
