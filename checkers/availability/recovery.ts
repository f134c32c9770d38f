/**
 * Recovery: after a heal the system must respond again within the bound, to every function that worked
 * before. A system whose reads succeed while its writes hang has not recovered.
 */
import type { Anomaly, FaultRecord } from '../../src/index.ts';
import {
  EARLY_RATIO,
  type Finding,
  invalid,
  OBSERVED_RATIO,
  REQUESTS_MIN,
  seconds,
  spansBound,
  unknown,
  witnessOf,
} from '../lib/outage-evidence.ts';
import {
  firstInvokedFrom,
  firstResponseNs,
  NS_PER_MS,
  type QuietPeriod,
  type Request,
} from '../lib/requests.ts';
import { counted, msOf } from '../lib/wording.ts';

/** A nightly soak checks about a million functions and recovery periods in a year. */
const CHANCE_MAX = 1e-6;

/** For each function, when it was first served. */
export type FirstServed = ReadonlyMap<string, number>;

export function firstServed(requests: readonly Request[]): FirstServed {
  const first = new Map<string, number>();
  for (const { f, isServed, completedNs } of requests)
    if (isServed && completedNs < (first.get(f) ?? Infinity)) first.set(f, completedNs);
  return first;
}

export function checkRecovery(period: QuietPeriod, boundNs: number, served: FirstServed): Finding {
  const { beginNs, endNs, after, requests } = period;
  if (requests.length === 0) return unknown(`no operation was invoked after ${after} at ${seconds(beginNs)}`);
  const deadlineNs = beginNs + boundNs;
  const isCutShort = endNs - beginNs < OBSERVED_RATIO * boundNs;
  const firstNs = firstResponseNs(requests);
  if (firstNs <= deadlineNs) {
    const anomalies = isCutShort ? [] : unrecoveredFunctions(period, boundNs, served);
    if (anomalies.length > 0) return invalid(anomalies);
    const summary = `first response ${seconds(Math.max(0, firstNs - beginNs))} after ${after}`;
    return { valid: true, summary, anomalies };
  }
  if (isCutShort)
    return unknown(`the history ends ${seconds(endNs - beginNs)} after ${after}, before a response was due`);
  const window = `in the ${seconds(boundNs)} after ${after}`;
  if (requests[0]!.invokedNs > deadlineNs) return unknown(`no operation was invoked ${window}`);
  if (!spansBound(requests, beginNs, boundNs))
    return unknown(`too few operations were invoked ${window} to prove an outage`);
  const unserved = requests.filter((each) => each.invokedNs <= deadlineNs);
  const observedNs = Math.min(boundNs, endNs - beginNs);
  return invalid([
    {
      type: 'unavailable',
      message:
        `no successful response within ${seconds(observedNs)} of ${after} at ${seconds(beginNs)} ` +
        `(${counted(unserved.length, 'operation')} invoked)`,
      ops: witnessOf(unserved),
      detail: { healMs: msOf(beginNs), boundMs: msOf(observedNs), asked: unserved.length },
    },
  ]);
}

/** Functions that were served before the period, but not within the bound after its start. */
function unrecoveredFunctions(period: QuietPeriod, boundNs: number, served: FirstServed): Anomaly[] {
  const { beginNs, endNs, after, requests } = period;
  const observedNs = Math.min(boundNs, endNs - beginNs);
  return [...served].flatMap(([f, firstNs]) => {
    const isInTime = (each: Request) =>
      each.f === f && each.isServed && each.completedNs <= beginNs + boundNs;
    if (firstNs >= beginNs || requests.some(isInTime)) return [];
    const early = requests.filter(
      (each) => each.f === f && each.invokedNs <= beginNs + EARLY_RATIO * boundNs,
    );
    if (early.length < REQUESTS_MIN || mayBeChance(f, period, boundNs)) return [];
    return {
      type: 'partly-unavailable',
      message:
        `${f} got no successful response within ${seconds(observedNs)} of ${after} at ${seconds(beginNs)}, ` +
        'although it worked before and other operations succeed again',
      ops: witnessOf(early),
      detail: { healMs: msOf(beginNs), boundMs: msOf(observedNs), f, asked: early.length },
    };
  });
}

/**
 * Followers refuse every request, so at a low rate all those of one function may happen to go to followers.
 * The other functions show how likely a refusal is.
 */
function mayBeChance(f: string, { beginNs, requests }: QuietPeriod, boundNs: number): boolean {
  const due = requests.filter((each) => each.invokedNs <= beginNs + boundNs);
  const isRefused = ({ outcome, isServed }: Request) => outcome === 'fail' && !isServed;
  const [own, others] = [due.filter((each) => each.f === f), due.filter((each) => each.f !== f)];
  if (own.filter((each) => !isRefused(each)).length >= REQUESTS_MIN) return false;
  const refusedRatio = others.filter(isRefused).length / others.length;
  const refusals = own.filter(isRefused);
  return refusals.length > 0 && refusals.reduce((chance) => chance * refusedRatio, 1) > CHANCE_MAX;
}

/** For each fault, the time from its heal to the first success of an operation invoked after it. */
export function recoveryTimes(requests: readonly Request[], faults: readonly FaultRecord[]) {
  // Suffix minimum: the earliest success among the requests from this index on.
  const firstOkNs = new Float64Array(requests.length + 1).fill(Infinity);
  for (let i = requests.length - 1; i >= 0; i--) {
    const { outcome, completedNs } = requests[i]!;
    firstOkNs[i] = Math.min(firstOkNs[i + 1]!, outcome === 'ok' ? completedNs : Infinity);
  }
  const recovered = faults.map(({ nemesis, f, untilMs }) => {
    if (untilMs === null) return { nemesis, f, untilMs, recoveryMs: null };
    const okNs = firstOkNs[firstInvokedFrom(requests, untilMs * NS_PER_MS)]!;
    return { nemesis, f, untilMs, recoveryMs: okNs === Infinity ? null : msOf(okNs - untilMs * NS_PER_MS) };
  });
  const times = recovered.flatMap(({ recoveryMs }) => recoveryMs ?? []);
  return { recoveryMsMax: times.length > 0 ? Math.max(...times) : null, recovered };
}
