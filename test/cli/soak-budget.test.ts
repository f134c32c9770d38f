import { expect, it } from 'vitest';
import { register } from './faulty-register.ts';
import { InProcessUser } from './in-process.ts';

const SOAK = 'soak ./t.mjs -t 2 -r 20 --nemesis pause --nemesis-interval 0.3 -j 1 --no-report';

it('is valid when its budget is spent without a failure', async () => {
  const soaked = await new InProcessUser({ 't.mjs': register() }).runJson(`${SOAK} --budget 4s`);
  expect(soaked).toMatchObject({ exitCode: 0, valid: true });
});

it('ends with its seeds if they come first', async () => {
  const { stdout, exitCode } = await new InProcessUser({ 't.mjs': register() }).run(
    `${SOAK} --budget 1h --seeds 2`,
  );
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('2 seeds, 2 valid')]);
});

it('is unknown if no seed finishes in time, and rejects what is no duration', async () => {
  const user = new InProcessUser({ 't.mjs': register() });
  expect(await user.runJson(`${SOAK} --budget 1ms`)).toMatchObject({ valid: 'unknown' });
  expect((await user.run(`${SOAK} --budget soon`)).stderr).toContain('--budget must be a duration');
});
