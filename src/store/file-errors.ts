/**
 * Converts file system errors into errors that a user can act on: a stable code, the path, a remedy, and what
 * data is safe. The store wraps its file system calls in `guarded`.
 */
import { FaultlineError, messageOf } from '../core/errors.ts';

interface Diagnosis {
  readonly code: string;
  /** The cause and the remedy. */
  readonly advice: string;
}

const DISK_FULL: Diagnosis = {
  code: 'disk-full',
  advice: 'the disk is full, or a quota is used up; free some space',
};
const NO_PERMISSION: Diagnosis = {
  code: 'no-permission',
  advice: 'permission denied; fix the permissions or choose another directory',
};
const TOO_MANY_FILES: Diagnosis = {
  code: 'too-many-files',
  advice: 'too many files are open; raise the limit (ulimit -n) or run fewer tests at once',
};

const NOT_A_DIRECTORY: Diagnosis = {
  code: 'not-a-folder',
  advice: 'there is a file where a directory should be; choose another directory',
};

const DIAGNOSES: Readonly<Record<string, Diagnosis>> = {
  ENOSPC: DISK_FULL,
  EDQUOT: DISK_FULL,
  EROFS: { code: 'read-only', advice: 'the file system is read-only; choose a writable directory' },
  EACCES: NO_PERMISSION,
  EPERM: NO_PERMISSION,
  EEXIST: NOT_A_DIRECTORY,
  ENOTDIR: NOT_A_DIRECTORY,
  EMFILE: TOO_MANY_FILES,
  ENFILE: TOO_MANY_FILES,
};

export interface Attempt {
  /** The action, as in "cannot write": `write`, `read`, `create`. */
  readonly verb: string;
  readonly path: string;
  /** The data that survives, as a clause: "12 operations are stored in …". */
  readonly safe?: string;
}

/** Converts a system error into a `FaultlineError`; returns any other error unchanged. */
export function fileError(thrown: unknown, attempt: Attempt): unknown {
  const errno = errnoOf(thrown);
  if (errno === undefined) return thrown;
  const { code, advice } = DIAGNOSES[errno] ?? { code: 'file-trouble', advice: messageOf(thrown) };
  const safe = attempt.safe === undefined ? '' : `; ${attempt.safe}`;
  return new FaultlineError(code, `cannot ${attempt.verb} ${attempt.path}: ${advice}${safe}`, thrown);
}

/** Runs the action, converting system errors into `FaultlineError`. */
export function guarded<T>(attempt: Attempt, action: () => T): T {
  try {
    return action();
  } catch (thrown) {
    throw fileError(thrown, attempt);
  }
}

/** Whether the error means that the file or directory does not exist. */
export function isMissing(thrown: unknown): boolean {
  return errnoOf(thrown) === 'ENOENT' || errnoOf(thrown) === 'ENOTDIR';
}

export function isDirectoryError(thrown: unknown): boolean {
  return errnoOf(thrown) === 'EISDIR';
}

/** The errno name (`ENOSPC`), or undefined if this is not a system error. */
export function errnoOf(thrown: unknown): string | undefined {
  const code = thrown instanceof Error && 'code' in thrown ? thrown.code : undefined;
  return typeof code === 'string' && /^E[A-Z0-9]+$/.test(code) ? code : undefined;
}
