/**
 * A data type's view of its slots: those of a whole object or, for a map field, those of the map that have
 * the field's prefix.
 */
import type { Slot } from '../data/entry.ts';

export interface Slots {
  get(slot: string): Slot | undefined;
  /** Iterates in unspecified order. */
  [Symbol.iterator](): IterableIterator<[string, Slot]>;
  /** Slot names sorted by code unit. Valid until the object changes. */
  names(): readonly string[];
}

export const NO_SLOTS: Slots = Object.freeze({
  get: () => undefined,
  [Symbol.iterator]: () => new Map<string, Slot>().entries(),
  names: () => [],
});

/** Lower bound: the first index in a sorted list whose string is not less than `text`. */
export function lowerBound(sorted: readonly string[], text: string): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! < text) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** A view of the slots that have a given prefix, with the prefix stripped. */
export class PrefixedSlots implements Slots {
  readonly #parent: Slots;
  readonly #prefix: string;
  #names: readonly string[] | null = null;

  constructor(parent: Slots, prefix: string) {
    this.#parent = parent;
    this.#prefix = prefix;
  }

  get(slot: string): Slot | undefined {
    return this.#parent.get(this.#prefix + slot);
  }

  *[Symbol.iterator](): IterableIterator<[string, Slot]> {
    for (const name of this.names()) yield [name, this.get(name)!];
  }

  names(): readonly string[] {
    if (this.#names !== null) return this.#names;
    const all = this.#parent.names();
    const names: string[] = [];
    for (let i = lowerBound(all, this.#prefix); i < all.length && all[i]!.startsWith(this.#prefix); i++)
      names.push(all[i]!.slice(this.#prefix.length));
    this.#names = names;
    return names;
  }
}
