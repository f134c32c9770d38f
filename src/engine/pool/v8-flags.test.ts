import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { workerExecArgv } from './v8-flags.ts';

it('gives a worker only options that this Node knows', () => {
  const { status, stderr } = spawnSync(process.execPath, [...workerExecArgv([]), '-e', '0']);
  expect({ status, stderr: String(stderr) }).toEqual({ status: 0, stderr: '' });
});

it.each([[['-e', 'soak()']], [['--eval=soak()']], [['-p', '-e', 'soak()']]])(
  'passes on the options of this process, but not %j',
  (script) => {
    const given = workerExecArgv(['--require', 'a.cjs', ...script, '--no-warnings']);
    expect(given).toEqual([...workerExecArgv([]), '--require', 'a.cjs', '--no-warnings']);
  },
);
