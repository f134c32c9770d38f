/**
 * LFU eviction: evicts the least frequently used entry, and the least recently used among equals. There is
 * one list per hit count, up to a maximum.
 */
import type { Policy } from './policy.ts';
import { copied, Links, NONE, SlotList } from './slot-lists.ts';

const HITS_MAX = 63;

export class Lfu implements Policy {
  readonly #links = new Links();
  readonly #lists = Array.from({ length: HITS_MAX + 1 }, () => new SlotList(this.#links));
  #hits = new Uint8Array(0);

  get size(): number {
    return this.#lists.reduce((sum, { size }) => sum + size, 0);
  }

  grow(slots: number): void {
    this.#links.grow(slots);
    this.#hits = copied(this.#hits, new Uint8Array(slots));
  }

  added(slot: number): void {
    this.#hits[slot] = 0;
    this.#lists[0]!.addFirst(slot);
  }

  hit(slot: number): void {
    const hits = this.#hits[slot]!;
    this.#lists[hits]!.remove(slot);
    const more = Math.min(hits + 1, HITS_MAX);
    this.#hits[slot] = more;
    this.#lists[more]!.addFirst(slot);
  }

  removed(slot: number): void {
    this.#lists[this.#hits[slot]!]!.remove(slot);
  }

  victim(): number {
    return this.#lists.find(({ last }) => last !== NONE)!.last;
  }
}
