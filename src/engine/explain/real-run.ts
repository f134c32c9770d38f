/**
 * Explains a run on a real deployment: shrinks its schedule by reruns, and compares a failing rerun's logs
 * with those of the passing ones.
 */

import type { Failure } from '../../core/reproduction.ts';
import { isProcessLane } from '../../rca/lamport-diagram.ts';
import type { ComparedLogs } from '../../rca/log-templates.ts';
import { timelineOf } from '../../rca/timeline.ts';
import { anomaliesLike } from '../../run/trial.ts';
import { readRun, type StoredRun } from '../../store/stored-run.ts';
import { firstViolationOf } from '../../text/explain/first-violation.ts';
import { plural } from '../../text/format.ts';
import { rateLines, scheduleSummary } from '../../text/shrink-schedule.ts';
import type { Cause, DiagramRow } from '../../views/report.ts';
import type { Context } from '../context.ts';
import { storeCause } from '../explain.ts';
import { type RealShrinking, shrinkRealRun } from '../shrink/real-run.ts';
import type { ShrinkRequest } from '../shrink.ts';

export interface ExplainedRealRun {
  readonly shrinking: RealShrinking;
  /** The message of the anomaly that the timeline shows. */
  readonly message: string;
  readonly cause: Cause;
  readonly report: string;
}

export async function explainRealRun(
  request: ShrinkRequest,
  runsDir: string,
  context: Context,
): Promise<ExplainedRealRun> {
  const shrinking = await shrinkRealRun(request, runsDir, context);
  const { run, logs, failure } = shrinking;
  const shown = run === null ? request.stored : readRun(run.dir);
  const { message, rows } = timelineOfRun(shown, failure, logs);
  const lanes = [...new Set(rows.flatMap((row) => row.lanes))];
  const source = run === null ? 'the original run' : 'a failing rerun';
  const selection =
    logs.passing.length === 0
      ? 'its rare log lines near the witness'
      : `log lines that none of ${plural(logs.passing.length, 'passing rerun')} has`;
  const cause = {
    summary: scheduleSummary(shrinking),
    firstViolation: firstViolationOf(shown.result!.results),
    findings: [...rateLines(shrinking), `The timeline shows ${source}, with ${selection}.`],
    curve: [],
    story: {
      lanes: [...lanes.filter(isProcessLane), ...lanes.filter((lane) => !isProcessLane(lane)).sort()],
      leftOut: 0,
      rows,
    },
    reproduce: shrinking.reproduce,
  };
  return { shrinking, message, cause, report: await storeCause(request.stored.dir, cause, context) };
}

export function timelineOfRun(
  { history, logs, result }: StoredRun,
  failure: Failure,
  others: ComparedLogs = { failing: [], passing: [] },
): { readonly message: string; readonly rows: DiagramRow[] } {
  const anomaly = anomaliesLike(failure, result!.results)[0]!;
  return {
    message: anomaly.message,
    rows: timelineOf({ history, logs, faults: result!.faults }, anomaly, others),
  };
}
