/** Decides when a slow search reports its smallest run so far, so that the user need not wait for its end. */
import { LARGE_RUN_OPS } from '../../rca/shrinker.ts';

/** A search that has taken this long is slow. */
const SLOW_SEARCH_MS = 30_000;
/**
 * A failure may need hundreds of operations, for example to trigger a snapshot. Proving each of them
 * necessary takes minutes, and adds nothing to the conclusion. A search has stalled if its run is large,
 * and it has made no progress for `replaysMin` replays and for `msMin`.
 */
const STALL = { replaysMin: 10, msMin: 5000 } as const;
/** A search has made progress when at most this share of the operations remains. */
const PROGRESS = 0.5;

export interface SearchState {
  /** The number of operations in the smallest failing run so far. */
  readonly operations: number;
  readonly replays: number;
  readonly elapsedMs: number;
}

export class InterimResults {
  readonly #areReplaysSlow: boolean;
  #lastProgress: SearchState;
  #reportedOperations = Infinity;

  constructor(start: SearchState, areReplaysSlow: boolean) {
    this.#lastProgress = start;
    this.#areReplaysSlow = areReplaysSlow;
  }

  /** The search calls this method after each of its steps. Only its first stall is reported. */
  isDueAfterStep(now: SearchState): boolean {
    if (now.operations <= PROGRESS * this.#lastProgress.operations) this.#lastProgress = now;
    const hasStalled =
      now.operations >= LARGE_RUN_OPS &&
      now.replays - this.#lastProgress.replays >= STALL.replaysMin &&
      now.elapsedMs - this.#lastProgress.elapsedMs >= STALL.msMin;
    return hasStalled && this.#reportedOperations === Infinity;
  }

  /** The search calls this method when it has minimized the faults and the operations once. */
  isDueWhenReduced({ operations, elapsedMs }: SearchState): boolean {
    const isSlow = this.#areReplaysSlow || elapsedMs >= SLOW_SEARCH_MS;
    return isSlow && operations <= PROGRESS * this.#reportedOperations;
  }

  markReported({ operations }: SearchState): void {
    this.#reportedOperations = operations;
  }
}
