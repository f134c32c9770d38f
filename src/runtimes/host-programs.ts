/** Finds the programs that are installed on this machine. */
import { accessSync, constants, statSync } from 'node:fs';
import path from 'node:path';

/** Servers are often installed here, outside a user's PATH. */
export const SYSTEM_DIRECTORIES: readonly string[] = ['/usr/local/sbin', '/usr/sbin', '/sbin'];

/** Every look-up goes through this object, so that a test can decide which programs a machine has. */
export const hostPrograms = {
  /** Returns the first of the candidate paths that is an executable file. */
  firstExecutable(candidates: readonly string[]): string | undefined {
    return candidates.find(isExecutable);
  },
};

/** Finds a program as a shell would: a name in PATH, and a path from the working directory. */
export function findInPath(program: string, PATH: string = process.env.PATH ?? ''): string | undefined {
  const directories = program.includes('/') ? ['.'] : PATH.split(path.delimiter);
  return hostPrograms.firstExecutable(directories.map((directory) => path.resolve(directory, program)));
}

export function missingPrograms(programs: readonly string[]): string[] {
  return programs.filter((program) => findInPath(program) === undefined);
}

export function isFile(file: string): boolean {
  try {
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}
