/**
 * Assigns a slot to each written (key, value). In the dense layout, a key has a slot for every integer
 * between its smallest and largest value, so a lookup is one addition. If that would waste too much space,
 * open addressing is used instead.
 */
import { NONE } from '../../../src/index.ts';
import type { TxnTable } from './txn-table.ts';

/** Maximum dense slots per value. */
const WASTE_MAX = 4;
/** Slots allowed regardless of the history's size. */
const SPARE = 65_536;

export abstract class ValueSlots {
  /** Number of slots. */
  abstract readonly count: number;
  /** `NONE` if the value cannot have been written to the key. */
  abstract find(key: number, word: number): number;

  /** Slots for the arguments of the micro-operations with this code in column `f`. */
  static of(table: TxnTable, f: number): ValueSlots {
    const ranges = new Ranges(table, f);
    return ranges.slotCount <= WASTE_MAX * ranges.valueCount + SPARE
      ? new DenseSlots(ranges)
      : new HashedSlots(table, { f, valueCount: ranges.valueCount });
  }
}

/** The smallest and largest value of each key. */
class Ranges {
  readonly least: Int32Array;
  readonly most: Int32Array;
  valueCount = 0;
  slotCount = 0;

  constructor({ keyCount, f, key, word: words }: TxnTable, wanted: number) {
    this.least = new Int32Array(keyCount).fill(0x7fffffff);
    this.most = new Int32Array(keyCount).fill(-0x80000000);
    for (let micro = 0; micro < f.length; micro++) {
      if (f[micro] !== wanted) continue;
      const word = words[micro]!;
      if (word < this.least[key[micro]!]!) this.least[key[micro]!] = word;
      if (word > this.most[key[micro]!]!) this.most[key[micro]!] = word;
      this.valueCount++;
    }
    for (let each = 0; each < keyCount; each++) this.slotCount += Math.max(0, this.#size(each));
  }

  #size(key: number): number {
    return this.most[key]! - this.least[key]! + 1;
  }

  /** First slot of each key, as if its values began at 0; modulo 2^32. */
  bases(): Int32Array {
    const bases = new Int32Array(this.least.length);
    let next = 0;
    for (let key = 0; key < bases.length; key++) {
      bases[key] = (next - this.least[key]!) | 0;
      next += Math.max(0, this.#size(key));
    }
    return bases;
  }
}

class DenseSlots extends ValueSlots {
  readonly count: number;
  readonly #least: Int32Array;
  readonly #most: Int32Array;
  readonly #bases: Int32Array;

  constructor(ranges: Ranges) {
    super();
    this.count = ranges.slotCount;
    this.#least = ranges.least;
    this.#most = ranges.most;
    this.#bases = ranges.bases();
  }

  find(key: number, word: number): number {
    if (word < this.#least[key]! || word > this.#most[key]!) return NONE;
    return (this.#bases[key]! + word) | 0;
  }
}

class HashedSlots extends ValueSlots {
  readonly count: number;
  readonly #keys: Int32Array;
  readonly #words: Int32Array;

  constructor(table: TxnTable, { f: wanted, valueCount }: { f: number; valueCount: number }) {
    super();
    let count = 16;
    while (count < 2 * valueCount) count *= 2;
    this.count = count;
    this.#keys = new Int32Array(count).fill(NONE);
    this.#words = new Int32Array(count);
    const { f, key, word } = table;
    for (let micro = 0; micro < f.length; micro++) {
      if (f[micro] === wanted) this.#add(key[micro]!, word[micro]!);
    }
  }

  #add(key: number, word: number): void {
    const slot = this.#probe(key, word);
    this.#keys[slot] = key;
    this.#words[slot] = word;
  }

  find(key: number, word: number): number {
    const slot = this.#probe(key, word);
    return this.#keys[slot] === NONE ? NONE : slot;
  }

  /** The value's slot, or the free slot where it would go. */
  #probe(key: number, word: number): number {
    const mask = this.count - 1;
    let hash = Math.imul(key, 0x9e3779b1) ^ Math.imul(word, 0x85ebca6b);
    hash ^= hash >>> 15;
    let slot = hash & mask;
    while (this.#keys[slot] !== NONE && (this.#keys[slot] !== key || this.#words[slot] !== word)) {
      slot = (slot + 1) & mask;
    }
    return slot;
  }
}
