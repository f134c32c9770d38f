/**
 * A run on a real system cannot be repeated. What can be said is what happened around the anomaly, and how
 * other stored runs of the same kind ended.
 */
import type { Failure } from '../../core/reproduction.ts';
import { timelineOf } from '../../rca/timeline.ts';
import { anomaliesLike } from '../../run/trial.ts';
import type { StoredRun } from '../../store/stored-run.ts';
import type { DiagramRow } from '../../views/report.ts';
import { failureOf } from '../shrink.ts';
import { similarRunLines } from './similar-runs.ts';

export interface RealRunEvidence {
  readonly failure: Failure;
  /** The message of the anomaly. */
  readonly message: string;
  readonly around: readonly DiagramRow[];
  readonly similar: readonly string[];
}

export function evidenceOfRealRun(stored: StoredRun, runsDir: string): RealRunEvidence {
  const { scenario, history, logs } = stored;
  const failure = failureOf(stored);
  const { results, faults } = stored.result!;
  const anomaly = anomaliesLike(failure, results)[0]!;
  const around = timelineOf({ history, logs, faults }, anomaly);
  return { failure, message: anomaly.message, around, similar: similarRunLines(runsDir, scenario, failure) };
}
