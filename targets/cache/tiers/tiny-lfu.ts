/**
 * W-TinyLFU (Einziger, Friedman and Manes, "TinyLFU: a highly efficient cache admission policy", ACM TOS
 * 2017). New entries enter a small LRU window. An entry leaving the window replaces the main cache's victim
 * only if a sketch estimates it to be more frequent, so scans do not evict hot entries. The main cache is a
 * segmented LRU with a probation and a protected list.
 */
import { CountMin } from './count-min.ts';
import type { Policy } from './policy.ts';
import { copied, Links, NONE, SlotList } from './slot-lists.ts';

const WINDOW_RATIO = 0.01;
const PROTECTED_RATIO = 0.8;
const COUNT_MAX = 15;
/** All counts are halved after this many accesses per slot. */
const SAMPLES_PER_SLOT = 10;

const IN = { window: 0, probation: 1, protected: 2 } as const;

export class TinyLfu implements Policy {
  readonly #links = new Links();
  readonly #window = new SlotList(this.#links);
  readonly #probation = new SlotList(this.#links);
  readonly #protected = new SlotList(this.#links);
  readonly #lists = [this.#window, this.#probation, this.#protected] as const;
  /** For each slot, its list and its key's hash. */
  #in = new Uint8Array(0);
  #hashes = new Int32Array(0);
  #counts = new CountMin(1);
  #samples = 0;

  get size(): number {
    return this.#window.size + this.#probation.size + this.#protected.size;
  }

  grow(slots: number): void {
    this.#links.grow(slots);
    this.#in = copied(this.#in, new Uint8Array(slots));
    this.#hashes = copied(this.#hashes, new Int32Array(slots));
    // Resizing resets the counts. That is harmless, because nothing is evicted while the cache is still
    // growing.
    this.#counts = new CountMin(slots, COUNT_MAX);
    this.#samples = 0;
  }

  #count(hash: number): void {
    this.#counts.add(hash);
    if (++this.#samples < SAMPLES_PER_SLOT * this.#in.length) return;
    this.#counts.halve();
    this.#samples /= 2;
  }

  added(slot: number, hash: number): void {
    this.#count(hash);
    this.#hashes[slot] = hash;
    this.#put(slot, IN.window);
    while (this.#window.size > this.#windowMax()) this.#move(this.#window.last, IN.probation);
  }

  hit(slot: number, hash: number): void {
    this.#count(hash);
    if (this.#in[slot] !== IN.probation) {
      this.#lists[this.#in[slot]!]!.toFirst(slot);
      return;
    }
    this.#move(slot, IN.protected);
    const rest = this.#probation.size + this.#protected.size;
    if (this.#protected.size > PROTECTED_RATIO * rest) this.#move(this.#protected.last, IN.probation);
  }

  removed(slot: number): void {
    this.#lists[this.#in[slot]!]!.remove(slot);
  }

  victim(): number {
    const candidate = this.#window.last;
    const oldest = this.#probation.last === NONE ? this.#protected.last : this.#probation.last;
    if (oldest === NONE) return candidate;
    if (this.#window.size < this.#windowMax()) return oldest;
    const isWanted = this.#countOf(candidate) > this.#countOf(oldest);
    if (isWanted) this.#move(candidate, IN.probation);
    return isWanted ? oldest : candidate;
  }

  #countOf(slot: number): number {
    return this.#counts.count(this.#hashes[slot]!);
  }

  #windowMax(): number {
    return Math.max(1, Math.floor(WINDOW_RATIO * this.size));
  }

  #put(slot: number, list: number): void {
    this.#in[slot] = list;
    this.#lists[list]!.addFirst(slot);
  }

  #move(slot: number, list: number): void {
    this.removed(slot);
    this.#put(slot, list);
  }
}
