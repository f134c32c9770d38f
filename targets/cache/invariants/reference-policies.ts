/** The eviction policies on insertion-ordered collections, least recently used first. */
import { HITS_MAX } from '../tiers/lfu.ts';
import type { Policy } from '../tiers/policy.ts';
import { COUNT_MAX, PROTECTED_RATIO, SAMPLES_PER_SLOT, WINDOW_RATIO } from '../tiers/tiny-lfu.ts';
import { ReferenceSketch } from './reference-sketch.ts';

type ReferencePolicy = Omit<Policy, 'size'>;

export function referencePolicyOf(name: string): ReferencePolicy {
  return name === 'tinylfu' ? new ReferenceTinyLfu() : referenceLfu(name === 'lfu' ? HITS_MAX : 0);
}

/** LRU is LFU that counts no hits. */
function referenceLfu(hitsMax: number): ReferencePolicy {
  const hits = new Map<number, number>();
  return {
    grow() {},
    added: (slot) => void hits.set(slot, 0),
    hit(slot) {
      const count = Math.min(hitsMax, hits.get(slot)! + 1);
      hits.delete(slot);
      hits.set(slot, count);
    },
    removed: (slot) => void hits.delete(slot),
    victim: () => [...hits].reduce((least, each) => (each[1] < least[1] ? each : least))[0],
  };
}

function oldestOf(slots: ReadonlySet<number>): number | undefined {
  return slots.values().next().value;
}

class ReferenceTinyLfu implements ReferencePolicy {
  readonly #window = new Set<number>();
  readonly #probation = new Set<number>();
  readonly #protected = new Set<number>();
  readonly #hashes = new Map<number, number>();
  #sketch = new ReferenceSketch(1);
  #period = 0;
  #untilHalving = 0;

  segmentSizes(): readonly number[] {
    return [this.#window.size, this.#probation.size, this.#protected.size];
  }

  grow(slots: number): void {
    this.#sketch = new ReferenceSketch(slots);
    this.#period = SAMPLES_PER_SLOT * slots;
    this.#untilHalving = this.#period;
  }

  added(slot: number, hash: number): void {
    this.#access(slot, hash, this.#window);
    while (this.#window.size > this.#windowMax) this.#demote(this.#window);
  }

  hit(slot: number, hash: number): void {
    const isPromoted = this.#probation.has(slot);
    this.#access(slot, hash, this.#window.has(slot) ? this.#window : this.#protected);
    const main = this.#hashes.size - this.#window.size;
    if (isPromoted && this.#protected.size > PROTECTED_RATIO * main) this.#demote(this.#protected);
  }

  removed(slot: number): void {
    for (const each of [this.#window, this.#probation, this.#protected, this.#hashes]) each.delete(slot);
  }

  victim(): number {
    const candidate = oldestOf(this.#window)!;
    const resident = oldestOf(this.#probation) ?? oldestOf(this.#protected);
    if (resident === undefined || this.#window.size < this.#windowMax) return resident ?? candidate;
    const frequencyOf = (slot: number) => this.#sketch.count(this.#hashes.get(slot)!);
    if (frequencyOf(candidate) <= frequencyOf(resident)) return candidate;
    this.#demote(this.#window);
    return resident;
  }

  get #windowMax(): number {
    return Math.floor(WINDOW_RATIO * this.#hashes.size) || 1;
  }

  #access(slot: number, hash: number, list: Set<number>): void {
    this.removed(slot);
    list.add(slot);
    this.#hashes.set(slot, hash);
    this.#sketch.add(hash, COUNT_MAX);
    if (--this.#untilHalving > 0) return;
    this.#sketch.halve();
    this.#untilHalving = this.#period / 2;
  }

  #demote(list: Set<number>): void {
    const slot = oldestOf(list)!;
    list.delete(slot);
    this.#probation.add(slot);
  }
}
