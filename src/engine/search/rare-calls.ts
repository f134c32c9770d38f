/**
 * Finds the file calls of a server's rare procedures, such as the rename that ends a snapshot. A crash point
 * that is drawn blindly seldom waits for the right call, or for long enough.
 */
import { REWRITE_STEPS, type RewriteCalls, type RewriteStep } from '../../core/rewrite-calls.ts';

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
  readonly #counts = new Map<RewriteStep, number>();
  #seconds = 0;
  #ops = 0;

  /** Adds a run, with its successful operations. */
  add(calls: RewriteCalls, ops: number, durationMs: number): void {
    for (const step of REWRITE_STEPS)
      this.#counts.set(step, (this.#counts.get(step) ?? 0) + (calls[step] ?? 0));
    this.#seconds += durationMs / 1000;
    this.#ops += ops;
  }

  list(): readonly RareCall[] {
    return [...this.#counts]
      .filter(([, count]) => count > 0 && this.#ops / count >= EVERY_OPS_MIN)
      .map(([step, count]) => ({ step, everyS: this.#seconds / count, everyOps: this.#ops / count }));
  }
}
