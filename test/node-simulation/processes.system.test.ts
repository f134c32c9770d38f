/** Cases of simulated Node programs that need a process of their own, or take seconds. */
import { afterEach, describe, expect, it, vi } from 'vitest';
import { User } from '../cli/user.ts';
import { tutorial } from '../e2e/tutorial.ts';

const TEST = 'test ./my-server.ts --on sim --time-limit 2 --rate 20 --seed 1 --no-report';

const userWith = (code: string) =>
  new User({ 'server.mjs': `${code}\n${tutorial.inMemory()}`, 'my-server.ts': tutorial.target() });

afterEach(() => vi.unstubAllEnvs());

describe('a program that', () => {
  it.each([
    ['in a loop', 'setTimeout(() => { for (;;); }, 1000);'],
    ['in microtasks', 'setTimeout(async () => { for (;;) await null; }, 1000);'],
  ])('spins %s is invalid', async (_, code) => {
    vi.stubEnv('FAULTLINE_HANG_TIMEOUT', '4');
    const { exitCode, stdout, stderr } = await userWith(code).run(TEST);
    expect(stdout, stderr).toMatch(/the target hung at 1\.0.*n1 did not return/);
    expect(exitCode).toBe(1);
  });

  it('doubles its timers is a livelock', async () => {
    const code = 'const f = () => [1, 2].map(() => setTimeout(f, 1)); setTimeout(f, 900);';
    const { exitCode, stdout } = await userWith(code).run(TEST);
    expect(stdout).toMatch(/livelock/);
    expect(exitCode).toBe(1);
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
