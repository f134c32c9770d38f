/** Lists, removes and syncs the files that a disk fault may hit. */
import { closeSync, fsyncSync, lstatSync, openSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** The regular files below `directory`, except those that a symbolic or hard link shares with the outside. */
export function ownFiles(directory: string): string[] {
  const files = isDirectory(directory) ? filesBelow(directory) : [];
  const names = new Map<bigint, bigint>();
  for (const { ino } of files) names.set(ino, (names.get(ino) ?? 0n) + 1n);
  return files.filter(({ ino, nlink }) => names.get(ino)! >= nlink).map(({ path }) => path);
}

/** Empties the directory, and follows no link. Returns the number of files that are not among `uncounted`. */
export function wipeDirectory(directory: string, uncounted: readonly string[] = []): number {
  if (!isDirectory(directory)) return 0;
  const files = filesBelow(directory).filter(({ path }) => !uncounted.includes(path));
  for (const name of readdirSync(directory)) rmSync(join(directory, name), { recursive: true });
  // Otherwise a power failure would bring the files back.
  syncPath(directory);
  return files.length;
}

export function syncPath(path: string): void {
  const fd = openSync(path, 'r');
  try {
    fsyncSync(fd);
  } finally {
    closeSync(fd);
  }
}

/** Undefined if a running node has just removed or renamed the file. */
export function unlessGone<T>(act: () => T): T | undefined {
  try {
    return act();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw error;
  }
}

function isDirectory(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
}

function filesBelow(directory: string): { path: string; ino: bigint; nlink: bigint }[] {
  return (unlessGone(() => readdirSync(directory)) ?? []).flatMap((name) => {
    const path = join(directory, name);
    const stats = lstatSync(path, { bigint: true, throwIfNoEntry: false });
    if (stats?.isDirectory()) return filesBelow(path);
    return stats?.isFile() ? [{ path, ino: stats.ino, nlink: stats.nlink }] : [];
  });
}
