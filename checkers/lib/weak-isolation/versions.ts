/**
 * Interns versions: each (key, value) pair written or read gets a number, starting from 0. Values are unique
 * per key, so a version identifies its write and checkers can compare plain numbers. The hash table uses
 * typed arrays, because a history of a million transactions has millions of versions.
 *
 * Cache misses dominate the table's cost. Most workloads draw values from one counter across all keys and
 * read recent writes, so the table starts with the identity hash, which turns temporal locality into spatial
 * locality. If that causes collisions, as when each key has its own counter, it switches to a mixing hash.
 */
import { Interner, type Key } from '../../../src/index.ts';
import { canonicalText } from '../canonical.ts';

/** How a version's value is stored: an integer as is, the initial null, or anything else interned. */
const KIND = { int: 0, initial: 1, other: 2 } as const;
const KIND_BITS = 2;
const KIND_MASK = 3;
const EMPTY = -1;
/** Odd constants with well-mixed bits (Knuth's golden ratio, MurmurHash3). */
const MIX_KEY = 0x9e3779b1;
const MIX_VALUE = 0x85ebca6b;
/** Wasted probes allowed per version before switching to the mixing hash. */
const PASSED_MAX = 1;
/** Minimum number of wasted probes before switching. */
const PASSED_MIN = 1000;

export class Versions {
  #count = 0;
  /** Two adjacent numbers per version: its key combined with the kind of value, and the value. */
  #entries = new Int32Array(512);
  #slots = new Int32Array(512).fill(EMPTY);
  /** By key: its initial version. */
  #initials = new Int32Array(256).fill(EMPTY);
  #isMixed = false;
  #passed = 0;
  readonly #keys = new Interner<Key>();
  readonly #texts = new Interner<string>();
  readonly #others: unknown[] = [];

  /** Keys of packed transactions keep their existing codes. */
  constructor(keys: readonly Key[]) {
    for (const key of keys) this.#keys.code(key);
  }

  get count(): number {
    return this.#count;
  }

  get keyCount(): number {
    return this.#keys.values.length;
  }

  keyCode(key: Key): number {
    return this.#keys.code(key);
  }

  /** Version of an integer value; `key` is a key code. */
  ofInt(key: number, value: number): number {
    return this.#intern((key << KIND_BITS) | KIND.int, value);
  }

  /** The version that a key has before its first write. */
  initial(key: number): number {
    if (key >= this.#initials.length) {
      const longer = new Int32Array(2 * key).fill(EMPTY);
      longer.set(this.#initials);
      this.#initials = longer;
    }
    const known = this.#initials[key]!;
    if (known !== EMPTY) return known;
    const version = this.#added((key << KIND_BITS) | KIND.initial, 0);
    this.#initials[key] = version;
    return version;
  }

  /** Like `initial`, but returns NONE if it was never requested. */
  knownInitial(key: number): number {
    return this.#initials[key] ?? EMPTY;
  }

  /** Version of any value; null is the initial version. */
  of(key: number, value: unknown): number {
    if (value === null || value === undefined) return this.initial(key);
    if (typeof value === 'number' && (value | 0) === value) return this.ofInt(key, value | 0);
    const code = this.#texts.code(canonicalText(value));
    this.#others[code] = value;
    return this.#intern((key << KIND_BITS) | KIND.other, code);
  }

  keyOf(version: number): number {
    return this.#entries[2 * version]! >> KIND_BITS;
  }

  isInitial(version: number): boolean {
    return (this.#entries[2 * version]! & KIND_MASK) === KIND.initial;
  }

  keyName(key: number): Key {
    return this.#keys.values[key]!;
  }

  valueOf(version: number): unknown {
    const kind = this.#entries[2 * version]! & KIND_MASK;
    const value = this.#entries[2 * version + 1]!;
    if (kind === KIND.initial) return null;
    return kind === KIND.int ? value : this.#others[value];
  }

  /** `x = 3`. */
  text(version: number): string {
    return `${keyText(this.keyName(this.keyOf(version)))} = ${JSON.stringify(this.valueOf(version))}`;
  }

  #intern(keyAndKind: number, value: number): number {
    const slots = this.#slots;
    const entries = this.#entries;
    const mask = slots.length - 1;
    const home = this.#hash(keyAndKind, value) & mask;
    let slot = home;
    for (let at = slots[slot]!; at !== EMPTY; at = slots[slot]!) {
      if (entries[2 * at + 1] === value && entries[2 * at] === keyAndKind) return at;
      slot = (slot + 1) & mask;
    }
    const version = this.#added(keyAndKind, value);
    slots[slot] = version;
    if (!this.#isMixed) this.#clashed((slot - home) & mask);
    if (2 * this.#count > slots.length) this.#rehash(2 * slots.length);
    return version;
  }

  #added(keyAndKind: number, value: number): number {
    const version = this.#count++;
    if (2 * version === this.#entries.length) {
      const longer = new Int32Array(2 * this.#entries.length);
      longer.set(this.#entries);
      this.#entries = longer;
    }
    this.#entries[2 * version] = keyAndKind;
    this.#entries[2 * version + 1] = value;
    return version;
  }

  #clashed(passed: number): void {
    this.#passed += passed;
    if (this.#passed <= PASSED_MIN + PASSED_MAX * this.#count) return;
    this.#isMixed = true;
    this.#rehash(this.#slots.length);
  }

  #hash(keyAndKind: number, value: number): number {
    if (!this.#isMixed) return value;
    let hash = Math.imul(keyAndKind, MIX_KEY) ^ Math.imul(value, MIX_VALUE);
    hash = Math.imul(hash ^ (hash >>> 15), MIX_VALUE);
    return hash ^ (hash >>> 13);
  }

  #rehash(size: number): void {
    const slots = new Int32Array(size).fill(EMPTY);
    const mask = slots.length - 1;
    for (let version = 0; version < this.#count; version++) {
      if (this.isInitial(version)) continue;
      let slot = this.#hash(this.#entries[2 * version]!, this.#entries[2 * version + 1]!) & mask;
      while (slots[slot] !== EMPTY) slot = (slot + 1) & mask;
      slots[slot] = version;
    }
    this.#slots = slots;
  }
}

/** `x`, or `key 3`: a bare number would read as a value. */
export function keyText(key: Key): string {
  return typeof key === 'number' ? `key ${key}` : key;
}
