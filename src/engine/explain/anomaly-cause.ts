/** The cause of one anomaly, from what the directory of its run holds. */

import type { FaultRecord } from '../../core/faults/fault-record.ts';
import {
  isSimulated,
  nodesOfScenario,
  originalRunText,
  type Scenario,
  shrunkNodeCountOf,
} from '../../core/scenario.ts';
import { leadingAnomaly } from '../../core/verdict/leading-anomaly.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import { stepDownOf } from '../../rca/conclusion/leadership.ts';
import { conclusionOfStory } from '../../rca/conclusion/story-conclusion.ts';
import { isProcessLane } from '../../rca/lamport-diagram.ts';
import type { ComparedLogs } from '../../rca/log-templates.ts';
import { timelineOf } from '../../rca/timeline.ts';
import { readWitnessCalls, type StoredRun } from '../../store/stored-run.ts';
import { firstViolationOf } from '../../text/explain/first-violation.ts';
import type { Explained } from '../../views/explained.ts';

type CheckedRun = Pick<StoredRun, 'dir' | 'history' | 'logs' | 'result'>;

/** For a rerun, `original` is the scenario before shrinking. */
export function causeOfAnomaly(
  { dir, history, logs, result }: CheckedRun,
  anomaly: Anomaly,
  others: ComparedLogs = { failing: [], passing: [] },
  confirmed: readonly FaultRecord[] = [],
  original?: Scenario,
): Explained['cause'] {
  const { scenario, faults, outages, results, evidence } = result!;
  const calls = readWitnessCalls(dir, anomaly.message);
  // A confirmed fault says more than calls that show no cause.
  const diagnosed = calls?.diagnosis?.stage === 'unknown' && confirmed.length > 0 ? undefined : calls;
  const sources =
    calls === undefined ? 'history, faults and logs' : 'history, faults, logs and recorded calls';
  const [nodes, leaderships] = [nodesOfScenario(scenario), evidence?.leaderships];
  const run = { history, logs, faults, outages, leaderships, results, anomaly, confirmed, nodes };
  const shrunkNodeCount = shrunkNodeCountOf(scenario, original);
  const input = { ...run, shrunkNodeCount, isSimulated: isSimulated(scenario) };
  const rows = timelineOf({ ...input, lostTerm: stepDownOf(input)?.term }, anomaly, others);
  const lanes = [...new Set(rows.flatMap((row) => row.lanes))];
  return {
    conclusion: diagnosed?.conclusion ?? conclusionOfStory(input),
    ...(diagnosed?.diagnosis && { diagnosis: diagnosed.diagnosis }),
    ...(calls && { steps: calls.steps }),
    summary: `The conclusion comes from the ${sources} of ${originalRunText(scenario)}, without experiments.`,
    firstViolation: firstViolationOf(results),
    anomaly: anomaly.message,
    ...(anomaly.advice && { advice: anomaly.advice }),
    ...(anomaly.extent && { extent: anomaly.extent }),
    findings: [],
    curve: [],
    story: {
      lanes: [...lanes.filter(isProcessLane), ...lanes.filter((lane) => !isProcessLane(lane)).sort()],
      leftOut: 0,
      rows,
    },
  };
}

/** The cause of the leading anomaly, if the run has recorded the calls around it. */
export function preliminaryCause(run: CheckedRun): Explained['cause'] | undefined {
  const anomaly = leadingAnomaly(run.result!.results)?.anomaly;
  if (anomaly === undefined || readWitnessCalls(run.dir, anomaly.message) === undefined) return undefined;
  return { ...causeOfAnomaly(run, anomaly), isPreliminary: true };
}
