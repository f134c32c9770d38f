/**
 * The kernel's only access to the real disk. Nothing that differs between two installations of the same
 * files (times, inode numbers, owners, directory order) is passed on.
 */
import { lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { isRunName, RUNS_DIR, SUITES_DIR } from '../core/runs-layout.ts';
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
  return readdirSync(directory, { withFileTypes: true })
    .filter((entry) => !(entry.isDirectory() && isForRuns(directory, entry.name)))
    .map(({ name }) => name)
    .filter((name) => !PROJECT_BYTECODE.test(`${directory}/${name}`))
    .sort();
}

/**
 * A soak creates the directory of the runs when it stores a failure. A program that lists the project, as
 * Python does for its imports, would then see another listing in the replay of that failure.
 */
function isForRuns(parent: string, name: string): boolean {
  const path = `${parent}/${name}`;
  const names = orElse([], () => readdirSync(path));
  if (names.length === 0) return name === RUNS_DIR;
  return names.some((each) => isRunName(each) || (each === SUITES_DIR && isForRuns(path, each)));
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
