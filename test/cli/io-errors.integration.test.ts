/** Ctrl-C, disk errors and closed pipes during a run lose no results. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { sample } from '../tiers.ts';
import { InProcessUser } from './in-process.ts';
import { recorded } from './recorded.ts';
import { COMMAND, User } from './user.ts';

const LONG = 'test raft --nemesis kill -t 5000 -s 1 --no-report';

describe('Ctrl-C', () => {
  it('stops the run, then checks and stores the partial history', async () => {
    const user = new User();
    const running = user.start(LONG);
    await recorded(user);
    running.kill('SIGINT');
    const { exitCode, stdout, stderr } = await running;
    expect(stderr).toMatch(/stopping: healing, and checking what was recorded/);
    expect(stdout).toMatch(/^UNKNOWN/);
    expect(stdout).toMatch(/\? the run was interrupted before its end/);
    const result = JSON.parse(user.read('runs', user.runs()[0]!, 'result.json'));
    expect(result.valid).toBe('unknown');
    expect(exitCode).toBe(2);
  });

  it('twice exits immediately, and retains what was recorded', async () => {
    const user = new User();
    const running = user.start(LONG);
    const history = await recorded(user);
    // Both signals arrive while the process is suspended, so it cannot finish between them.
    for (const signal of ['SIGSTOP', 'SIGINT', 'SIGTERM', 'SIGCONT'] as const) running.kill(signal);
    const { exitCode, stderr } = await running;
    expect(stderr).toMatch(/exited before finishing/);
    expect(readFileSync(history, 'utf8').length).toBeGreaterThan(0);
    expect(exitCode).toBe(255);
  });

  it('stops a soak with its results so far', async () => {
    const user = new User();
    const running = user.start('soak raft --seeds 1000 -t 1 -j 1 --json');
    await new Promise((resolve) => running.stderr.once('data', resolve));
    running.kill('SIGTERM');
    const { exitCode, stdout } = await running;
    const { valid, seeds } = JSON.parse(stdout);
    expect(valid).toBe('unknown');
    expect(seeds.length).toBeLessThan(1000);
    expect(exitCode).toBe(2);
  });
});

describe('a disk error', () => {
  it('gives a one-line error if the runs directory cannot be created', async () => {
    const user = new InProcessUser({ runs: 'a file' });
    const { exitCode, stdout, stderr } = await user.run('test raft -t 1');
    expect(stderr).toMatch(
      /\nfaultline: cannot create runs: there is a file where a directory should be; choose another/,
    );
    expect({ exitCode, stdout }).toEqual({ exitCode: 255, stdout: '' });
  });

  it.skipIf(process.platform === 'win32')('keeps what was recorded before it was full', async () => {
    const user = new User();
    const script = `ulimit -f 100; exec "${process.execPath}" "${COMMAND}" test raft -t 60 -s 1 --json`;
    const { exitCode, stdout, stderr } = await execa('bash', ['-c', script], {
      cwd: user.dir,
      reject: false,
    });
    expect(JSON.parse(stdout)).toMatchObject({
      version: 1,
      error: { message: expect.stringMatching(/cannot write/) },
    });
    expect(stderr).toMatch(
      /faultline: cannot write .*history\.jsonl: .*; the first \d+ lines of the history are safe in/,
    );
    expect(exitCode).toBe(255);
    const check = await user.run('check latest');
    expect(check.stdout).toMatch(/✓ linearizable/);
    expect(check.exitCode).toBe(2);
  });
});

describe('a closed pipe', () => {
  it('is not an error', async () => {
    const user = new User();
    const script = `{ "${process.execPath}" "${COMMAND}" list; echo "exit $?" >&2; } | head -n 1`;
    const { stdout, stderr } = await execa('bash', ['-c', script], { cwd: user.dir });
    expect(stdout).toBe('targets');
    expect(stderr).toBe('exit 0');
  });

  it.skipIf(!existsSync('/dev/full'))('is distinguished from output that could not be written', async () => {
    const user = new User();
    const script = `"${process.execPath}" "${COMMAND}" list > /dev/full`;
    const { exitCode, stderr } = await execa('bash', ['-c', script], { cwd: user.dir, reject: false });
    expect(stderr).toMatch(/the outcome could not be written to standard output/);
    expect(exitCode).toBe(255);
  });
});

describe.skipIf(process.platform !== 'linux')(
  'an endless line is rejected without being held in memory',
  () => {
    const start = '{"type":"invoke","value":"';
    const check = `"${process.execPath}" "${COMMAND}" check`;
    it.each(
      sample(
        [
          ['a gzip file of 3 GiB', `${check} h.jsonl.gz`],
          ['a pipe', `{ printf '${start}'; yes | tr -d '\\n'; } | ${check} -`],
        ],
        1,
      ),
    )('in %s', async (_, command) => {
      const user = new User();
      const members = new Array(768).fill(gzipSync(Buffer.alloc(2 ** 22, 'x')));
      writeFileSync(path.join(user.dir, 'h.jsonl.gz'), Buffer.concat([gzipSync(start), ...members]));
      const script = `ulimit -d 800000; ${command}`;
      const { exitCode, stderr } = await execa('bash', ['-c', script], { cwd: user.dir, reject: false });
      expect(stderr).toContain('line 1: one operation, or one line, is longer than');
      expect(exitCode).toBe(254);
    });
  },
);
