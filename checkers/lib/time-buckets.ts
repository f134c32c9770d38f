/** Downsamples a series for a plot: the minimum and maximum in each of a few hundred equal time buckets. */
import type { History } from '../../src/index.ts';
import { msOf } from './wording.ts';

/** The range of the values from this time until the next bucket. */
export interface TimeBucket {
  readonly timeMs: number;
  readonly low: number;
  readonly high: number;
}

const BUCKETS_MAX = 200;

export class TimeBuckets {
  readonly #spanNs: number;
  readonly #buckets = new Map<number, { low: number; high: number }>();

  constructor(history: History) {
    const endNs = history.length === 0 ? 0 : history.timeNsAt(history.length - 1);
    this.#spanNs = Math.max(1, Math.ceil((endNs + 1) / BUCKETS_MAX));
  }

  add(timeNs: number, value: number): void {
    const at = Math.floor(timeNs / this.#spanNs);
    const bucket = this.#buckets.get(at);
    if (bucket === undefined) {
      this.#buckets.set(at, { low: value, high: value });
      return;
    }
    bucket.low = Math.min(bucket.low, value);
    bucket.high = Math.max(bucket.high, value);
  }

  /** In time order; empty buckets are omitted. */
  list(): TimeBucket[] {
    const sorted = [...this.#buckets].sort(([a], [b]) => a - b);
    return sorted.map(([at, { low, high }]) => ({ timeMs: msOf(at * this.#spanNs), low, high }));
  }
}
