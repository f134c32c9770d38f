/**
 * A final anomaly often occurs long before the time limit. A run that ends soon after it is quicker to
 * replay, store, read and shrink. The recovery period stays, because it is the bound of the liveness checks.
 */
import type { Catalog } from '../../catalog.ts';
import { type History, NONE } from '../../core/history/history.ts';
import { endsBeforeTimeLimit } from '../../core/scenario.ts';
import { NS_PER_S } from '../../core/time.ts';
import { isHung } from '../../run/cluster-results.ts';
import { finalAnomaliesOf } from '../../run/final-anomalies.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { type RunOutcome, type RunRequest, run } from '../../run.ts';
import { anomaliesOf, type CheckerAnomaly } from '../../views/seed.ts';
import { areOpen } from '../search/open-options.ts';

/** With a time limit of fewer nemesis intervals, the schedule moves the first faults. */
const INTERVALS_MIN = 4;
/** The extra run pays off only if it has at most this share of the time limit, and saves this much of it. */
const TIME_LIMIT_RATIO_MAX = 0.5;
const SAVED_S_MIN = 4;

export function isTimeLimitOpen({ timeLimitS, quiet, rotates, schedule }: ScenarioInput): boolean {
  return areOpen(timeLimitS, quiet, rotates, schedule);
}

/** A run with a lower time limit and the same types of anomalies, if one attempt finds it. */
export async function shorterRun(
  failed: RunOutcome,
  options: Omit<RunRequest, 'scenario'> & { readonly catalog: Catalog; readonly signal: AbortSignal },
): Promise<RunOutcome | undefined> {
  const { scenario, history, evidence } = failed;
  if (options.signal.aborted || isHung(failed) || failed.isTooSlow || evidence.isAborted) return undefined;
  // A schedule must end within the time limit. Rounds have their own limits, and end at a failure.
  if (history.length === 0 || (scenario.schedule ?? scenario.rounds) !== undefined) return undefined;
  if (endsBeforeTimeLimit(scenario)) return undefined;
  const final = await finalAnomaliesOf(failed, options.catalog);
  const kinds = kindsOf(failed);
  // A kind that is not final has no such time, and keeps the run as it is.
  const firstProofsNs = kinds.map((kind) =>
    Math.min(...final.filter((each) => kindOf(each) === kind).map((each) => provenAtNs(each, history))),
  );
  const neededS = (Math.max(...firstProofsNs) - history.timeNsAt(0)) / NS_PER_S;
  const scheduleS = scenario.nemeses.length === 0 ? 0 : INTERVALS_MIN * scenario.nemesisIntervalS;
  const timeLimitS = Math.ceil(Math.max(1, neededS, scheduleS));
  const limitSMax = Math.min(TIME_LIMIT_RATIO_MAX * scenario.timeLimitS, scenario.timeLimitS - SAVED_S_MIN);
  if (timeLimitS > limitSMax) return undefined;
  const shorter = await run({ ...options, scenario: { ...scenario, timeLimitS } });
  const isSame = shorter.valid === false && kindsOf(shorter).join() === kinds.join();
  return isSame && !options.signal.aborted && shorter.durationMs < failed.durationMs ? shorter : undefined;
}

function kindOf({ checker, type }: CheckerAnomaly): string {
  return `${checker} ${type}`;
}

function kindsOf({ results }: RunOutcome): string[] {
  return [...new Set(anomaliesOf(results).map(kindOf))].sort();
}

/** When the last operation of the witness ended. Infinity if the anomaly has no time. */
function provenAtNs({ ops, atNs }: CheckerAnomaly, history: History): number {
  const known = ops.filter((op) => Number.isInteger(op) && op >= 0 && op < history.length);
  if (known.length === 0) return atNs ?? Infinity;
  return history.timeNsAt(known.reduce((last, op) => Math.max(last, op, history.pairOf(op)), NONE));
}
