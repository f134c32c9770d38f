/** Creates the directories for runs, reports and other output. */
import { mkdirSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { FaultlineError } from '../core/errors.ts';
import { guarded, isMissing } from './file-errors.ts';

/**
 * Creates a directory that the user has named, with its parents. If the working directory has been deleted,
 * Node's recursive `mkdirSync` retries a relative path forever, and the process then handles no signal.
 */
export function createDirectory(dir: string): void {
  if (!path.isAbsolute(dir) && isWorkingDirectoryDeleted())
    throw new FaultlineError('file-trouble', `cannot create ${dir}: the working directory has been deleted`);
  guarded({ verb: 'create', path: dir }, () => mkdirSync(dir, { recursive: true }));
}

function isWorkingDirectoryDeleted(): boolean {
  try {
    // `process.cwd()` would return a cached path.
    realpathSync.native('.');
    return false;
  } catch (thrown) {
    return isMissing(thrown);
  }
}
