/** Liveness is checked in a real run without faults. */
import { expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { stallingRegister } from './stalling-register.ts';

it('a local node that spins forever makes the run invalid', async () => {
  const user = new User({ 'spinning.mjs': stallingRegister('for (;;);') });
  const { reasons, exitCode } = await user.runJson(
    'test ./spinning.mjs --on local -t 4 --recovery 2 --op-timeout 0.5 --seed 1 --no-report',
  );
  expect(reasons).toContainEqual(expect.stringMatching(/availability: no response/));
  expect(exitCode).toBe(1);
});
