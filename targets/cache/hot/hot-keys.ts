/**
 * Hot key detection. A count-min sketch counts the reads in each second, and a key that reaches the limit is
 * hot. Clients are then told how many caches to spread its reads over. Each cache sees only its share, so the
 * local count is multiplied by that number.
 */
import { CountMin } from '../tiers/count-min.ts';

const WIDTH = 4096;
const WINDOW_MS = 1000;
/** One read in this many is counted. */
const SAMPLE = 8;
/** A key stays replicated for this many windows after it cools down. */
const WINDOWS_KEPT = 3;

interface Hot {
  replicas: number;
  /** Windows since the key was last hot. */
  coldFor: number;
  count: number;
}

export class HotKeys {
  readonly #limit: number;
  readonly #sample: number;
  readonly #replicasMax: number;
  readonly #counts = new CountMin(WIDTH);
  /** Keyed by the key's hash. */
  readonly #hot = new Map<number, Hot>();
  #reads = 0;
  #windowMs = 0;

  /** `perS` is the maximum read rate of one key on one cache. */
  constructor({ perS, caches }: { perS: number; caches: number }) {
    // With a low limit, count every read, because sampling would miss it.
    this.#sample = perS >= SAMPLE * SAMPLE ? SAMPLE : 1;
    this.#limit = Math.max(2, Math.floor(perS / this.#sample));
    this.#replicasMax = Math.min(caches, 255);
  }

  get size(): number {
    return this.#hot.size;
  }

  /** Counts a read, and returns the number of caches to spread the key over. */
  read(hash: number): number {
    if (++this.#reads % this.#sample !== 0) return this.#hot.size === 0 ? 1 : this.replicasOf(hash);
    const count = this.#counts.add(hash);
    const hot = this.#hot.get(hash);
    if (hot !== undefined) {
      hot.count = count;
      return hot.replicas;
    }
    if (count < this.#limit) return 1;
    this.#hot.set(hash, { replicas: Math.min(2, this.#replicasMax), coldFor: 0, count });
    return this.replicasOf(hash);
  }

  replicasOf(hash: number): number {
    return this.#hot.get(hash)?.replicas ?? 1;
  }

  tick(nowMs: number): void {
    if (nowMs - this.#windowMs < WINDOW_MS) return;
    this.#windowMs = nowMs;
    this.#counts.clear();
    for (const [hash, hot] of this.#hot) {
      const wanted = Math.ceil((hot.count * hot.replicas) / this.#limit);
      hot.coldFor = wanted > 1 ? 0 : hot.coldFor + 1;
      if (wanted > 1) hot.replicas = Math.min(wanted, this.#replicasMax);
      hot.count = 0;
      if (hot.coldFor > WINDOWS_KEPT) this.#hot.delete(hash);
    }
  }
}
