/** Hangs, signals and full disks, with real processes: none of them may end green or lose a failure. */
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { stateOf } from '../../src/deployments/linux/proc.ts';
import { sample } from '../tiers.ts';
import { faultline, LIBRARY, node, register, SPIN, started } from './faulty-register.ts';
import { FORGETFUL } from './modules.ts';
import { COMMAND, User } from './user.ts';

const BLOCK = 'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);';

describe.concurrent('the watchdog', () => {
  it('reports the seed, the stack and the command of a hang', async () => {
    const user = new User({ 't.mjs': register(SPIN) });
    const { stdout, exitCode } = await faultline(user, 'test ./t.mjs -t 3 -s 5 --no-report');
    expect(stdout).toMatch(/^INVALID .* seed 5\n/);
    expect(stdout).toMatch(
      /hang: the target hung at \d\.\d+ s of virtual time: a handler of n1 did not return/,
    );
    expect(stdout).toMatch(/at .*onMessage .*t\.mjs:1\d:/);
    expect(stdout).toMatch(/\nreproduce +npx --no-install faultline test \.\/t\.mjs .*--seed 5$/);
    expect(exitCode).toBe(1);
    expect(await user.runJson('check latest')).toMatchObject({ valid: false });
  });

  it.each(
    sample(
      [
        ['an endless chain of microtasks', '(async () => { for (;;) await null; })();'],
        ['a loop after an await', '(async () => { await null; for (;;); })();'],
        ['a blocking wait', BLOCK],
      ],
      2,
    ),
  )('ends %s', async (_, mistake) => {
    const user = new User({ 't.mjs': register(mistake) });
    const { stdout, stderr, exitCode } = await faultline(user, 'test ./t.mjs -t 3 -s 1 --no-report');
    expect(stdout, stderr).toMatch(/hang: the target hung/);
    expect(exitCode).toBe(1);
  });

  it('stops a run whose virtual time crawls, with an unknown verdict', async () => {
    const crawl = 'for (const from = process.cpuUsage(); process.cpuUsage(from).user < 5000; );';
    const user = new User({ 't.mjs': register(`(function f() { ${crawl} env.after(1, f); })();`) });
    const env = { FAULTLINE_SLOW_TIMEOUT: '1' };
    const { stdout, exitCode } = await faultline(user, 'test ./t.mjs -t 30 -s 1 --no-report', env);
    expect(stdout).toMatch(/^UNKNOWN .*advanced by only \d\.\d+ s in 1 s of CPU time/s);
    expect(exitCode).toBe(2);
    expect(await user.runJson('check latest')).toMatchObject({ valid: 'unknown' });
  });

  it('works in a worker thread, as in the thread pool of a test runner', async () => {
    const user = new User({
      't.mjs': register(SPIN),
      'thread.mjs': `import { run } from '${LIBRARY}';
        console.log((await run({ target: './t.mjs', timeLimitS: 3 })).reasons[0]);`,
    });
    const { stdout, stderr } = await node(user, ['-e', "new worker_threads.Worker('./thread.mjs')"]);
    expect(stdout, stderr).toMatch(/^hang: the target hung .*t\.mjs/);
  });

  it('does not let the budget of a suite drop a seed that hangs', { timeout: 300_000 }, async () => {
    // The seed must start within the budget and hang beyond it. A blocking wait costs no CPU time.
    const user = new User({
      't.mjs': register(BLOCK),
      's.yaml': 'budget: 32\nshrink: 0\ntests: [{ targets: ./t.mjs, nemeses: [none], time-limit: 2 }]',
    });
    const { stdout, exitCode } = await faultline(user, 'suite s.yaml -j 1', { FAULTLINE_HANG_TIMEOUT: '32' });
    expect(stdout).toMatch(/hang finds hang/);
    expect(exitCode).toBe(1);
  });

  it('does not mistake a suspended process for a hang', async () => {
    const user = new User({ 't.mjs': register("process.kill(process.pid, 'SIGSTOP');") });
    const running = faultline(user, 'test ./t.mjs -t 3 -s 1 --no-report');
    await expect.poll(() => stateOf(running.pid), { timeout: 120_000, interval: 200 }).toBe('T');
    await sleep(3500);
    running.kill('SIGCONT');
    expect((await running).stdout).toMatch(/^VALID/);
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

describe.concurrent('incomplete work', () => {
  it('an interrupted soak is an error in JUnit', async () => {
    const user = new User({ 't.mjs': register() });
    const running = faultline(user, 'soak ./t.mjs --nemesis none -t 1 --seeds 99999 -j 1 --results j.xml');
    await started(user);
    running.kill('SIGINT');
    expect((await running).exitCode).toBe(2);
    expect(user.read('j.xml')).toMatch(
      /<error type="unknown" message="interrupted: \d+ of 99,999 seeds finished"/,
    );
  });

  it.each([
    ['test raft --no-such-option', 254],
    ['test nothing', 254],
    ['test raft -t 1 --runs a-file', 255],
  ])('%s writes its results', async (args, code) => {
    const user = new User({ 'a-file': '' });
    const { exitCode } = await user.run(`${args} --results out/j.xml,r.json`);
    expect(exitCode).toBe(code);
    expect(user.read('out/j.xml')).toMatch(/errors="1"/);
    expect(JSON.parse(user.read('r.json')).error.code).not.toBe('unfinished');
  });

  it('an error does not replace a file that is not a result', async () => {
    const user = new User({ 'history.json': '[]' });
    expect((await user.run('check --results history.json')).exitCode).toBe(254);
    expect(user.read('history.json')).toBe('[]');
  });

  it('a target that ends the process is unknown, not valid', async () => {
    const user = new User({ 't.mjs': register('process.exit(0);') });
    const { stderr, exitCode } = await faultline(user, 'test ./t.mjs -t 3');
    expect(stderr).toMatch(/ended the process \(exit code 0\) before there was a verdict/);
    expect(exitCode).toBe(2);
  });

  it.each(['soak ./t.mjs --nemesis none -t 5 -j 1', 'test ./t.mjs -t 5 -s 1', 'suite s.yaml -j 1'])(
    'a full disk does not hide the failure that %s found',
    async (args) => {
      const suite = 'shrink: 0\ntests: [{ targets: ./t.mjs, nemeses: [none], time-limit: 5, seeds: 1 }]';
      const user = new User({ 't.mjs': FORGETFUL, 's.yaml': suite });
      const script = `ulimit -f 8; exec "${process.execPath}" "${COMMAND}" ${args} --json`;
      const { stdout, stderr, exitCode } = await execa('bash', ['-c', script], {
        cwd: user.dir,
        reject: false,
      });
      expect(stderr).toMatch(/cannot write/);
      expect(JSON.parse(stdout).valid, stderr).toBe(false);
      expect(exitCode).toBe(1);
    },
  );
});
