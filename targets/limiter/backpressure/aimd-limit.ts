/**
 * An adaptive concurrency limit. It grows by one per round trip while responses are on time, and shrinks by a
 * constant factor when one is late (additive increase, multiplicative decrease: Chiu and Jain, 1989;
 * Jacobson, 1988). Lateness is measured against the caller's timeout instead of a learned baseline latency,
 * so there is no baseline that could be learned wrongly and stay wrong.
 */
const LIMIT_MIN = 1;
const LIMIT_MAX = 10_000;
const LIMIT_START = 8;
const DECREASE_RATIO = 0.7;

export class AimdLimit {
  #limit = LIMIT_START;
  /**
   * Time of the last decrease. Requests that started earlier belong to the same overload and cause no other.
   */
  #decreasedMs = Number.NEGATIVE_INFINITY;

  get current(): number {
    return this.#limit;
  }

  /**
   * Records a request that started at `sinceMs` and has completed or timed out. `wasBusy` means that enough
   * of the limit was in use to justify raising it.
   */
  onEnd({ sinceMs, nowMs, isLate, wasBusy }: Sample): void {
    if (isLate) {
      if (sinceMs < this.#decreasedMs) return;
      this.#limit = Math.max(LIMIT_MIN, this.#limit * DECREASE_RATIO);
      this.#decreasedMs = nowMs;
    } else if (wasBusy) this.#limit = Math.min(LIMIT_MAX, this.#limit + 1 / this.#limit);
  }
}

export interface Sample {
  readonly sinceMs: number;
  readonly nowMs: number;
  readonly isLate: boolean;
  readonly wasBusy: boolean;
}
