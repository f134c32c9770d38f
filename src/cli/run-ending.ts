/** The last lines of every command that has stored a run. */
import { realpathSync } from 'node:fs';
import { LATEST } from '../store/run-directory.ts';
import { findRun } from '../store/run-list.ts';
import { nextStepLines } from '../text/run.ts';
import type { RecordedRun } from '../views/seed.ts';

/** The next command says `latest` only if that name leads to this run. */
export function endingLines(run: RecordedRun): string[] {
  return nextStepLines(run, run.result.valid === false && isLatest(run.dir) ? LATEST : undefined);
}

function isLatest(dir: string): boolean {
  try {
    return realpathSync(findRun(LATEST)) === realpathSync(dir);
  } catch {
    // With --runs, the default directory may not exist. The run's path is right in any case.
    return false;
  }
}
