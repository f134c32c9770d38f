/** The initial content of a node's data directory. */
import { posix } from 'node:path';
import { BadInputError } from '../core/errors.ts';
import { Directory } from '../sim/directory.ts';
import { Inode } from '../sim/inode.ts';
import { dataDirectory } from '../sim/kernel/fs/file-tree.ts';
import type { Machine } from '../sim/process.ts';

/**
 * Durably writes a server's `files` into a new or wiped data directory, and returns true. Otherwise does
 * nothing. If `cwd` is inside the data directory, it is created too.
 */
export function seedDataDirectory(
  machine: Machine,
  files: Readonly<Record<string, string>> = {},
  cwd = '/',
): boolean {
  const storage = machine.storage!;
  if (storage.isInitialized) return false;
  for (const [path, text] of Object.entries(files)) {
    const names = posix.join('.', path).split('/');
    let directory = storage.root;
    for (const [i, name] of names.entries()) {
      const isLast = i === names.length - 1;
      const entry = directory.entries.get(name) ?? (isLast ? new Inode() : new Directory());
      if (['', '.', '..'].includes(name) || isLast !== entry instanceof Inode)
        throw new BadInputError(
          'bad-option',
          `"${path}" in the files of node ${machine.id} is not a file in its data directory`,
        );
      storage.link({ directory, name }, entry);
      if (entry instanceof Inode) entry.write(0, Buffer.from(text));
      else directory = entry as Directory;
    }
  }
  let directory = storage.root;
  const names = posix.relative(dataDirectory(machine.id), cwd).split('/');
  for (const name of names[0] === '' || names[0] === '..' ? [] : names) {
    const entry = directory.entries.get(name) ?? new Directory();
    if (!(entry instanceof Directory))
      throw new BadInputError('bad-option', `the workingDirectory of node ${machine.id} is one of its files`);
    storage.link({ directory, name }, entry);
    directory = entry;
  }
  storage.keepAll();
  storage.isInitialized = true;
  return true;
}
