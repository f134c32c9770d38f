/** A simulated handler that fills the heap is reported, instead of aborting the process. */
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { COMMAND } from '../cli/user.ts';
import { sample } from '../tiers.ts';
import { SERVICE, serviceUser } from './service.ts';

async function tested(defect) {
  const args = [
    '--max-old-space-size=400',
    COMMAND,
    ...`test ${SERVICE} --set defect=${defect} -s 1`.split(' '),
  ];
  return execa(process.execPath, args, { cwd: serviceUser().dir, reject: false, env: { NO_COLOR: '1' } });
}

it.each(sample(['hoards-objects', 'hoards-text'], 1))(
  'a handler that %s is invalid, and is located',
  async (defect) => {
    const { exitCode, stdout } = await tested(defect);
    expect(stdout).toMatch(/a handler of n1 did not return and is exhausting the heap.*server\.mjs/s);
    expect(exitCode).toBe(1);
  },
);

it('a handler that only makes garbage is valid', async () => {
  expect((await tested('churns')).exitCode).toBe(0);
});
