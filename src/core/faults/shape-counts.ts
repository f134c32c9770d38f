/** What shaped links did to their traffic: the evidence of a packet fault on every deployment. */
import type { Effect } from '../cluster.ts';

/** Messages, or packets if the kernel shapes the traffic. */
export interface ShapeCounts {
  readonly delayed: number;
  readonly lost: number;
  readonly doubled: number;
}

export const NOTHING_SHAPED: ShapeCounts = Object.freeze({ delayed: 0, lost: 0, doubled: 0 });

export function sumOfCounts(all: readonly ShapeCounts[]): ShapeCounts {
  return all.reduce(
    (sum, each) => ({
      delayed: sum.delayed + each.delayed,
      lost: sum.lost + each.lost,
      doubled: sum.doubled + each.doubled,
    }),
    NOTHING_SHAPED,
  );
}

export function shapeEffect(counts: ShapeCounts): Effect {
  const { delayed, lost, doubled } = counts;
  return { count: delayed + lost + doubled, evidence: { delayed, lost, doubled } };
}
