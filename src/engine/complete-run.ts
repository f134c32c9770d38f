/** Stores a run that is useful only if it is complete, such as the replay of a known failure. */
import { latestRun, linkLatest, removeRun } from '../store/run-directory.ts';
import type { RecordedRun } from '../views/seed.ts';
import { type Context, quietContext } from './context.ts';
import { type RecordingRequest, recordedRun } from './recorded-run.ts';

/** If the signal cuts the run short, this returns null and leaves the stored runs as they were. */
export async function completeRun(
  request: RecordingRequest,
  signal: AbortSignal,
  context: Context,
): Promise<RecordedRun | null> {
  if (signal.aborted) return null;
  const latest = latestRun(request.runsDir);
  const { observer } = quietContext(signal, context.observer.note);
  const run = await recordedRun(request, { ...context, observer, signal });
  if (!signal.aborted || run.replayed?.same === true) return run;
  removeRun(run.dir);
  if (latest !== null) linkLatest(request.runsDir, latest);
  return null;
}
