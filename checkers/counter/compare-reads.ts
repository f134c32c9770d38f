/**
 * Compares the reads of a linearizable counter with each other. The difference of two reads is the sum of the
 * adds that ran between them, and of some subset of the concurrent and the indeterminate adds. Unlike the
 * bounds of a single read, this condition stays tight as indeterminate adds accumulate.
 */
import { hasSubsetSum } from '../lib/subset-sum.ts';
import type { Add, Interval, Read, Timeline } from './timeline.ts';

/** The first attempt includes this many of the indeterminate adds that began before the earlier read. */
const RECENT_ADDS = 4;

/** Compares each read with its predecessor, and the two nearest reads around each acknowledged add. */
export function* impossibleIntervals(timeline: Timeline): Generator<Interval> {
  if (!timeline.isExact) return;
  const earlierReads = new Map<Read, Set<Read>>(
    timeline.reads.map((read) => [read, new Set([timeline.readBefore(read.index)])]),
  );
  for (const { index, end } of timeline.acknowledged) {
    const later = timeline.readAfter(end);
    if (later !== undefined) earlierReads.get(later)!.add(timeline.readBefore(index));
  }
  for (const [later, candidates] of earlierReads) {
    const intervals = [...candidates].map((earlier) => timeline.interval(earlier, later));
    const impossible = intervals.find((interval) => !mayBePossible(timeline, interval));
    if (impossible !== undefined) yield impossible;
  }
}

/** False only if it is proven that no subset of the uncertain adds sums to the remainder. */
export function mayBePossible(
  timeline: Timeline,
  { earlier, later, concurrent, remainder }: Interval,
): boolean {
  if (remainder === 0) return true;
  const count = timeline.indeterminateCount(later.end);
  const fitsFrom = (first: number): boolean => {
    const adds: readonly Add[] = concurrent.concat(timeline.indeterminate.slice(first, count));
    return (
      hasSubsetSum(
        adds.map(({ change }) => change),
        remainder,
      ) !== false
    );
  };
  // Few adds take effect late, so the short list of recent ones nearly always suffices.
  const firstRecent = Math.max(0, timeline.indeterminateCount(earlier.index) - RECENT_ADDS);
  return fitsFrom(firstRecent) || (firstRecent > 0 && fitsFrom(0));
}
