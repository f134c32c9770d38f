import {
  chmodSync,
  existsSync,
  readdirSync,
  readFileSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { FILES_MAX } from './cache-file.ts';
import { CodeCache } from './code-cache.ts';

const newFile = () => path.join(scratchDirectory('faultline-code-'), 'code/a.v8');

/** Does what one process does. */
function run(file, text = '1 + 1') {
  const cache = new CodeCache(file);
  const script = cache.compile('file:///a.js', text);
  const value = script.runInThisContext();
  cache.save();
  return { value, isCached: script.cachedDataRejected === false };
}

afterEach(() => void vi.restoreAllMocks());

it('reuses the code of an unchanged script, and then leaves the private file alone', () => {
  const file = newFile();
  expect(run(file)).toEqual({ value: 2, isCached: false });
  const { ino, mode } = statSync(file);
  expect(run(file)).toEqual({ value: 2, isCached: true });
  expect(statSync(file).ino).toBe(ino);
  expect([mode & 0o777, statSync(path.dirname(file)).mode & 0o777]).toEqual([0o600, 0o700]);
});

it('replaces the code of a script that has changed, even if its length has not', () => {
  const file = newFile();
  run(file);
  expect(run(file, '1 + 2')).toEqual({ value: 3, isCached: false });
  expect(run(file, '1 + 2')).toEqual({ value: 3, isCached: true });
});

it.each([
  ['is empty', (file) => truncateSync(file)],
  ['is cut short', (file) => truncateSync(file, 100)],
  [
    'has a flipped bit',
    (file) =>
      writeFileSync(
        file,
        readFileSync(file).map((byte, i) => byte ^ (i === 200)),
      ),
  ],
  ['others may write', (file) => chmodSync(file, 0o606)],
  ['is in a directory that the group may write', (file) => chmodSync(path.dirname(file), 0o770)],
  ['belongs to another user', () => vi.spyOn(process, 'geteuid').mockReturnValue(12345)],
])('ignores a file that %s', (_, change) => {
  const file = newFile();
  run(file);
  change(file);
  expect(run(file)).toEqual({ value: 2, isCached: false });
});

it("writes no file into another user's directory", () => {
  const file = newFile();
  vi.spyOn(process, 'geteuid').mockReturnValue(12345);
  run(file);
  expect(existsSync(file)).toBe(false);
});

it('works where its directory cannot be created', () => {
  const file = newFile();
  writeFileSync(path.dirname(file), '');
  run(file);
  expect(run(file)).toEqual({ value: 2, isCached: false });
});

it('limits the number of its files, and removes no other file', () => {
  const directory = path.dirname(newFile());
  run(path.join(directory, 'a.v8'));
  writeFileSync(path.join(directory, 'notes'), '');
  for (let i = 0; i < 2 * FILES_MAX; i++) run(path.join(directory, `${i}.v8`));
  expect(readdirSync(directory)).toHaveLength(FILES_MAX + 1);
  expect(readdirSync(directory)).toContain('notes');
});
