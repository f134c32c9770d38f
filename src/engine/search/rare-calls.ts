/**
 * Finds the file calls of a server's rare procedures, such as the rename that ends a snapshot. A crash point
 * that is drawn blindly seldom waits for the right call, or for long enough.
 */
import { type FileCallCounts, REWRITE_STEPS, type RewriteStep } from '../../core/file-calls.ts';

/**
 * A call, and the mean distance between two of its occurrences. A timer or a count of writes may start the
 * procedure. In both cases, a load of `everyOps` operations in `everyS` seconds reaches the call about once.
 */
export interface RareCall {
  readonly step: RewriteStep;
  readonly everyS: number;
  readonly everyOps: number;
}

/** The ordinary crash points reach a call that is more frequent than this. */
const EVERY_OPS_MIN = 20;

export class RareCalls {
  /** For each call, the totals of the runs that reached it, or that were long enough to reach it. */
  readonly #totals = new Map<RewriteStep, { count: number; seconds: number; ops: number }>();

  /** Adds a run, with its successful operations. */
  add(calls: FileCallCounts, ops: number, durationMs: number): void {
    const seconds = durationMs / 1000;
    const due = this.list().filter(({ everyS, everyOps }) => seconds >= everyS && ops >= everyOps);
    for (const step of REWRITE_STEPS) {
      if (calls[step] === undefined && !due.some((each) => each.step === step)) continue;
      const total = this.#totals.get(step) ?? { count: 0, seconds: 0, ops: 0 };
      total.count += calls[step] ?? 0;
      total.seconds += seconds;
      total.ops += ops;
      this.#totals.set(step, total);
    }
  }

  list(): readonly RareCall[] {
    return [...this.#totals]
      .map(([step, { count, seconds, ops }]) => ({ step, everyS: seconds / count, everyOps: ops / count }))
      .filter(({ everyOps }) => everyOps >= EVERY_OPS_MIN);
  }
}
