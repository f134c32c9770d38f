/**
 * The kernel's only access to the real disk. Nothing that differs between two installations of the same
 * files (times, inode numbers, owners, directory order) is passed on.
 */
import { lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import type { LowerEntry, LowerLayer } from '../sim/kernel/fs/file-tree.ts';

/** Python compiles a project's modules when they really run, and that must not change a simulated run. */
const PROJECT_BYTECODE = /^(?!.*\/lib(64)?\/py).*\/__pycache__$/;

export const REAL_DISK: LowerLayer = {
  entry: (path) => orElse(undefined, () => entryOf(path)),
  names: (directory) => orElse([], () => namesIn(directory)),
  content: (file) => orElse(undefined, () => readFileSync(file)),
  realPath: (path) => orElse(path, () => realpathSync(path)),
};

function namesIn(directory: string): string[] {
  return readdirSync(directory)
    .filter((name) => !PROJECT_BYTECODE.test(`${directory}/${name}`))
    .sort();
}

/** Sockets, pipes, devices and whatever cannot be examined do not exist. */
function entryOf(path: string): LowerEntry | undefined {
  if (PROJECT_BYTECODE.test(path)) return undefined;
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
