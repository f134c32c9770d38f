/** Candidates that have only the operations and faults that touched the anomaly; see `Leads`. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { Leads, Reproduction } from '../core/reproduction.ts';
import { isFault, missingEnds, unpairedHeals } from './planned-faults.ts';
import { withoutPeriod } from './shorten-pauses.ts';

/** An idle period keeps this length, so that nodes can restart and reconnect. */
const IDLE_NS = 2e9;
/** A slice is worth a replay if it has at most this share of the operations or of the faults. */
const REMAINING_MAX = 0.75;

/** The narrowest slice comes first. Times stay as they are. */
export function slicedRuns(
  run: Reproduction,
  leads: Leads | undefined,
  pairs: readonly FaultPair[],
): Reproduction[] {
  const counts = ({ plan: { ops } }: Reproduction): number[] => [
    ops.filter(({ thread }) => thread >= 0).length,
    ops.filter((op) => isFault(op, pairs)).length,
  ];
  const before = counts(run);
  return (leads?.slices ?? [])
    .map((slice) => {
      const indices = new Set(slice);
      const kept = run.plan.ops.filter((op, i) => indices.has(i) || (op.thread < 0 && !isFault(op, pairs)));
      const idleHeals = new Set(unpairedHeals(kept, pairs));
      return { ...run, plan: { ...run.plan, ops: kept.filter((op) => !idleHeals.has(op)) } };
    })
    .filter((slice) => counts(slice).some((count, i) => count < REMAINING_MAX * before[i]!));
}

/**
 * Shortens the pauses in which no fault is active. The first operation moves to `readyNs`, the time at which
 * the original load began.
 */
export function withoutIdleTime(
  run: Reproduction,
  readyNs: number,
  pairs: readonly FaultPair[],
): Reproduction {
  const { ops } = run.plan;
  return ops.reduceRight((shorter, { timeNs }, index) => {
    const fromNs = index === 0 ? readyNs : ops[index - 1]!.timeNs + IDLE_NS;
    const isIdle = timeNs - fromNs > IDLE_NS / 2 && missingEnds(ops.slice(0, index), pairs, 0).length === 0;
    return isIdle ? withoutPeriod(shorter, fromNs, timeNs - fromNs) : shorter;
  }, run);
}
