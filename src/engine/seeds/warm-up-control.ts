/**
 * A server may pass its readiness check long before it serves, and its first request may start the warm-up.
 * One history cannot tell that from a deadlock that the load has caused. A control run can: under a light
 * load, a warm-up occurs too and then ends for good, whereas a deadlock is absent or lasts.
 */

import { isDeliberate } from '../../core/errors.ts';
import type { History } from '../../core/history/history.ts';
import { REQUESTS_MIN } from '../../core/liveness/excuses.ts';
import { Liveness } from '../../core/liveness/liveness.ts';
import { type ClientRequest, clientRequests } from '../../core/liveness/requests.ts';
import { type Scenario, withWholeRecovery } from '../../core/scenario.ts';
import { TEST_COMMANDS } from '../../core/test-command.ts';
import { NS_PER_MS, NS_PER_S } from '../../core/time.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import { reasoned } from '../../core/verdict/reason.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import { warning, withWarnings } from '../../core/warnings/warning.ts';
import { withoutNemeses } from '../../rca/variants.ts';
import { withExcuses } from '../../run/excuses/excuses.ts';
import type { RunOutcome } from '../../run.ts';
import { anomaliesOf, excusedField, type SeedResult } from '../../views/seed.ts';
import { PROMPT_MS, WARM_UP_S_MAX } from '../search/warm-up.ts';

/** The requests to a working system hardly overlap at this rate. */
const CONTROL_RATE = 5;
/** A warm-up begins this soon after the first request, and is over once the system has served this long. */
const SETTLED_S = 3;
/** The control outlasts the longest warm-up, to show that the system keeps serving. */
const CONTROL_S = WARM_UP_S_MAX + 15;
const PROMPT_NS = PROMPT_MS * NS_PER_MS;

type FailedRun = Pick<RunOutcome, 'scenario' | 'history' | 'faults' | 'results' | 'evidence'>;

/** The length of the server's warm-up, if that explains every anomaly of the run. */
export async function explainingWarmUpMs(
  { scenario, history, faults, results, evidence }: FailedRun,
  runControl: (control: Scenario) => Promise<FailedRun>,
): Promise<number | undefined> {
  const anomalies = anomaliesOf(results);
  if (!evidence.isExternal || scenario.workload === TEST_COMMANDS) return undefined;
  if (anomalies.length === 0 || !anomalies.every(isUnserved)) return undefined;
  const [start] = new Liveness(history, faults).periods;
  if (start?.after !== 'start') return undefined;
  const witnesses = new Set(anomalies.flatMap(({ ops }) => ops));
  const affected = start.requests.filter((each) => hasFailed(each) || witnesses.has(each.index));
  const precedesFaults = affected.filter(({ index }) => witnesses.has(index)).length === witnesses.size;
  if (!precedesFaults || openingFailures(start.requests).count === 0) return undefined;

  // The short control spares most true failures the cost of the long one.
  const brief = await runControl(controlScenario(scenario, SETTLED_S));
  if (openingFailures(clientRequests(brief.history)).count === 0) return undefined;
  const control = await runControl(controlScenario(scenario, CONTROL_S));
  const isWhole = !control.evidence.interrupted && control.evidence.incomplete === undefined;
  if (!isWhole || !anomaliesOf(control.results).every(isUnserved)) return undefined;
  const warmUpNs = observedWarmUpNs(control.history);
  if (warmUpNs === undefined) return undefined;
  // A request that waited for longer than the whole warm-up was held up by something else.
  const limitNs = warmUpNs + SETTLED_S * NS_PER_S;
  const isExplained = ({ invokedNs, completedNs }: ClientRequest): boolean =>
    invokedNs - start.beginNs <= limitNs && completedNs - invokedNs <= limitNs;
  return affected.every(isExplained) ? warmUpNs / NS_PER_MS : undefined;
}

/** Such a seed has tested nothing, so it does not count if another seed is valid. */
export function excusedByWarmUp(seed: SeedResult, failed: FailedRun, warmUpMs: number): SeedResult {
  const results = withExcuses(failed.results, { ...failed, warmUpMs });
  const warmUp = warning('warm-up', { warmUpMs });
  return {
    ...withWarnings(seed, [warmUp]),
    ...reasoned([{ code: 'untested', message: warmUp.message }]),
    anomalies: anomaliesOf(results),
    ...excusedField(results),
    ...(seed.coverage && { coverage: { ...seed.coverage, warmUpMs } }),
  };
}

function controlScenario(scenario: Scenario, timeLimitS: number): Scenario {
  const whole = withoutNemeses(withWholeRecovery(scenario));
  const { pace: _pace, recoveryRate: _rate, opLimit: _limit, ...plain } = whole;
  return { ...plain, rate: Math.min(scenario.rate, CONTROL_RATE), timeLimitS };
}

/** The anomaly says only that some requests got errors or no response. */
function isUnserved(anomaly: Anomaly): boolean {
  const { symptom } = anomalyTraits(anomaly);
  return anomaly.ops.length > 0 && (symptom === 'outage' || symptom === 'error');
}

function hasFailed({ response }: ClientRequest): boolean {
  return !isDeliberate(response) && response !== 'abandoned';
}

/** The series of failed or slow requests with which a load begins. */
function openingFailures(requests: readonly ClientRequest[]): {
  count: number;
  fromNs: number;
  untilNs: number;
} {
  const series = { count: 0, fromNs: Infinity, untilNs: requests[0]?.invokedNs ?? 0 };
  for (const request of requests) {
    const { invokedNs, completedNs } = request;
    if (invokedNs > series.untilNs + SETTLED_S * NS_PER_S) break;
    if (!hasFailed(request) && completedNs - invokedNs < PROMPT_NS) continue;
    series.count++;
    series.fromNs = Math.min(series.fromNs, invokedNs);
    series.untilNs = Math.max(series.untilNs, completedNs);
  }
  return series;
}

/** Counts from the first request. Stray errors are no warm-up, and neither is an outage that returns. */
function observedWarmUpNs(history: History): number | undefined {
  const requests = clientRequests(history);
  const { count, fromNs, untilNs } = openingFailures(requests);
  if (count < REQUESTS_MIN || untilNs - fromNs < PROMPT_NS) return undefined;
  const later = requests.filter(({ invokedNs }) => invokedNs > untilNs);
  const warmUpNs = untilNs - requests[0]!.invokedNs;
  const hasEnded = warmUpNs <= WARM_UP_S_MAX * NS_PER_S && later.length >= REQUESTS_MIN;
  return hasEnded && !later.some(hasFailed) ? warmUpNs : undefined;
}
