/**
 * The memory tier: cache entries within a byte budget. An entry is a slot in a typed array plus a chain of
 * blocks with its key and value, so entries are not JavaScript objects.
 */
import { assert, Reader, Writer } from '../../../src/index.ts';
import { BLOCK_BYTES, Blocks, blocksFor, NO_BLOCK, type Range } from './blocks.ts';
import type { Policy } from './policy.ts';
import { copied, NONE } from './slot-lists.ts';

/** The overhead of a slot and its hash bucket, which counts towards the budget. */
const SLOT_BYTES = 80;
const SLOTS_MIN = 32;
/**
 * A slot's fields share one 64-byte cache line. `chain` is the next slot in the bucket or free list, plus
 * one.
 */
const INT = { chain: 0, hash: 1, block: 2, keyBytes: 3, valueBytes: 4, lease: 5, load: 6 } as const;
const FLOAT = { expiresMs: 4, knownMs: 5, version: 6 } as const;
const INTS = 16;
const FLOATS = 8;
/** The value length of a negative entry. */
const ABSENT = -1;

/** The metadata of an entry. */
export interface EntryInfo {
  /** The value's version or, for a negative entry, the store's version at the lookup. */
  readonly version: number;
  /** The id of the lease that covers it, or 0. */
  readonly lease: number;
  /** The id of the load that fetched or last revalidated it. */
  readonly load: number;
  /** A time at which the value is known to have been current. */
  readonly knownMs: number;
  readonly expiresMs: number;
}

export interface MemoryOptions {
  readonly budgetBytes: number;
  readonly policy: Policy;
}

export class MemoryTier {
  readonly #budgetBytes: number;
  readonly #policy: Policy;
  readonly #blocks = new Blocks();
  /** The first slot in each bucket, plus one. */
  #table = new Int32Array(SLOTS_MIN);
  /** Two views of the same slot array. */
  #ints = new Int32Array(0);
  #floats = new Float64Array(0);
  #free = 0;
  #size = 0;

  constructor({ budgetBytes, policy }: MemoryOptions) {
    this.#budgetBytes = budgetBytes;
    this.#policy = policy;
  }

  get size(): number {
    return this.#size;
  }

  /** Memory used by the entries; never more than the budget. */
  get bytes(): number {
    return this.#size * SLOT_BYTES + this.#blocks.count * BLOCK_BYTES;
  }

  /** For invariants: how the counters, the hash table and the policy disagree, if they do. */
  inconsistency(): string | null {
    let [entries, blocks] = [0, 0];
    for (const first of this.#table)
      for (let at = first; at > 0 && entries <= this.#size; at = this.#ints[(at - 1) * INTS + INT.chain]!) {
        const slot = this.#ints.subarray((at - 1) * INTS);
        entries++;
        blocks += blocksFor(slot[INT.keyBytes]! + Math.max(0, slot[INT.valueBytes]!));
      }
    if (entries !== this.#size || this.#policy.size !== this.#size)
      return `of ${this.#size} entries, the hash table has ${entries} and the eviction policy ${this.#policy.size}`;
    if (blocks !== this.#blocks.count)
      return `${this.#blocks.count} blocks are allocated, but the entries occupy ${blocks}`;
    return this.bytes > this.#budgetBytes
      ? `${this.bytes} bytes exceed the budget of ${this.#budgetBytes}`
      : null;
  }

  /** The slot of a key, or `NONE`. */
  find(key: Range): number {
    const hash = hashBytes(key);
    const length = key.end - key.start;
    for (
      let at = this.#table[hash & (this.#table.length - 1)]!;
      at > 0;
      at = this.#ints[(at - 1) * INTS + INT.chain]!
    ) {
      const slot = at - 1;
      if (this.#ints[slot * INTS + INT.hash] !== hash || this.#ints[slot * INTS + INT.keyBytes] !== length)
        continue;
      if (this.#blocks.startsWith(this.#ints[slot * INTS + INT.block]!, key)) return slot;
    }
    return NONE;
  }

  hashOf(slot: number): number {
    return this.#ints[slot * INTS + INT.hash]!;
  }

  versionOf(slot: number): number {
    return this.#floats[slot * FLOATS + FLOAT.version]!;
  }

  leaseOf(slot: number): number {
    return this.#ints[slot * INTS + INT.lease]!;
  }

  loadOf(slot: number): number {
    return this.#ints[slot * INTS + INT.load]!;
  }

  knownMsOf(slot: number): number {
    return this.#floats[slot * FLOATS + FLOAT.knownMs]!;
  }

  expiresMsOf(slot: number): number {
    return this.#floats[slot * FLOATS + FLOAT.expiresMs]!;
  }

  /** Reports a hit to the eviction policy. */
  touch(slot: number): void {
    this.#policy.hit(slot, this.#ints[slot * INTS + INT.hash]!);
  }

  isAbsent(slot: number): boolean {
    return this.#ints[slot * INTS + INT.valueBytes] === ABSENT;
  }

  /** Returns a copy of the value. The entry must not be negative. */
  valueOf(slot: number): Uint8Array {
    const writer = new Writer(this.#ints[slot * INTS + INT.valueBytes]! + 8);
    this.writeValue(slot, writer);
    return new Reader(writer.bytesView()).bytes();
  }

  /** Writes the value with a length prefix. */
  writeValue(slot: number, to: Writer): void {
    const length = this.#ints[slot * INTS + INT.valueBytes]!;
    to.varint(length);
    const first = this.#ints[slot * INTS + INT.block]!;
    this.#blocks.writeTo(to, first, this.#ints[slot * INTS + INT.keyBytes]!, length);
  }

  /** Updates the entry's metadata. */
  renew(slot: number, info: EntryInfo): void {
    this.#floats[slot * FLOATS + FLOAT.version] = info.version;
    this.#ints[slot * INTS + INT.lease] = info.lease;
    this.#ints[slot * INTS + INT.load] = info.load;
    this.#floats[slot * FLOATS + FLOAT.knownMs] = info.knownMs;
    this.#floats[slot * FLOATS + FLOAT.expiresMs] = info.expiresMs;
  }

  /** Inserts or replaces an entry, evicting others as needed. Returns false if it exceeds the budget. */
  put(key: Range, value: Range | null, info: EntryInfo): boolean {
    const existing = this.find(key);
    if (existing !== NONE) this.remove(existing);
    const range = value ?? { bytes: key.bytes, start: 0, end: 0 };
    const length = key.end - key.start + (range.end - range.start);
    const needed = SLOT_BYTES + blocksFor(length) * BLOCK_BYTES;
    if (needed > this.#budgetBytes) return false;
    while (this.bytes + needed > this.#budgetBytes) this.remove(this.#policy.victim());
    const slot = this.#slot();
    const hash = hashBytes(key);
    this.#ints[slot * INTS + INT.hash] = hash;
    this.#ints[slot * INTS + INT.block] = this.#blocks.store(key, range);
    this.#ints[slot * INTS + INT.keyBytes] = key.end - key.start;
    this.#ints[slot * INTS + INT.valueBytes] = value === null ? ABSENT : value.end - value.start;
    this.renew(slot, info);
    this.#link(slot, hash);
    this.#policy.added(slot, hash);
    assert(this.bytes <= this.#budgetBytes, 'the entries must fit the memory budget');
    assert(this.#size <= this.#table.length, 'the hash table must grow with its entries');
    return true;
  }

  remove(slot: number): void {
    const block = this.#ints[slot * INTS + INT.block]!;
    assert(block !== NO_BLOCK, 'a slot is removed twice');
    this.#ints[slot * INTS + INT.block] = NO_BLOCK;
    this.#policy.removed(slot);
    this.#unlink(slot);
    this.#blocks.release(block);
    this.#ints[slot * INTS + INT.chain] = this.#free;
    this.#free = slot + 1;
    this.#size--;
  }

  // ---- slots ------------------------------------------------------------------------------------

  #slot(): number {
    if (this.#free === 0) this.#grow(Math.max(SLOTS_MIN, (2 * this.#ints.length) / INTS));
    const slot = this.#free - 1;
    this.#free = this.#ints[slot * INTS + INT.chain]!;
    this.#size++;
    return slot;
  }

  #grow(slots: number): void {
    const before = this.#ints.length / INTS;
    this.#ints = copied(this.#ints, new Int32Array(slots * INTS));
    this.#floats = new Float64Array(this.#ints.buffer);
    this.#policy.grow(slots);
    for (let slot = slots - 1; slot >= before; slot--) {
      this.#ints[slot * INTS + INT.chain] = this.#free;
      this.#free = slot + 1;
    }
    this.#rehash(slots, before);
  }

  #rehash(buckets: number, slots: number): void {
    this.#table = new Int32Array(buckets);
    for (let slot = 0; slot < slots; slot++) this.#link(slot, this.#ints[slot * INTS + INT.hash]!);
  }

  #link(slot: number, hash: number): void {
    const bucket = hash & (this.#table.length - 1);
    this.#ints[slot * INTS + INT.chain] = this.#table[bucket]!;
    this.#table[bucket] = slot + 1;
  }

  #unlink(slot: number): void {
    const bucket = this.#ints[slot * INTS + INT.hash]! & (this.#table.length - 1);
    let at = this.#table[bucket]!;
    if (at === slot + 1) {
      this.#table[bucket] = this.#ints[slot * INTS + INT.chain]!;
      return;
    }
    while (this.#ints[(at - 1) * INTS + INT.chain] !== slot + 1)
      at = this.#ints[(at - 1) * INTS + INT.chain]!;
    this.#ints[(at - 1) * INTS + INT.chain] = this.#ints[slot * INTS + INT.chain]!;
  }
}

/** FNV-1a with a final mixing step. */
export function hashBytes({ bytes, start, end }: Range): number {
  let hash = 0x811c9dc5 | 0;
  for (let i = start; i < end; i++) hash = Math.imul(hash ^ bytes[i]!, 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b);
  return hash ^ (hash >>> 13);
}
