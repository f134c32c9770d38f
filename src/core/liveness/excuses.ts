/** What excuses an outage under `--recovery`. An outage without an excuse is an anomaly. */
import type { CheckResult } from '../verdict/verdict.ts';
import { type Outage, outageEndNs } from './outages.ts';
import { type ClientRequest, invokedIn, isLost, isServed, showsProgress } from './requests.ts';

/** How long an outage may last by default while no fault is active. */
export const DEFAULT_BOUND_MS = 10_000;
/** A part of the system must have got this many requests before its silence counts. */
export const REQUESTS_MIN = 3;
/** The part of the bound that the history must cover: a run stops its load at about the end of the bound. */
const OBSERVED_RATIO = 0.8;
/** The part of the bound in which the requests must start. */
const EARLY_RATIO = 0.5;
/** Failures count as separate if this part of the bound lies between them. */
const SEPARATE_RATIO = 0.1;
/** A run that ends with this long a series of failures has not shown that the system is live. */
export const FAILING_NS_MAX = 3e9;
/** A nightly soak checks about a million functions and recovery periods in a year. */
const CHANCE_MAX = 1e-6;

export type Excuse =
  | 'within-bound'
  /** The next fault or the end of the run came before a response was due. */
  | 'not-due'
  | 'too-few-requests'
  /** The requests were turned away, as a correct system may do. */
  | 'turned-away'
  /** A rate limit kept the clients from finding out whether the system had recovered. */
  | 'rate-limited'
  /** A real system was as slow before any fault, so the machine or a warm-up may be the cause. */
  | 'slow-start';

/** A recovery gets `warmUpNs` on top of the bound; see `Liveness.warmUpNs`. */
export function outageExcuse(outage: Outage, boundNs: number, warmUpNs = 0): Excuse | undefined {
  const { part, isRecovery, sinceNs, waiting, failed } = outage;
  const early = timeExcuse(outage, boundNs);
  if (early !== undefined) return early;
  const evidence = isRecovery ? waiting : failed;
  const requestsMin = part.kind !== 'system' ? REQUESTS_MIN : isRecovery ? 1 : 2;
  if (meetsRateLimit(outage)) {
    if (!failsBetweenPauses(outage, boundNs)) return 'rate-limited';
  } else if (evidence.length < requestsMin || !spansBound(evidence, sinceNs, boundNs))
    return 'too-few-requests';
  return isRecovery && warmUpNs > 0 && outageExcuse(outage, boundNs + warmUpNs) ? 'slow-start' : undefined;
}

/** For a function of any workload, which may be rare, be rejected for a long time, or block for a while. */
export function functionExcuse(outage: Outage, boundNs: number): Excuse | undefined {
  const { period, isRecovery, sinceNs, failed } = outage;
  const middleNs = sinceNs + EARLY_RATIO * boundNs;
  const early = timeExcuse(outage, boundNs);
  if (early !== undefined) return early;
  if (meetsRateLimit(outage) && !failsBetweenPauses(outage, boundNs)) return 'rate-limited';
  if (isRecovery) {
    if (earlyRequests(outage, boundNs).length < REQUESTS_MIN) return 'too-few-requests';
    return mayBeChance(outage, boundNs) ? 'turned-away' : undefined;
  }
  if (!failed.every(isLost)) return 'turned-away';
  const othersRespond = period.requests.some(
    (each) => showsProgress(each) && each.completedNs >= middleNs && each.completedNs <= period.endNs,
  );
  const isProven = failed.length >= REQUESTS_MIN && failed.at(-1)!.invokedNs >= middleNs && othersRespond;
  return isProven ? undefined : 'too-few-requests';
}

/** The requests that left the system enough time to respond within the bound. */
export function earlyRequests({ waiting, sinceNs }: Outage, boundNs: number): ClientRequest[] {
  return waiting.filter(({ invokedNs }) => invokedNs <= sinceNs + EARLY_RATIO * boundNs);
}

function timeExcuse(outage: Outage, boundNs: number): Excuse | undefined {
  const { period, isRecovery, sinceNs, recoveredNs } = outage;
  if (!isRecovery) return outageEndNs(outage) - sinceNs < boundNs ? 'within-bound' : undefined;
  if (recoveredNs <= sinceNs + boundNs) return 'within-bound';
  return period.endNs - sinceNs < OBSERVED_RATIO * boundNs ? 'not-due' : undefined;
}

function meetsRateLimit({ period, sinceNs, recoveredNs }: Outage): boolean {
  return invokedIn(period.requests, sinceNs, recoveredNs).some(({ precedesRateLimit }) => precedesRateLimit);
}

/**
 * Three requests fail just after a heal, and the fourth gets a 429 that pauses the clients for a minute. The
 * system may have recovered at any time in that minute. Clients see a system only between such pauses, so an
 * outage needs failures at several separate times, the last of them at the end of the bound or later.
 */
function failsBetweenPauses({ sinceNs, failed }: Outage, boundNs: number): boolean {
  const timesNs = failed
    .filter(({ response }) => response !== 'abandoned')
    .flatMap(({ invokedNs, completedNs }) => [invokedNs, completedNs])
    .sort((a, b) => a - b);
  let [count, lastNs] = [0, -Infinity];
  for (const timeNs of timesNs)
    if (timeNs >= lastNs + SEPARATE_RATIO * boundNs) [count, lastNs] = [count + 1, timeNs];
  const isLate = timesNs.at(-1)! >= sinceNs + OBSERVED_RATIO * boundNs;
  return failed.length >= REQUESTS_MIN && count >= REQUESTS_MIN && isLate;
}

/**
 * Whether clients waited for the system both early and late within the bound. A single lost request is no
 * outage, and a request that was abandoned early says nothing about the rest of the bound.
 */
function spansBound(requests: readonly ClientRequest[], beginNs: number, boundNs: number): boolean {
  const at = (ratio: number): number => beginNs + ratio * boundNs;
  const waitsLate = requests.some(
    (each) => each.invokedNs <= at(1) && each.completedNs >= at(OBSERVED_RATIO),
  );
  return waitsLate && requests[0]!.invokedNs <= at(EARLY_RATIO);
}

/**
 * Followers refuse every request, so at a low rate all those of one function may happen to go to followers.
 * The other functions show how likely a refusal is.
 */
function mayBeChance({ part, period, sinceNs }: Outage, boundNs: number): boolean {
  const due = period.requests.filter((each) => each.invokedNs <= sinceNs + boundNs);
  const isRefused = (request: ClientRequest): boolean => request.outcome === 'fail' && !isServed(request);
  const [own, others] = [due.filter(part.has), due.filter((each) => !part.has(each))];
  if (own.filter((each) => !isRefused(each)).length >= REQUESTS_MIN) return false;
  const refusedRatio = others.filter(isRefused).length / others.length;
  const refusals = own.filter(isRefused);
  return refusals.length > 0 && refusals.reduce((chance) => chance * refusedRatio, 1) > CHANCE_MAX;
}

/** Whether an outage at the end of a run leaves the verdict open, even if it has an excuse. */
export function keepsFailing({ failed }: Outage): boolean {
  return failed.length >= REQUESTS_MIN && failed.at(-1)!.invokedNs - failed[0]!.invokedNs >= FAILING_NS_MAX;
}

/** With few clients, a hung system blocks all of them before many requests are lost. */
export function seemsHung({ failed, period }: Outage): boolean {
  const lostCount = failed.filter(isLost).length;
  if (lostCount === 0 || lostCount >= REQUESTS_MIN) return lostCount > 0;
  return [...new Map(period.requests.map((each) => [each.process, each])).values()].every(isLost);
}

/** `stats.isSlowStart` is a released JSON field. */
export function withSlowStart(result: CheckResult): CheckResult {
  return { ...result, excuse: 'slow-start', stats: { ...result.stats, isSlowStart: true } };
}

/** The results that older releases stored have only the statistic. */
export function hasSlowStart({ excuse, stats }: CheckResult): boolean {
  return excuse === 'slow-start' || stats?.isSlowStart === true;
}
