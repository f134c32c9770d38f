/** Evidence that a real system needs long to warm up, which then may also explain an outage after a heal. */
import { spansBound } from './outage-evidence.ts';
import type { QuietPeriod } from './requests.ts';

/** How long clients waited for the first response, before any fault, if that exceeds the bound; or else 0. */
export function slowStartNs(periods: readonly QuietPeriod[], boundNs: number): number {
  const { after, beginNs, endNs, requests } = periods[0]!;
  const firstNs = requests.reduce(
    (ns, each) => (each.isServed ? Math.min(ns, each.completedNs) : ns),
    Infinity,
  );
  const isOverdue = firstNs - beginNs > boundNs && spansBound(requests, beginNs, boundNs);
  return after === 'the start' && firstNs <= endNs && isOverdue ? firstNs - beginNs : 0;
}
