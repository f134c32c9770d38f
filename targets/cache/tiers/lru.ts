/** LRU eviction: evicts the least recently used entry. */
import type { Policy } from './policy.ts';
import { Links, SlotList } from './slot-lists.ts';

export class Lru implements Policy {
  readonly #links = new Links();
  readonly #list = new SlotList(this.#links);

  get size(): number {
    return this.#list.size;
  }

  grow(slots: number): void {
    this.#links.grow(slots);
  }

  added(slot: number): void {
    this.#list.addFirst(slot);
  }

  hit(slot: number): void {
    this.#list.toFirst(slot);
  }

  removed(slot: number): void {
    this.#list.remove(slot);
  }

  victim(): number {
    return this.#list.last;
  }
}
