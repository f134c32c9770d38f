/** The client operations of a history and its fault-free periods, as the liveness checks need them. */
import { type FaultRecord, type History, isRejection, NEMESIS_PROCESS, NONE, TYPE } from '../../src/index.ts';

export const NS_PER_MS = 1e6;

export interface Request {
  /** Index of the invocation in the history. */
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly error: string | undefined;
  /** It succeeded, or was rejected because of the system's state. */
  readonly isServed: boolean;
  readonly invokedNs: number;
  /** Infinity if it never completed. */
  readonly completedNs: number;
}

/** In order of invocation. */
export function requestsOf(history: History): Request[] {
  const { type, process, pair, timeNs } = history.columns();
  const requests: Request[] = [];
  for (let i = 0; i < history.length; i++) {
    if (type[i] !== TYPE.invoke || process[i] === NEMESIS_PROCESS) continue;
    const completion = pair[i]!;
    const outcome = history.outcomeOf(i);
    const error = completion === NONE ? undefined : history.errorAt(completion);
    requests.push({
      index: i,
      process: process[i]!,
      f: history.fAt(i),
      outcome,
      error,
      isServed: outcome === 'ok' || (error !== undefined && isRejection(error)),
      invokedNs: timeNs[i]!,
      completedNs: completion === NONE ? Number.POSITIVE_INFINITY : timeNs[completion]!,
    });
  }
  return requests;
}

/** Index of the first request invoked at or after `timeNs`. */
export function firstInvokedFrom(requests: readonly Request[], timeNs: number): number {
  let low = 0;
  let high = requests.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (requests[middle]!.invokedNs < timeNs) low = middle + 1;
    else high = middle;
  }
  return low;
}

const BACKOFF = 'the end of the TCP backoff';

/** A period without any active fault, or connection that is still backing off from one. */
export interface QuietPeriod {
  readonly beginNs: number;
  /** The start of the next fault, or the end of the history. */
  readonly endNs: number;
  /** What precedes it, for messages. */
  readonly after: 'the start' | 'the heal' | 'the last heal' | typeof BACKOFF;
  /** The requests invoked in it. */
  readonly requests: readonly Request[];
}

/**
 * When the simulated kernel makes the last retransmission that was pending at a heal, or 0. No program can
 * hasten it. A fault that was healed in steps has the field again, prefixed with the name of the heal.
 */
function retransmitsAtMs(evidence: FaultRecord['evidence']): number {
  const times = Object.entries(evidence).filter(([name]) => /(^|\.)retransmitsAtMs$/.test(name));
  return Math.max(0, ...times.map(([, ms]) => (Number.isFinite(ms) ? (ms as number) : 0)));
}

/** In order of time. The last one reaches the end of the history, unless a fault was never healed. */
export function quietPeriods(
  history: History,
  requests: readonly Request[],
  faults: readonly FaultRecord[],
): QuietPeriod[] {
  const periods: QuietPeriod[] = [];
  let beginNs = requests[0]!.invokedNs;
  let isAfterBackoff = false;
  const sorted = faults.toSorted((a, b) => a.atMs - b.atMs);
  for (const [i, { atMs, untilMs, evidence }] of sorted.entries()) {
    const endNs = atMs * NS_PER_MS;
    if (endNs > beginNs) {
      const own = requests.slice(firstInvokedFrom(requests, beginNs), firstInvokedFrom(requests, endNs));
      periods.push({
        beginNs,
        endNs,
        after: i === 0 ? 'the start' : isAfterBackoff ? BACKOFF : 'the heal',
        requests: own,
      });
    }
    if (untilMs === null) return periods;
    const overMs = Math.max(untilMs, retransmitsAtMs(evidence));
    if (i > 0 && overMs * NS_PER_MS <= beginNs) continue;
    beginNs = overMs * NS_PER_MS;
    isAfterBackoff = overMs > untilMs;
  }
  const endNs = history.timeNsAt(history.length - 1);
  const after = faults.length === 0 ? 'the start' : isAfterBackoff ? BACKOFF : 'the last heal';
  return [
    ...periods,
    { beginNs, endNs, after, requests: requests.slice(firstInvokedFrom(requests, beginNs)) },
  ];
}

/** When the first of the requests was served; Infinity if none was. */
export function firstResponseNs(requests: readonly Request[]): number {
  return requests.reduce((ns, each) => (each.isServed ? Math.min(ns, each.completedNs) : ns), Infinity);
}
