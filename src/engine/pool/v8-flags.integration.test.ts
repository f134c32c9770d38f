import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { workerExecArgv } from './v8-flags.ts';

const module = new URL('../../../dist/src/engine/pool/v8-flags.js', import.meta.url);

it('gives a worker only options that this Node knows', () => {
  const { status, stderr } = spawnSync(process.execPath, [...workerExecArgv([]), '-e', '0']);
  expect({ status, stderr: String(stderr) }).toEqual({ status: 0, stderr: '' });
});

it('may be tuned while the optimizing compiler is at work', () => {
  const script = `
    import { setFlagsFromString } from 'node:v8';
    import { tuneForSingleRun } from '${module}';
    const defaults = [
      '--max-inlined-bytecode-size=460 --max-inlined-bytecode-size-cumulative=920 --turbo-loop-peeling',
      '--semi-space-growth-factor=2 --parallel-scavenge --invocation-count-for-turbofan=16000',
    ];
    const step = 'x = (x * 3 + 1) % 1009;'.repeat(8);
    for (let n = 0; n < 100; n++) {
      const loop = 'for (let i = 0; i < 50; i++) x = g(x) + g(i) + ' + n;
      const g = 'const g = (x) => {' + step + 'return x };';
      const f = new Function(g + 'return (x) => {' + loop + '; return x }')();
      for (let i = 0; i < 600; i++) {
        f(i);
        if (i % 2 === 0) tuneForSingleRun();
        else defaults.forEach((flag) => setFlagsFromString(flag));
        globalThis.garbage = new Array(500).fill(i);
      }
    }`;
  const { status, stderr } = spawnSync(process.execPath, ['--input-type=module', '-e', script]);
  expect({ status, stderr: String(stderr) }).toEqual({ status: 0, stderr: '' });
});

it("restores this Node's default flags at the exit, which the code cache needs", () => {
  const script = `
    import { cachedDataVersionTag } from 'node:v8';
    import { tuneForSingleRun } from '${module}';
    const first = cachedDataVersionTag();
    const print = () => console.log(cachedDataVersionTag() === first ? 'default' : 'tuned');
    tuneForSingleRun();
    print();
    process.on('exit', print);`;
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '-e', script]);
  expect(String(stdout)).toBe('tuned\ndefault\n');
});

it.each([[['-e', 'soak()']], [['--eval=soak()']], [['-p', '-e', 'soak()']]])(
  'passes on the options of this process, but not %j',
  (script) => {
    const given = workerExecArgv(['--require', 'a.cjs', ...script, '--no-warnings']);
    expect(given).toEqual([...workerExecArgv([]), '--require', 'a.cjs', '--no-warnings']);
  },
);
