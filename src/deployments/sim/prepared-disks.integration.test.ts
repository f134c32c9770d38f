import { readdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { CAN_RUN_GUESTS, inWorld, withGuests } from '../../../test/conformance/native/guest.ts';
import { scratchDirectory } from '../../../test/setup/scratch.ts';
import { NativeRuntime } from '../../runtimes/native/runtime.ts';
import { restorePrepared } from './prepared-disks.ts';

describe.runIf(CAN_RUN_GUESTS)(withGuests('a prepared disk'), () => {
  let project = '';
  beforeEach(() => {
    project = scratchDirectory('faultline-prepared-');
    vi.stubEnv('XDG_CACHE_HOME', path.join(project, 'cache'));
  });

  /** `seen` is the output of `probe` on the disk. */
  function prepared(script, probe = 'true', seed = 1) {
    return inWorld({ seed, nodes: ['n1', 'n2'] }, (guests) => {
      const context = { environment: { PATH: '/usr/bin:/bin' }, cwd: '/data/n1', projects: [project] };
      const preparation = { node: 'n1', nodes: ['n1', 'n2'], commands: [['bash', '-c', script]], context };
      let runs = 0;
      const launcherOf = (kernel) => ++runs && new NativeRuntime(kernel);
      const lines = restorePrepared(preparation, guests.kernel, launcherOf)?.lines;
      return { lines, runs, seen: guests.run(['sh', '-c', probe]).stdout };
    });
  }

  it('has the files, modes and links that its commands made, and their output', () => {
    const script = 'mkdir -m 700 d; echo text > d/a; ln d/a b; ln -s d/a c; echo done';
    expect(prepared(script, 'stat -c "%a %h" d b; cat c')).toEqual({
      lines: ['done'],
      runs: 1,
      seen: '700 2\n644 2\ntext\n',
    });
  });

  it('is made once for all seeds, and again when a file that it read has changed', () => {
    const input = path.join(project, 'input');
    const make = (seed) => prepared(`cat ${input} > copy; echo $RANDOM >> copy`, 'cat copy', seed);
    writeFileSync(input, 'first\n');
    const first = make(1);
    expect(make(2)).toEqual({ ...first, runs: 0 });
    expect(readdirSync(path.join(project, 'cache/faultline/prepared'))).toHaveLength(1);
    writeFileSync(input, 'the second\n');
    expect(make(3)).toMatchObject({ runs: 1, seen: first.seen.replace('first', 'the second') });
  });

  it('is made again after an edit that keeps the size and the time of modification', () => {
    const input = path.join(project, 'input');
    for (const text of ['v1', 'v2']) {
      writeFileSync(input, text);
      utimesSync(input, 1, 1);
      expect(prepared(`cat ${input} > copy`, 'cat copy').seen).toBe(text);
    }
  });

  it('is shared by copies of a project, unless its commands can learn where they are', () => {
    const inCopies = (scriptFor) =>
      [1, 2].map(() => {
        project = scratchDirectory('faultline-prepared-');
        writeFileSync(path.join(project, 'input'), 'same');
        const { runs, seen } = prepared(scriptFor(project), 'cat a');
        return [runs, seen.replace(project, 'HERE')];
      });
    expect(inCopies(() => 'printf shared > a')).toEqual([
      [1, 'shared'],
      [0, 'shared'],
    ]);
    expect(inCopies((directory) => `printf ${directory} > a`)).toEqual([
      [1, 'HERE'],
      [1, 'HERE'],
    ]);
  });

  it('is made without a cache directory', () => {
    rmSync(path.join(project, 'cache'), { force: true });
    writeFileSync(path.join(project, 'cache'), '');
    expect(prepared('echo a > a', 'cat a').seen).toBe('a\n');
  });

  it.each([
    ['fail', 'echo a > a; false'],
    ['reach another node', 'echo a > a; (: < /dev/tcp/n2/80) 2> /dev/null; true'],
    ['change a file elsewhere', 'echo a > a; echo b > /tmp/b'],
  ])('is left to the run if its commands %s', (_, script) => {
    expect(prepared(script, 'ls')).toMatchObject({ lines: undefined, seen: '' });
  });
});
