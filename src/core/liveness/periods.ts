/** The periods in which a system is obliged to serve. */
import type { FaultRecord } from '../faults/fault-record.ts';
import { NS_PER_MS } from '../time.ts';
import { type ClientRequest, invokedIn } from './requests.ts';

export interface ServicePeriod {
  readonly beginNs: number;
  /** The next injection or heal, or the end of the history. */
  readonly endNs: number;
  /** The requests invoked in the period. */
  readonly requests: readonly ClientRequest[];
}

/** A period without any active fault, or connection that is still backing off from one. */
export interface QuietPeriod extends ServicePeriod {
  readonly after: 'start' | 'heal' | 'last-heal' | 'backoff';
}

/** What messages call the event that begins a quiet period. */
export const PERIOD_BEGINNINGS: Readonly<Record<QuietPeriod['after'], string>> = {
  start: 'the start',
  heal: 'the heal',
  'last-heal': 'the last heal',
  backoff: 'the end of the fault and its network timeouts',
};

/**
 * When the simulated kernel makes the last retransmission that was pending at a heal, or 0. No program can
 * hasten it. A fault that was healed in steps has the field again, prefixed with the name of the heal.
 */
export function backoffEndMs(evidence: FaultRecord['evidence']): number {
  const times = Object.entries(evidence).filter(([name]) => /(^|\.)retransmitsAtMs$/.test(name));
  return Math.max(0, ...times.map(([, ms]) => (Number.isFinite(ms) ? (ms as number) : 0)));
}

/**
 * In order of time. The last period reaches the end of the history, unless a fault was never healed.
 * `countedMs` gives the part of a fault's heal that already belongs to the period after it.
 */
export function quietPeriods(
  requests: readonly ClientRequest[],
  faults: readonly FaultRecord[],
  historyEndNs: number,
  countedMs: (fault: FaultRecord) => number = () => 0,
): QuietPeriod[] {
  const periods: QuietPeriod[] = [];
  let beginNs = requests[0]?.invokedNs ?? 0;
  let after: QuietPeriod['after'] = 'start';
  for (const fault of faults.toSorted((a, b) => a.atMs - b.atMs)) {
    const { atMs, untilMs, evidence } = fault;
    const endNs = atMs * NS_PER_MS;
    if (endNs > beginNs)
      periods.push({ beginNs, endNs, after, requests: invokedIn(requests, beginNs, endNs) });
    if (untilMs === null) return periods;
    const overMs = Math.max(untilMs, backoffEndMs(evidence)) - countedMs(fault);
    if (after !== 'start' && overMs * NS_PER_MS <= beginNs) continue;
    beginNs = overMs * NS_PER_MS;
    after = overMs > untilMs ? 'backoff' : 'heal';
  }
  if (after === 'heal') after = 'last-heal';
  periods.push({ beginNs, endNs: historyEndNs, after, requests: invokedIn(requests, beginNs, Infinity) });
  return periods;
}

/** The period without the requests that the end of the run cut off, which have not failed. */
export function withoutAbandoned(period: QuietPeriod): QuietPeriod {
  return { ...period, requests: period.requests.filter(({ response }) => response !== 'abandoned') };
}
