import { expect, it, onTestFinished, vi } from 'vitest';
import { SeedProgress } from '../../src/cli/progress/seed-progress.ts';
import { register } from './faulty-register.ts';
import { InProcessUser } from './in-process.ts';

const SOAK = 'soak ./t.mjs -t 2 -r 20 --nemesis pause --nemesis-interval 0.3 -j 1 --no-report';

it('is valid when its budget is spent without a failure', async () => {
  // Each seed takes one minute of a fake clock: on a busy machine, a real budget may end before the first.
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  const onSeed = vi.spyOn(SeedProgress.prototype, 'add').mockImplementation(() => {
    // Deferred, so that the budget ends with the next seed in flight.
    setImmediate(() => vi.isFakeTimers() && vi.advanceTimersByTime(60_000));
  });
  onTestFinished(() => {
    onSeed.mockRestore();
    vi.useRealTimers();
  });
  const user = new InProcessUser({ 't.mjs': register() });
  const { exitCode, stdout } = await user.runHere(`${SOAK} --budget 4m --json`);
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
  expect(await user.runJson(`${SOAK} --budget 1ms`)).toMatchObject({ valid: 'unknown' });
  expect((await user.run(`${SOAK} --budget soon`)).stderr).toContain('--budget must be a duration');
});
