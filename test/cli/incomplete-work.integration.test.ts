/** Signals, errors and full disks cut a command short: none of them may end green or lose a failure. */
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { sample } from '../tiers.ts';
import { faultline, register, started } from './faulty-register.ts';
import { InProcessUser } from './in-process.ts';
import { FORGETFUL } from './modules.ts';
import { COMMAND, User } from './user.ts';

describe('incomplete work', () => {
  it('an interrupted soak is an error in JUnit', async () => {
    const user = new User({ 't.mjs': register() });
    const running = faultline(
      user,
      'soak ./t.mjs --nemesis none -t 1 --seeds 99999 -j 1 --results j.xml',
      {},
    );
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
    const user = new InProcessUser({ 'a-file': '' });
    const { exitCode } = await user.run(`${args} --results out/j.xml,r.json`);
    expect(exitCode).toBe(code);
    expect(user.read('out/j.xml')).toMatch(/errors="1"/);
    expect(JSON.parse(user.read('r.json')).error.code).not.toBe('unfinished');
  });

  it('an error does not replace a file that is not a result', async () => {
    const user = new InProcessUser({ 'history.json': '[]' });
    expect((await user.run('check --results history.json')).exitCode).toBe(254);
    expect(user.read('history.json')).toBe('[]');
  });

  it('a target that ends the process is unknown, not valid', async () => {
    const user = new User({ 't.mjs': register('process.exit(0);') });
    const { stderr, exitCode } = await faultline(user, 'test ./t.mjs -t 3', {});
    expect(stderr).toMatch(/ended the process \(exit code 0\) before there was a verdict/);
    expect(exitCode).toBe(2);
  });

  it.each(
    sample(['soak ./t.mjs --nemesis none -t 5 -j 1', 'test ./t.mjs -t 5 -s 1', 'suite s.yaml -j 1'], 1),
  )('a full disk does not hide the failure that %s found', async (args) => {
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
  });
});
