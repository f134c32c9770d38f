import { expect, it } from 'vitest';
import { Directory, Symlink } from './directory.ts';
import { RenamedFiles } from './renamed-files.ts';

it('follows a file through its own renames and those of its directory, until a power failure', () => {
  const [directory, file, renamed] = [new Directory(), new Symlink('x'), new RenamedFiles()];
  directory.entries.set('log', file);
  renamed.add(file, '/wal.tmp/new', '/wal.tmp/log');
  renamed.add(directory, '/wal.tmp', '/wal');
  expect(renamed.presentPath(file, '/wal.tmp/new')).toBe('/wal/log');
  expect(renamed.presentPath(file, '/hard-link')).toBe('/hard-link');
  renamed.forget([file]);
  expect(renamed.presentPath(file, '/wal.tmp/new')).toBe('/wal.tmp/new');
});
