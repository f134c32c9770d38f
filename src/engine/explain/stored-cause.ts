/** Stores what `explain` has found in a run's directory. */
import { writeContained } from '../../store/contained-file.ts';
import { removeExplainedRun, writeExplainedRun } from '../../store/explained-run.ts';
import { FILES } from '../../store/run-directory.ts';
import { storedText } from '../../store/stored-json.ts';
import { readRun } from '../../store/stored-run.ts';
import type { Cause, ExplainedRun } from '../../views/report.ts';
import type { Context } from '../context.ts';
import { writeReport } from '../report.ts';

/**
 * Writes `explanation.json`, and renders the run's report with it. `shown` is the run that the cause
 * describes; omit it if that is the run in `dir`. Returns the path of the report.
 */
export async function storeCause(
  dir: string,
  cause: Cause,
  { catalog }: Pick<Context, 'catalog'>,
  shown?: ExplainedRun,
): Promise<string> {
  if (shown === undefined) removeExplainedRun(dir);
  else writeExplainedRun(dir, shown);
  writeContained(dir, FILES.explanation, storedText('explanation', cause));
  const stored = readRun(dir);
  return writeReport({ ...stored, result: stored.result! }, catalog);
}
