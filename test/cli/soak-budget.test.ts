import { expect, it } from 'vitest';
import { register } from './faulty-register.ts';
import { InProcessUser } from './in-process.ts';

const SOAK = 'soak ./t.mjs -t 2 -r 20 --nemesis pause --nemesis-interval 0.3 -j 1 --no-report';

it('is valid when its budget is spent without a failure', async () => {
  const user = new InProcessUser({ 't.mjs': register() });
  const { exitCode, stdout } = await user.runHere(`${SOAK} --budget 270s --json`, { jobMs: 60_000 });
  expect([exitCode, JSON.parse(stdout).valid]).toEqual([0, true]);
  expect(JSON.parse(stdout).totals.seeds).toBeGreaterThanOrEqual(4);
});

it('ends with its seeds if they come first', async () => {
  const { stdout, exitCode } = await new InProcessUser({ 't.mjs': register() }).run(
    `${SOAK} --budget 1h --seeds 2`,
  );
  expect([exitCode, stdout]).toEqual([0, expect.stringContaining('2 seeds, 2 valid')]);
});

it('is unknown if no seed finishes in time, and rejects what is no duration', async () => {
  const user = new InProcessUser({ 't.mjs': register() });
  const { stdout, exitCode } = await user.runHere(`${SOAK} --budget 1s --json`, { jobMs: 60_000 });
  expect({ ...JSON.parse(stdout), exitCode }).toMatchObject({ valid: 'unknown' });
  expect((await user.run(`${SOAK} --budget soon`)).stderr).toContain('--budget must be a duration');
});

it('says how far its seed got if none finishes', async () => {
  const user = new InProcessUser({ 't.mjs': register() });
  const { stdout } = await user.runHere(`${SOAK} --budget 1s`, { jobMs: 60_000 });
  expect(stdout).toMatch(/\n {2}stopped in seed 0 \(random-faults\): \w+.*\n +npx .* test .* --seed 0\n/s);
  expect(stdout).not.toContain('ok 0');
});
