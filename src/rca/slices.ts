/** Candidates that have only the operations and faults that touched the anomaly; see `Leads`. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { StepFault } from '../core/faults/protocol-step.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Leads, Reproduction } from '../core/reproduction.ts';
import { isFault, missingEnds, plannedTraits, unpairedHeals, withoutFaults } from './planned-faults.ts';
import { withoutPeriod } from './shorten-pauses.ts';

/** An idle period keeps this length, so that nodes can restart and reconnect. */
const IDLE_NS = 2e9;
/** A slice is worth a replay if it has at most this share of the operations or of the faults. */
const REMAINING_MAX = 0.75;
const AIMED_MAX = 3;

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
 * Under load, a job may wait in a queue for a long time before a step fault hits its worker. Without the
 * other jobs, it is done before that fault is armed. So each candidate has one of the step faults, and
 * starts its operations when that fault is armed. The longest fault is the likeliest to be enough alone.
 */
export function withoutBacklog(run: Reproduction, pairs: readonly FaultPair[]): Reproduction[] {
  const faults = run.plan.ops.filter((op) => isFault(op, pairs));
  if (faults.length === 0 || faults[0]!.timeNs - run.plan.ops[0]!.timeNs <= IDLE_NS) return [];
  const durationMs = ({ value }: PlanOp): number => (value as Partial<StepFault>).durationMs ?? 0;
  const aimed = faults
    .filter((fault) => plannedTraits(fault, pairs).kind === 'step')
    .sort((a, b) => durationMs(b) - durationMs(a));
  return aimed.slice(0, AIMED_MAX).flatMap((fault) => {
    const ops = withoutFaults(run.plan.ops, new Set(faults.filter((each) => each !== fault)), pairs);
    const index = ops.indexOf(fault);
    const delayNs = fault.timeNs - ops[0]!.timeNs;
    const moved = ops.slice(0, index).map((op) => ({ ...op, timeNs: op.timeNs + delayNs }));
    const sorted = [...ops.slice(index), ...moved].sort((a, b) => a.timeNs - b.timeNs);
    return sorted.at(-1) === ops.at(-1) ? { ...run, plan: { ...run.plan, ops: sorted } } : [];
  });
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
