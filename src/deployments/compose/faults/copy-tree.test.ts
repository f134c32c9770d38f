import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import { scratchDirectory } from '../../../../test/setup/scratch.ts';
import { copyTrees } from './copy-tree.ts';

const realCopyFileSync = fs.copyFileSync;

beforeEach(() => {
  vi.spyOn(fs, 'copyFileSync');
  syncBuiltinESMExports();
  return () => {
    fs.copyFileSync.mockRestore();
    syncBuiltinESMExports();
  };
});

function trees(files) {
  const [from, to] = [scratchDirectory('faultline-from-'), scratchDirectory('faultline-to-')];
  const write = (name, text) => {
    fs.mkdirSync(join(from, name, '..'), { recursive: true });
    fs.writeFileSync(join(from, name), text);
  };
  for (const [name, text] of Object.entries(files)) write(name, text);
  const copy = (plan = {}, bytesMax = undefined) =>
    copyTrees({ from, to, sources: ['/d'], missing: [], empty: [], ...plan }, bytesMax);
  return { from, to, write, copy, read: (name) => fs.readFileSync(join(to, name), 'utf8') };
}

/** Calls `act` after each of the next `count` files has been copied. */
function whileCopying(count, act) {
  for (let i = 1; i <= count; i++)
    vi.mocked(fs.copyFileSync).mockImplementationOnce((...args) => {
      realCopyFileSync(...args);
      act(i);
    });
}

it('keeps modes and links, creates what is missing, and leaves out what is to be empty', () => {
  const { from, to, copy, read } = trees({ 'd/run': 'x', 'd/logs/old': 'y', conf: 'z' });
  fs.chmodSync(join(from, 'd/run'), 0o750);
  fs.symlinkSync('/nowhere', join(from, 'd/link'));
  const plan = { sources: ['/d', '/conf'], missing: ['/d/new', '/other/new'], empty: ['/d/logs'] };
  expect(copy(plan)).toBeUndefined();
  expect(fs.readdirSync(to, { recursive: true }).sort()).toEqual([
    'conf',
    'd',
    'd/link',
    'd/logs',
    'd/new',
    'd/run',
    'other',
    'other/new',
  ]);
  expect([read('conf'), fs.statSync(join(to, 'd/run')).mode & 0o777]).toEqual(['z', 0o750]);
  expect(fs.readlinkSync(join(to, 'd/link'))).toBe('/nowhere');
});

it('copies the state of one moment while the files change', () => {
  const { from, to, write, copy, read } = trees({ 'd/a': '1', 'd/b': '1', 'd/c': '1' });
  whileCopying(1, () => {
    for (const name of ['a', 'b', 'e']) write(`d/${name}`, '22');
    fs.rmSync(join(from, 'd/c'));
  });
  expect(copy()).toBeUndefined();
  expect(fs.readdirSync(join(to, 'd')).map((name) => name + read(`d/${name}`))).toEqual([
    'a22',
    'b22',
    'e22',
  ]);
});

it('gives up on files that never stop changing, or are too large', () => {
  const { write, copy } = trees({ 'd/wal': '' });
  whileCopying(20, (i) => write('d/wal', 'x'.repeat(i)));
  expect(copy()).toEqual({ kind: 'changing', path: '/d/wal' });
  expect(copy({}, 10)).toEqual({ kind: 'too-large', path: '/d' });
});
