import { expect, it, onTestFinished, vi } from 'vitest';
import { spawnLogged } from './logged-program.ts';

async function outputOf(argv, options = {}) {
  const [stdout, stderr] = [[], []];
  const events = { onStdout: (line) => stdout.push(line), onStderr: (line) => stderr.push(line) };
  const { code } = await spawnLogged(argv, options, events).ended;
  return { code, stdout, stderr };
}

it('a program opens its output by path, as any user, and loses no line', async () => {
  const script = 'seq 30000; echo a >/dev/stdout; echo b >&2; echo c >/dev/stderr; printf d >&2; exit 3';
  const user = process.getuid() === 0 ? { uid: 65_534, gid: 65_534, cwd: '/' } : {};
  expect(await outputOf(['sh', '-c', script], user)).toEqual({
    code: 3,
    stdout: [...Array.from({ length: 30_000 }, (_, i) => `${i + 1}`), 'a'],
    stderr: ['b', 'c', 'd'],
  });
});

it('a program runs on a machine without mkfifo', async () => {
  vi.stubEnv('PATH', '/no-such-directory');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await outputOf(['/bin/sh', '-c', 'echo a'])).toEqual({ code: 0, stdout: ['a'], stderr: [] });
});

it('a program that does not exist ends with the cause', async () => {
  expect((await outputOf(['/no-such-program'])).stderr).toEqual([expect.stringContaining('ENOENT')]);
});
