/** Finds the times in which clients waited for a part of a system, and that part did not respond. */
import type { ServicePeriod } from './periods.ts';
import { type ClientRequest, invokedIn } from './requests.ts';

/** The whole system, one function such as `write`, one node, or one probed service. */
export interface SystemPart {
  readonly kind: 'system' | 'function' | 'node' | 'service';
  /** Empty for the whole system. */
  readonly name: string;
  /** When the part first served a request. A part that has never worked cannot be expected to recover. */
  readonly firstServedNs: number;
  has(request: ClientRequest): boolean;
  /** Whether the response to one of its requests shows that the part works. */
  responds(request: ClientRequest): boolean;
}

export interface Outage {
  readonly part: SystemPart;
  readonly period: ServicePeriod;
  /** The part had not responded yet in the period. Any other outage is a stall. */
  readonly isRecovery: boolean;
  /** A stall counts from its first failed request, because the clients may have been idle until then. */
  readonly sinceNs: number;
  /** The response that ended the outage; Infinity if no request of the period got one. */
  readonly recoveredNs: number;
  /** The requests to the part that were invoked during the outage. */
  readonly waiting: readonly ClientRequest[];
  /** Those that never got a response. A slow request is not among them: the user chose to wait that long. */
  readonly failed: readonly ClientRequest[];
}

/** The time until the part's first response in the period, however short, and then each of its stalls. */
export function findOutages(
  part: SystemPart,
  period: ServicePeriod,
): [recovery: Outage, ...stalls: Outage[]] {
  const own = period.requests.filter(part.has);
  const responseTimes = new Float64Array(own.filter(part.responds).map((each) => each.completedNs)).sort();
  const outage = (sinceNs: number, next: number): Outage => {
    const recoveredNs = responseTimes[next] ?? Infinity;
    const waiting = invokedIn(own, sinceNs, recoveredNs);
    const failed = waiting.filter((each) => !part.responds(each));
    return { part, period, isRecovery: next === 0, sinceNs, recoveredNs, waiting, failed };
  };
  const outages: [Outage, ...Outage[]] = [outage(period.beginNs, 0)];
  let next = 0;
  for (const request of own) {
    if (part.responds(request) || request.invokedNs < outages.at(-1)!.recoveredNs) continue;
    while (next < responseTimes.length && responseTimes[next]! <= request.invokedNs) next++;
    outages.push(outage(request.invokedNs, next));
  }
  return outages;
}

/** The outage from which the part did not recover in the period, if there is one. */
export function lastingOutage(part: SystemPart, period: ServicePeriod): Outage | undefined {
  return findOutages(part, period).find(({ recoveredNs }) => recoveredNs === Infinity);
}

/** Until when the outage is known to have lasted. The load may stop using a part before the period ends. */
export function outageEndNs({ part, period, sinceNs, recoveredNs, failed }: Outage): number {
  const isKnown = part.kind === 'system' || recoveredNs < Infinity;
  return Math.min(period.endNs, isKnown ? recoveredNs : (failed.at(-1)?.completedNs ?? sinceNs));
}

/** Whether the part responded again before the end of the period. */
export function hasEnded({ recoveredNs, period }: Outage): boolean {
  return recoveredNs <= period.endNs;
}

export function outageDurationNs(outage: Outage): number {
  return outageEndNs(outage) - outage.sinceNs;
}

/** What messages call the part. */
export function partName({ kind, name }: Pick<SystemPart, 'kind' | 'name'>): string {
  return kind === 'system' ? 'the system' : kind === 'function' ? name : `${kind} ${name}`;
}
