/**
 * Learns how long a system takes from its start to its first write. A server may pass its readiness check
 * long before that, and a short seed would then end before it has tested anything.
 *
 * Each seed gives an upper bound, because its own delay and its faults add to the time. The lowest bound of a
 * workload therefore counts, which also keeps the delay from growing if only a request starts the warm-up.
 */
import { servedFewWrites } from '../../views/coverage.ts';
import type { SeedResult } from '../../views/seed.ts';

/** A system that serves its first write this soon was ready for it. */
export const PROMPT_MS = 1000;
/** A longer wait is an outage, which the checkers must see. */
export const WARM_UP_S_MAX = 60;

export class WarmUp {
  /** By workload. */
  readonly #boundsS = new Map<string, number>();
  #hasSeenWrites = false;

  /** The wait that suffices for all workloads; 0 if the system needs none, or has not shown it yet. */
  get seconds(): number {
    return Math.max(0, ...this.#boundsS.values());
  }

  /** Seeds have sent writes, but none has shown when the system begins to serve them. */
  get isUnknown(): boolean {
    return this.#hasSeenWrites && this.#boundsS.size === 0;
  }

  add({ scenario: { workload, loadDelayS = 0 }, coverage }: SeedResult): void {
    const writes = coverage?.writes;
    this.#hasSeenWrites ||= writes !== undefined;
    if (writes?.first === undefined) {
      if (coverage?.warmUpMs !== undefined)
        this.#addBound(workload, Math.ceil(loadDelayS + (coverage.warmUpMs + PROMPT_MS) / 1000));
      return;
    }
    const { afterStartMs, waitMs, followsFault } = writes.first;
    const isPrompt = waitMs < PROMPT_MS;
    // The fault explains the wait, and the seed has tested the system in spite of it.
    if (!isPrompt && followsFault && !servedFewWrites(writes)) return;
    this.#addBound(workload, isPrompt ? loadDelayS : Math.ceil(loadDelayS + afterStartMs / 1000));
  }

  #addBound(workload: string, boundS: number): void {
    this.#boundsS.set(workload, Math.min(boundS, this.#boundsS.get(workload) ?? WARM_UP_S_MAX));
  }
}
