/** One object of a replica: its slots by name, with a sorted index that is built on demand. */
import { hashString } from '../../../src/index.ts';
import { lowerBound, type Slots } from '../types/slots.ts';
import type { Slot } from './entry.ts';

const LEAF_BITS = 10;
export const LEAVES = 1 << LEAF_BITS;

export class StoredObject implements Slots {
  readonly name: string;
  readonly hash: number;
  /** Increases in creation order. */
  readonly number: number;
  readonly slots = new Map<string, Slot>();
  /** Sorted slot names, built on first use and maintained from then on. */
  #names: string[] | null = null;
  /** Position of the journal record that makes the object's current state durable. */
  position = 0;

  constructor(name: string, number: number) {
    this.name = name;
    this.hash = hashString(name);
    this.number = number;
  }

  get leaf(): number {
    return this.hash >>> (32 - LEAF_BITS);
  }

  get(slot: string): Slot | undefined {
    return this.slots.get(slot);
  }

  [Symbol.iterator](): IterableIterator<[string, Slot]> {
    return this.slots.entries();
  }

  names(): readonly string[] {
    this.#names ??= [...this.slots.keys()].sort();
    return this.#names;
  }

  set(slot: string, entries: Slot): void {
    const exists = entries.length > 0;
    if (this.#names !== null && exists !== this.slots.has(slot)) {
      const index = lowerBound(this.#names, slot);
      if (exists) this.#names.splice(index, 0, slot);
      else this.#names.splice(index, 1);
    }
    if (exists) this.slots.set(slot, entries);
    else this.slots.delete(slot);
  }
}
