/**
 * libfaketime is a preloaded library that intercepts a process's calls for the time. It reads the offset from
 * a control file on each call.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { FaultlineError } from '../../../core/errors.ts';
import { ifPossible, OWN_SHARED_MEMORY } from './wrappers.ts';

/** The thread-safe build. */
const LIBRARY = 'faketime/libfaketimeMT.so.1';
const DIRECTORIES = ['/usr/lib', '/usr/lib64', '/usr/local/lib'];

/**
 * Debian has a directory per architecture under /usr/lib; Fedora, Alpine and Arch do not. Throws a
 * `FaultlineError` if the library is not found.
 */
export function findFaketime(node: string): string {
  if (process.platform !== 'linux')
    throw new FaultlineError('no-faketime', 'clock faults need nodes that run on Linux; use --on docker');
  const architectures = readdirSync('/usr/lib').filter((name) => name.includes('-linux-'));
  const directories = [...DIRECTORIES, ...architectures.map((name) => join('/usr/lib', name))];
  const found = directories.map((directory) => join(directory, LIBRARY)).find((path) => existsSync(path));
  if (found !== undefined) return found;
  const message = `install libfaketime on the machine of ${node}: clock faults need it`;
  throw new FaultlineError('no-faketime', message);
}

/**
 * Wraps a program so that only its wall clock follows the control file. The `inside` wrappers run after the
 * mount, whose privileges they may drop, and before the preload, which must not affect them.
 */
export async function faketimeWrapper(
  library: string,
  controlFile: string,
  inside: readonly string[],
): Promise<readonly string[]> {
  // It creates shared memory for the program's children, and leaks it if the program is killed.
  const ownMemory = await ifPossible(OWN_SHARED_MEMORY);
  return [...ownMemory, ...inside, 'env', ...faketimeVariables(library, controlFile)];
}

/** As `NAME=VALUE`. */
export function faketimeVariables(library: string, controlFile: string): string[] {
  const variables = {
    LD_PRELOAD: library,
    FAKETIME_TIMESTAMP_FILE: controlFile,
    // Its cache has a resolution of one second, which is too coarse for a strobe.
    FAKETIME_NO_CACHE: '1',
    FAKETIME_DONT_FAKE_MONOTONIC: '1',
    NO_FAKE_STAT: '1',
  };
  return Object.entries(variables).map(([name, value]) => `${name}=${value}`);
}
