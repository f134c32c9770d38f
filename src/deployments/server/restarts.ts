/** The recent restarts of one node under its restart policy: their backoff, and whether they form a loop. */

/** A node that has not exited for this long is stable, and its backoff starts over. */
export const STABLE_MS = 10_000;
const BACKOFF_MS = { first: 100, max: 5000 } as const;
const LOOP = { exitsMin: 3, spanMsMin: 2000 } as const;

export class Restarts {
  lastReason = '';
  /** The times of the exits since the node was last stable. */
  #exitsMs: number[] = [];

  add(nowMs: number, reason: string): void {
    if (this.isStable(nowMs)) this.#exitsMs = [];
    this.#exitsMs.push(nowMs);
    this.lastReason = reason;
  }

  get backoffMs(): number {
    return Math.min(BACKOFF_MS.first * 2 ** (this.#exitsMs.length - 1), BACKOFF_MS.max);
  }

  isStable(nowMs: number): boolean {
    return nowMs - (this.#exitsMs.at(-1) ?? -Infinity) >= STABLE_MS;
  }

  hasExitedSince(sinceMs: number): boolean {
    return (this.#exitsMs.at(-1) ?? -Infinity) >= sinceMs;
  }

  /** Whether it has exited again and again since `sinceMs`, and the next exit is not overdue. */
  isLooping(sinceMs: number, nowMs: number): boolean {
    const times = this.#exitsMs.filter((ms) => ms >= sinceMs);
    if (times.length < LOOP.exitsMin || times.at(-1)! - times[0]! < LOOP.spanMsMin) return false;
    return nowMs - times.at(-1)! <= 2 * (times.at(-1)! - times.at(-2)!);
  }
}
