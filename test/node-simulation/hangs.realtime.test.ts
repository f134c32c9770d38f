/** The watchdog ends a simulated Node program that never yields. */
import { describe, expect, it, vi } from 'vitest';
import { sample } from '../tiers.ts';
import { TEST, userWith } from './tutorial-server.ts';

describe('a program that', () => {
  it.each(
    sample(
      [
        ['in a loop', 'setTimeout(() => { for (;;); }, 1000);'],
        ['in microtasks', 'setTimeout(async () => { for (;;) await null; }, 1000);'],
      ],
      1,
      1,
    ),
  )('spins %s is invalid', async (_, code) => {
    vi.stubEnv('FAULTLINE_HANG_TIMEOUT', '4');
    const { exitCode, stdout, stderr } = await userWith(code).run(TEST);
    expect(stdout, stderr).toMatch(/the target hung at 1\.0.*n1 did not return/);
    expect(exitCode).toBe(1);
  });
});
