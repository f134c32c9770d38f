/** The watchdog ends a target that hangs, in real processes. A hang never ends green. */
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { cellsOf } from '../../src/cli/suite/cells.ts';
import { readSuite } from '../../src/cli/suite/suite-file.ts';
import { stateOf } from '../../src/deployments/linux/proc.ts';
import { quietContext } from '../../src/engine/context.ts';
import { suite } from '../../src/engine/suite.ts';
import { ManualClock } from '../inline-workers.ts';
import { nightly, sample } from '../tiers.ts';
import { faultline, LIBRARY, node, register, SPIN, started } from './faulty-register.ts';
import { InProcessUser } from './in-process.ts';
import { User } from './user.ts';

const BLOCK = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);';

describe('the watchdog', () => {
  it('reports the seed, the stack and the command of a hang', async () => {
    const user = new InProcessUser({ 't.mjs': register(SPIN) });
    const { stdout, exitCode } = await faultline(user, 'test ./t.mjs -t 3 -s 5 --no-report');
    expect(stdout).toMatch(/^INVALID .* seed 5\n/);
    expect(stdout).toMatch(
      /hang: the target hung at \d\.\d+ s of virtual time: a handler of n1 did not return/,
    );
    expect(stdout).toMatch(/at .*onMessage .*t\.mjs:1\d:/);
    expect(stdout).toMatch(/\nreproduce +npx --no-install faultline test \.\/t\.mjs .*--seed 5\n/);
    expect(exitCode).toBe(1);
    expect(await user.runJson('check latest')).toMatchObject({ valid: false });
  });

  nightly(() => {
    it.each([
      ['an endless chain of microtasks', '(async () => { for (;;) await null; })();'],
      ['a loop after an await', '(async () => { await null; for (;;); })();'],
      ['a blocking wait', BLOCK],
    ])('ends %s', async (_, mistake) => {
      const user = new User({ 't.mjs': register(mistake) });
      const { stdout, stderr, exitCode } = await faultline(user, 'test ./t.mjs -t 3 -s 1 --no-report');
      expect(stdout, stderr).toMatch(/hang: the target hung/);
      expect(exitCode).toBe(1);
    });
  });

  it('stops a run whose virtual time crawls, with an unknown verdict', async () => {
    const crawl = 'for (const from = process.cpuUsage(); process.cpuUsage(from).user < 5000; );';
    const user = new InProcessUser({ 't.mjs': register(`(function f() { ${crawl} env.after(1, f); })();`) });
    const env = { FAULTLINE_SLOW_TIMEOUT: '1' };
    const { stdout, exitCode } = await faultline(user, 'test ./t.mjs -t 30 -s 1 --no-report', env);
    expect(stdout).toMatch(/^UNKNOWN .*advanced by only \d\.\d+ s in 1 s of CPU time/s);
    expect(exitCode).toBe(2);
    expect(await user.runJson('check latest')).toMatchObject({ valid: 'unknown' });
  });

  nightly(() => {
    it('works in a worker thread, as in the thread pool of a test runner', async () => {
      const user = new User({
        't.mjs': register(SPIN),
        'thread.mjs': `import { run } from '${LIBRARY}';
          console.log((await run({ target: './t.mjs', timeLimitS: 3 })).reasons[0]);`,
      });
      const { stdout, stderr } = await node(user, ['-e', "new worker_threads.Worker('./thread.mjs')"]);
      expect(stdout, stderr).toMatch(/^hang: the target hung .*t\.mjs/);
    });
  });

  it('does not let the budget of a suite drop a seed that hangs', async () => {
    const user = new User({
      't.mjs': register(BLOCK),
      's.yaml': 'budget: 32\nshrink: 0\ntests: [{ targets: ./t.mjs, nemeses: [none], time-limit: 2 }]',
    });
    const previous = process.cwd();
    process.chdir(user.dir);
    vi.stubEnv('FAULTLINE_HANG_TIMEOUT', '2');
    onTestFinished(() => {
      process.chdir(previous);
      vi.unstubAllEnvs();
    });
    // The seed runs in a worker process, and the budget ends while the seed is blocked.
    const clock = new ManualClock();
    const context = { ...quietContext(), clock };
    const given = await readSuite('s.yaml');
    const options = { runsDir: 'runs', shard: null, resume: false, jobs: 1 };
    const cells = (night: string) => cellsOf({ suite: given, night, catalog: context.catalog });
    const running = suite({ ...given, ...options, cellsOf: cells }, context);
    await started(user);
    clock.advance(32_000);
    expect((await running).outcome).toMatchObject({
      valid: false,
      failures: [{ checker: 'hang', type: 'hang' }],
    });
  });

  nightly(() => {
    it('does not mistake a suspended process for a hang', async () => {
      const user = new User({ 't.mjs': register("process.kill(process.pid, 'SIGSTOP');") });
      const running = faultline(user, 'test ./t.mjs -t 3 -s 1 --no-report');
      await expect.poll(() => stateOf(running.pid), { timeout: 120_000, interval: 200 }).toBe('T');
      await sleep(3500);
      running.kill('SIGCONT');
      expect((await running).stdout).toMatch(/^VALID/);
    });
  });

  it.each(sample(['SIGTERM', 'SIGINT'] as const, 1))('%s ends a process that is blocked', async (signal) => {
    const user = new User({ 't.mjs': register(SPIN) });
    const running = faultline(user, 'test ./t.mjs -t 3 --results j.xml', { FAULTLINE_HANG_TIMEOUT: '9999' });
    await started(user);
    const repeat = setInterval(() => running.kill(signal), 200);
    expect((await running.finally(() => clearInterval(repeat))).signal).toBe(signal);
    expect(user.read('j.xml')).toMatch(/errors="1".*was killed/s);
  });
});
