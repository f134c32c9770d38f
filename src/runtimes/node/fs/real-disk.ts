/**
 * The only access to the real disk, and it only reads. Nothing that differs between two installations of the
 * same files (times, inode numbers, owners, directory order) is passed on.
 */
import { lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { fail } from './errors.ts';

export type RealEntry =
  | { readonly type: 'directory' }
  | { readonly type: 'file'; readonly size: number; readonly isExecutable: boolean }
  | { readonly type: 'symlink'; readonly target: string };

/** Sockets, pipes, devices and whatever cannot be examined do not exist. */
export function realEntry(path: string): RealEntry | undefined {
  return orElse(undefined, (): RealEntry | undefined => {
    const stats = lstatSync(path, { throwIfNoEntry: false });
    if (stats?.isDirectory()) return { type: 'directory' };
    if (stats?.isSymbolicLink()) return { type: 'symlink', target: readlinkSync(path) };
    if (stats?.isFile()) return { type: 'file', size: stats.size, isExecutable: (stats.mode & 0o100) !== 0 };
    return undefined;
  });
}

export function realNames(directory: string): string[] {
  return orElse([], () => readdirSync(directory).sort());
}

export function realContent(file: string): Uint8Array {
  return orElse(undefined, () => readFileSync(file)) ?? fail('EACCES');
}

export function realPath(path: string): string {
  return orElse(path, () => realpathSync(path));
}

function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
