/** Evidence that a real system needs long to warm up, which then may also explain an outage after a heal. */
import { spansBound } from './outage-evidence.ts';
import { firstResponseNs, type QuietPeriod } from './requests.ts';

/** How long clients waited for the first response, before any fault, if that exceeds the bound; or else 0. */
export function slowStartNs(periods: readonly QuietPeriod[], boundNs: number): number {
  const { after, beginNs, endNs, requests } = periods[0]!;
  const firstNs = firstResponseNs(requests);
  const isOverdue = firstNs - beginNs > boundNs && spansBound(requests, beginNs, boundNs);
  return after === 'the start' && firstNs <= endNs && isOverdue ? firstNs - beginNs : 0;
}
