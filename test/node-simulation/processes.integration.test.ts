/** Cases of simulated Node programs that need a process of their own, or take seconds. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { register } from '../cli/faulty-register.ts';
import { User } from '../cli/user.ts';
import { nightly } from '../tiers.ts';
import { TEST, userWith } from './tutorial-server.ts';

afterEach(() => vi.unstubAllEnvs());

describe('a program that', () => {
  it('doubles its timers on Env is a livelock', async () => {
    const user = new User({ 't.mjs': register('const f = () => [1, 2].map(() => env.after(1, f)); f();') });
    const { exitCode, stdout } = await user.run('test ./t.mjs -t 3 -s 1 --no-report');
    expect(stdout).toMatch(/livelock/);
    expect(exitCode).toBe(1);
  });

  // A Node program needs about ten times as long to reach the limit on events.
  nightly(() => {
    it('doubles its timers is a livelock', async () => {
      const code = 'const f = () => [1, 2].map(() => setTimeout(f, 1)); setTimeout(f, 900);';
      const { exitCode, stdout } = await userWith(code).run(TEST);
      expect(stdout).toMatch(/livelock/);
      expect(exitCode).toBe(1);
    });
  });

  it('uses local time has the same trace in every time zone, and with more output', async () => {
    const code =
      "import fs from 'node:fs'; fs.mkdirSync(String(new Date(2020, 0, 1)) + new Date().getHours());";
    vi.stubEnv('TZ', 'UTC');
    const { traceHash } = await userWith(code).runJson(TEST);
    expect(traceHash).toMatch(/^\w{16}$/);
    vi.stubEnv('TZ', 'Asia/Kolkata');
    expect(await userWith(`${code} console.log('more');`).runJson(TEST)).toMatchObject({ traceHash });
  });
});
