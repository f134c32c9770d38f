/**
 * The directories of the image store. Whatever is written appears by a rename from `staging`, so that a
 * reader sees all of it or nothing. No name in the store comes from an archive, except validated digests.
 */
import * as fs from 'node:fs';
import path from 'node:path';
import { cacheDirectory } from '../../cache-directory.ts';
import { BadInputError, FaultlineError } from '../../core/errors.ts';

/**
 * `layers` has a directory per diff id, `indexes` a file per image id, `sources` a file per archive or engine
 * reference, and `leases` a file per process.
 */
export type Area = 'layers' | 'indexes' | 'sources' | 'leases' | 'staging';

export const DIGEST = /^sha256:[0-9a-f]{64}$/;
const DIGEST_PREFIX = 'sha256:';
const ELSEWHERE = 'set XDG_CACHE_HOME to another directory';

export function pathIn(area: Area, name = ''): string {
  return path.join(cacheDirectory('images'), area, name);
}

export function pathOfDigest(area: 'layers' | 'indexes', digest: string): string {
  return pathIn(area, digest.slice(DIGEST_PREFIX.length));
}

export function namesIn(area: Area): string[] {
  return fs.existsSync(pathIn(area)) ? fs.readdirSync(pathIn(area)) : [];
}

export function digestsIn(area: 'layers' | 'indexes'): string[] {
  return namesIn(area)
    .map((name) => DIGEST_PREFIX + name)
    .filter((digest) => DIGEST.test(digest));
}

/** The 12 digits by which Docker shows an id. */
export function shortDigest(digest: string): string {
  return digest.slice(DIGEST_PREFIX.length, DIGEST_PREFIX.length + 12);
}

/** Creates the area if it is missing, and returns its path. */
export function madeArea(area: Area): string {
  fs.mkdirSync(pathIn(area), { recursive: true, mode: 0o700 });
  return pathIn(area);
}

/** `file` has the owner's execute bit, so only a mount option can deny its execution. */
export function checkExecutable(file: string): void {
  try {
    fs.accessSync(file, fs.constants.X_OK);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'EACCES') throw error;
    const problem = `the image cache ${cacheDirectory('images')} is on a file system that is mounted noexec`;
    throw new BadInputError('bad-cache', `${problem}, so its programs cannot run: ${ELSEWHERE}`, error);
  }
}

/** Explains a failed write to the store, and returns any other error as it is. */
export function explainedStoreError(error: unknown): unknown {
  const { code = '', path: file = '', syscall } = error as NodeJS.ErrnoException;
  const root = cacheDirectory('images');
  if (code === 'ENOSPC' || code === 'EDQUOT') {
    const advice = `free some space, run "faultline cache --clear", or ${ELSEWHERE}`;
    return new FaultlineError('disk-full', `the disk of the image cache ${root} is full: ${advice}`, error);
  }
  const isInStore = syscall === 'mkdir' || (syscall !== undefined && file.startsWith(root));
  if (!isInStore) return error;
  // On a read-only file system, Node's recursive `mkdir` reports ENOENT.
  const problem = `cannot write the image cache ${root}${code === 'ENOENT' ? '' : ` (${code})`}`;
  return new BadInputError('bad-cache', `${problem}: ${ELSEWHERE}`, error);
}
