/** Stalls: a system that has been responding stops doing so while no fault is active. */
import type { Anomaly } from '../../src/index.ts';
import {
  EARLY_RATIO,
  FAILING_NS_MAX,
  REQUESTS_MIN,
  seconds,
  spansBound,
  witnessOf,
} from '../lib/outage-evidence.ts';
import { firstInvokedFrom, type QuietPeriod, type Request } from '../lib/requests.ts';
import { counted, msOf } from '../lib/wording.ts';

/** A queue that reports `empty` has not stalled, though that does not prove that it has recovered. */
function hasResponse({ isServed, error }: Request): boolean {
  return isServed || error === 'empty';
}

/** The client waited in vain. An operation that the end of the run cut off is not evidence of anything. */
function isLost({ outcome, error }: Request): boolean {
  return outcome === 'info' && error !== 'run-ended';
}

/** The times of the responses within the period, ascending. */
function responseTimes({ requests, endNs }: QuietPeriod): Float64Array {
  const times = requests.filter(hasResponse).map(({ completedNs }) => completedNs);
  return Float64Array.from(times.filter((ns) => ns <= endNs)).sort();
}

/**
 * The requests invoked between the two times that never got a response. A slow request that completes within
 * the operation timeout is not among them: the user chose to wait that long.
 */
function failedBetween({ requests }: QuietPeriod, fromNs: number, toNs: number): Request[] {
  return requests
    .slice(firstInvokedFrom(requests, fromNs), firstInvokedFrom(requests, toNs))
    .filter((each) => !hasResponse(each));
}

/**
 * The first outage of the whole system in the period, or else the functions that hang until its end. A period
 * that is cut short has no known end.
 */
export function stallsIn(period: QuietPeriod, boundNs: number, isCutShort: boolean): Anomaly[] {
  const times = responseTimes(period);
  for (let i = 0; i < times.length; i++) {
    const lastNs = times[i]!;
    const nextNs = times[i + 1] ?? period.endNs;
    if (nextNs - lastNs < boundNs) continue;
    // Measured from the first failed request, because the clients may have been idle until then.
    const failed = failedBetween(period, lastNs, nextNs);
    if (failed.length < 2) continue;
    const sinceNs = failed[0]!.invokedNs;
    if (nextNs - sinceNs < boundNs || !spansBound(failed, sinceNs, boundNs)) continue;
    return [
      {
        type: 'unavailable',
        message:
          `no successful response for ${seconds(nextNs - sinceNs)} from ${seconds(sinceNs)} on, with no fault active ` +
          `(${counted(failed.length, 'operation')} invoked)`,
        ops: witnessOf(failed),
        detail: {
          sinceMs: msOf(sinceNs),
          untilMs: msOf(nextNs),
          boundMs: msOf(boundNs),
          asked: failed.length,
        },
      },
    ];
  }
  return isCutShort ? [] : hungFunctions(period, boundNs, times.at(-1) ?? period.beginNs);
}

/**
 * Only lost requests count here, and only a series that lasts until the end of the period: a single function
 * may legitimately be rejected for a long time, or block for a while.
 */
function hungFunctions({ requests, endNs }: QuietPeriod, boundNs: number, lastResponseNs: number): Anomaly[] {
  const lostByF = new Map<string, Request[]>();
  for (const each of requests) {
    if (hasResponse(each)) lostByF.set(each.f, []);
    else if (each.outcome === 'fail') lostByF.delete(each.f);
    else if (isLost(each)) lostByF.get(each.f)?.push(each);
  }
  return [...lostByF].flatMap(([f, lost]) => {
    if (lost.length < REQUESTS_MIN) return [];
    const sinceNs = lost[0]!.invokedNs;
    const untilNs = Math.min(endNs, lost.at(-1)!.completedNs);
    const lateNs = sinceNs + EARLY_RATIO * boundNs;
    if (untilNs - sinceNs < boundNs || lost.at(-1)!.invokedNs < lateNs || lastResponseNs < lateNs) return [];
    return {
      type: 'partly-unavailable',
      message:
        `${f} got no successful response for ${seconds(untilNs - sinceNs)} from ${seconds(sinceNs)} on, with no fault ` +
        'active, while other operations succeeded',
      ops: witnessOf(lost),
      detail: {
        sinceMs: msOf(sinceNs),
        untilMs: msOf(untilNs),
        boundMs: msOf(boundNs),
        f,
        asked: lost.length,
      },
    };
  });
}

/**
 * Describes a stall that lasts until the end of the history but is too short to violate the bound. The system
 * may be hung or merely slow, so such a run is neither valid nor invalid.
 */
export function stallAtEnd(period: QuietPeriod): string | undefined {
  const lastNs = responseTimes(period).at(-1);
  if (lastNs === undefined) return undefined;
  const failed = failedBetween(period, lastNs, Infinity);
  const lost = failed.filter(isLost);
  const keepsFailing =
    failed.length >= REQUESTS_MIN && failed.at(-1)!.invokedNs - failed[0]!.invokedNs >= FAILING_NS_MAX;
  const isHung = lost.length >= REQUESTS_MIN || (lost.length > 0 && isEveryClientStuck(period.requests));
  if (!keepsFailing && !isHung) return undefined;
  return (
    `no successful response after ${seconds(lastNs)} (${counted(failed.length, 'operation')} invoked), but the run ended ` +
    'too soon to prove an outage; use a longer --time-limit'
  );
}

/** With few clients, a hung system blocks all of them before many requests are lost. */
function isEveryClientStuck(requests: readonly Request[]): boolean {
  const lastByProcess = new Map(requests.map((each) => [each.process, each]));
  return [...lastByProcess.values()].every(isLost);
}
