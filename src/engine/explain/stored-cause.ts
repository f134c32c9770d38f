/** Stores what `explain` has found in a run's directory. */
import { writeContained } from '../../store/contained-file.ts';
import { removeExplainedRun, writeExplainedRun } from '../../store/explained-run.ts';
import { FILES } from '../../store/run-directory.ts';
import { storedText } from '../../store/stored-json.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import type { Cause, ExplainedRun } from '../../views/report.ts';
import type { Context } from '../context.ts';
import { writeReport } from '../report.ts';

/**
 * Writes `explanation.json`, and renders the run's report with it. `explained` is the run that the cause
 * describes; omit it if that is the stored run. Returns the path of the report.
 */
export async function storeCause(
  stored: StoredRun,
  cause: Cause,
  { catalog }: Pick<Context, 'catalog'>,
  explained?: ExplainedRun,
): Promise<string> {
  const { dir } = stored;
  if (explained === undefined) removeExplainedRun(dir);
  else writeExplainedRun(dir, explained);
  writeContained(dir, FILES.explanation, storedText('explanation', cause));
  return writeReport({ ...stored, result: stored.result!, cause, ...(explained && { explained }) }, catalog);
}
