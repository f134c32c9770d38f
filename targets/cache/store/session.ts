/**
 * The store's session with a cache. While it lasts, the cache serves its entries without contacting the
 * store. In return, no cached key changes until the cache confirms its invalidation or the session expires.
 * One lease covers all entries (Yin, Alvisi, Dahlin and Lin, "Volume leases for consistency in large-scale
 * systems", 1999), so its cost does not depend on their number.
 */

/** An invalidation that the cache has not confirmed. */
export interface PendingInvalidation {
  readonly version: number;
  readonly sinceMs: number;
}

export class Session {
  /** The cache's index in `env.nodes`. */
  readonly cache: number;
  readonly number: number;
  untilMs: number;
  isExpired = false;
  /** The unconfirmed invalidations by key, oldest first. Writes wait for them. */
  readonly unconfirmed = new Map<string, PendingInvalidation>();

  constructor(cache: number, number: number, untilMs: number) {
    this.cache = cache;
    this.number = number;
    this.untilMs = untilMs;
  }

  /** The age of the oldest unconfirmed invalidation. */
  oldestUnconfirmedMs(nowMs: number): number {
    for (const { sinceMs } of this.unconfirmed.values()) return nowMs - sinceMs;
    return 0;
  }
}
