/**
 * Liveness: whenever no fault is active, a correct system responds in bounded time. It must recover after a
 * heal (`recovery.ts`), and it must keep responding until the next fault or the end of the run (`stalls.ts`).
 */
import type { CheckContext, Checker, CheckerPlugin, CheckResult, History } from '../../src/index.ts';
import { configurable } from '../../src/index.ts';
import { onlyOptions, positiveOption } from '../lib/options.ts';
import { DEFAULT_BOUND_MS, type Finding, invalid, seconds, unknown } from '../lib/outage-evidence.ts';
import { NS_PER_MS, type QuietPeriod, quietPeriods, type Request, requestsOf } from '../lib/requests.ts';
import { slowStartNs } from '../lib/slow-start.ts';
import { unhealed } from '../lib/wording.ts';
import { checkRecovery, firstServed, recoveryTimes } from './recovery.ts';
import { stallAtEnd, stallsIn } from './stalls.ts';

const NAME = 'availability';

/** Options of `availability`. */
export interface AvailabilityOptions {
  /** The longest time without a response that is allowed while no fault is active. */
  readonly boundMs?: number;
  /** The `f` that creates the system under test. Until it has succeeded, no response is required. */
  readonly createdBy?: string;
  /** @deprecated Use `createdBy`. */
  readonly madeBy?: string;
}

export function availability(options: AvailabilityOptions = {}): Checker {
  const limits = {
    boundMs: options.boundMs ?? DEFAULT_BOUND_MS,
    createdBy: options.createdBy ?? options.madeBy,
  };
  return {
    name: NAME,
    curableByWaiting: ['unavailable', 'partly-unavailable'],
    ...configurable(availability, options),
    check: (history, context) => check(history, context, limits),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'liveness: the system responds in bounded time whenever no fault is active',
  anomalies: {
    unavailable: 'No operation got a response within the bound, although no fault was active.',
    'partly-unavailable':
      'A function that worked before got no response within the bound, although no fault was active.',
  },
  measuresDurations: () => true,
  create(options) {
    onlyOptions(NAME, options, ['boundMs']);
    return availability({
      boundMs: positiveOption({ checker: NAME, name: 'boundMs', options, fallback: DEFAULT_BOUND_MS }),
    });
  },
};
export default plugin;

interface Limits {
  readonly boundMs: number;
  readonly createdBy: string | undefined;
}

function check(history: History, context: CheckContext, limits: Limits): CheckResult {
  const requests = requestsOf(history);
  const stats = { boundMs: limits.boundMs, ...recoveryTimes(requests, context.faults) };
  const { isSlowStart, ...finding } = analyze(history, requests, context, limits);
  return { checker: NAME, ...finding, stats: { ...stats, ...(isSlowStart && { isSlowStart }) } };
}

interface Analysis extends Finding {
  /** A response was overdue, but the machine or the system's warm-up may be the cause. */
  readonly isSlowStart?: true;
}

function analyze(
  history: History,
  requests: readonly Request[],
  { faults, isCutShort = false, mayBeOverloaded = false }: CheckContext,
  { boundMs, createdBy }: Limits,
): Analysis {
  if (requests.length === 0) return unknown('the history has no client operations');
  const active = faults.find((fault) => fault.untilMs === null);
  if (active) {
    const name = active.f === active.nemesis ? active.f : `${active.nemesis} ${active.f}`;
    return unknown(`${name} at ${seconds(active.atMs * NS_PER_MS)} ${unhealed(isCutShort)}`);
  }
  const boundNs = boundMs * NS_PER_MS;
  const served = firstServed(requests);
  const createdNs = createdBy === undefined ? -Infinity : (served.get(createdBy) ?? Infinity);
  const mustRecover = ({ after, beginNs }: QuietPeriod) =>
    createdNs <= (after === 'the start' ? Number.MAX_VALUE : beginNs);

  const periods = quietPeriods(history, requests, faults);
  const last = periods.at(-1)!;
  const warmUpNs = mayBeOverloaded && faults.length > 0 ? slowStartNs(periods, boundNs) : 0;
  const recoveryIn = (period: QuietPeriod): Analysis => {
    const finding = checkRecovery(period, boundNs, served);
    if (finding.valid !== false) return finding;
    if (mayBeOverloaded && !hasNemesisOps(history)) return { ...unknown(finding.summary), isSlowStart: true };
    // A system that started slowly gets that time on top of the bound before its silence is an anomaly.
    if (!isSilent(finding) || isSilent(checkRecovery(period, boundNs + warmUpNs, served))) return finding;
    const summary = `${finding.summary}, but the first response of the run took ${seconds(warmUpNs)}`;
    return { ...unknown(summary), isSlowStart: true };
  };
  const recovery = recoveryIn(last);
  if (recovery.valid === false)
    return mustRecover(last)
      ? recovery
      : unknown(`no ${createdBy} succeeded in time, so no response was due`);
  // An imported history may contain faults that no nemesis of ours accounts for, and so no known quiet
  // period.
  if (faults.length === 0 && hasNemesisOps(history)) return recovery;
  let slowStart = recovery.isSlowStart && recovery;
  for (const period of periods) {
    if (period.endNs - period.beginNs < boundNs || !mustRecover(period)) continue;
    const earlier = period !== last && period.after !== 'the start' ? recoveryIn(period) : undefined;
    if (earlier?.valid === false) return earlier;
    if (earlier?.isSlowStart) slowStart ??= earlier;
    const anomalies = stallsIn(period, boundNs, isCutShort && period === last);
    if (anomalies.length > 0) return invalid(anomalies);
  }
  if (slowStart !== undefined) return slowStart;
  const stall = recovery.valid === true ? stallAtEnd(last) : undefined;
  return stall === undefined ? recovery : unknown(stall);
}

function isSilent({ anomalies }: Finding): boolean {
  return anomalies.some(({ type }) => type === 'unavailable');
}

function hasNemesisOps(history: History): boolean {
  for (let i = 0; i < history.length; i++) if (!history.isClient(i)) return true;
  return false;
}
