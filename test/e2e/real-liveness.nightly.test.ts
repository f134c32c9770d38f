/** Liveness is checked in a real run without faults. */
import { expect, it } from 'vitest';
import { User } from '../cli/user.ts';
import { stallingRegister } from './stalling-register.ts';

it('a local node that spins forever makes the run invalid', async () => {
  // A client's third request shows that it has received responses. A node that never responded is unknown.
  const user = new User({ 'spinning.mjs': stallingRegister('if (id >= 3) for (;;);') });
  // A slow node must still serve its first requests, and start to spin well before the end of the run.
  const { reasons, exitCode } = await user.runJson(
    'test ./spinning.mjs --on local -t 7 --recovery 2 --op-timeout 1 --seed 1 --no-report',
  );
  expect(reasons).toContainEqual(expect.stringMatching(/availability: no successful response/));
  expect(exitCode, reasons.join('\n')).toBe(1);
});
