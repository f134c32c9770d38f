/**
 * The kernel's only access to the real disk. Nothing that differs between two installations of the same
 * files (times, inode numbers, owners, directory order) is passed on.
 */
import { lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import type { LowerEntry, LowerLayer } from '../sim/kernel/fs/file-tree.ts';

export const REAL_DISK: LowerLayer = {
  entry: (path) => orElse(undefined, () => entryOf(path)),
  names: (directory) => orElse([], () => readdirSync(directory).sort()),
  content: (file) => orElse(undefined, () => readFileSync(file)),
  realPath: (path) => orElse(path, () => realpathSync(path)),
};

/** Sockets, pipes, devices and whatever cannot be examined do not exist. */
function entryOf(path: string): LowerEntry | undefined {
  const stats = lstatSync(path, { throwIfNoEntry: false });
  if (stats?.isDirectory()) return { type: 'directory' };
  if (stats?.isSymbolicLink()) return { type: 'symlink', target: readlinkSync(path) };
  if (stats?.isFile()) return { type: 'file', size: stats.size, isExecutable: (stats.mode & 0o100) !== 0 };
  return undefined;
}

function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
