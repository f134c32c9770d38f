/** What a stored run's own history, faults and logs say about its failure, without any replay or rerun. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import type { FaultRecord } from '../../core/faults/fault-record.ts';
import type { Failure } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import { scopeOf } from '../../rca/conclusion/scope.ts';
import type { ComparedLogs } from '../../rca/log-templates.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { FILES } from '../../store/run-directory.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import type { Explained } from '../../views/explained.ts';
import type { Context } from '../context.ts';
import { writeReport } from '../report.ts';
import { failureOf, type ShrinkRequest } from '../shrink.ts';
import { cutoffOf } from '../time-budget.ts';
import { causeOfAnomaly } from './anomaly-cause.ts';
import { storeCause } from './stored-cause.ts';

/**
 * `others` are the logs of reruns, which help to select the log lines of the timeline. `confirmed` are the
 * run's faults on which those reruns show the failure to depend. If the run is itself a rerun, `original` is
 * the scenario before shrinking.
 */
export function causeOfStored(
  stored: StoredRun,
  failure: Failure,
  others?: ComparedLogs,
  confirmed?: readonly FaultRecord[],
  original?: Scenario,
): Explained['cause'] {
  const [anomaly] = anomaliesLike(failure, stored.result!.results);
  return causeOfAnomaly(stored, anomaly!, others, confirmed, original);
}

/** Whether the failure was complete before the run's first fault. */
export function precedesFaults({ history, result }: StoredRun, failure: Failure): boolean {
  const { untilMs } = scopeOf({ history, anomaly: anomaliesLike(failure, result!.results)[0]! });
  return result!.faults.every(({ atMs }) => atMs > untilMs);
}

/**
 * The result when there was no time to shrink. `recorded` is the cause that the run's recording shows. An
 * earlier explanation stays, unless it was made without any recording.
 */
export async function explainUnshrunk(
  { stored, anomaly }: ShrinkRequest,
  context: Context,
  recorded?: Explained['cause'],
): Promise<Explained> {
  const cause = recorded ?? causeOfStored(stored, failureOf(stored, anomaly));
  const cutoff = cutoffOf(context);
  const knowsMore = recorded !== undefined && stored.cause?.steps === undefined;
  if (stored.cause === undefined || anomaly !== undefined || knowsMore)
    return { cause, cutoff, report: await storeCause(stored, cause, context) };
  // The earlier command has rendered the report with that explanation, and there is no time to do so again.
  const rendered = path.join(stored.dir, FILES.report);
  const report = existsSync(rendered)
    ? rendered
    : await writeReport({ ...stored, result: stored.result! }, context.catalog);
  const { conclusion, summary, laterSummary = summary } = stored.cause;
  if (conclusion === undefined) return { cause, cutoff, report };
  const earlier = { ...stored.cause, conclusion, summary: laterSummary };
  return { cause: earlier, cutoff, report, isEarlier: true };
}
