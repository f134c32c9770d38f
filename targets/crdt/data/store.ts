/**
 * All objects of a replica. Each is assigned to a *leaf* by the hash of its name, and each leaf has a digest:
 * the sum of the hashes of its entries, updated incrementally. Replicas with equal digests have equal state,
 * so anti-entropy compares only the leaves whose digests differ.
 *
 * A watcher that needs a point-in-time view is notified before each object changes.
 */
import { mix32 } from '../../../src/index.ts';
import { TOMBSTONE } from '../types/data-type.ts';
import { type Change, EMPTY_SLOT, type Entry, isSameDot, type Slot } from './entry.ts';
import { LEAVES, StoredObject } from './stored-object.ts';

export interface Watcher {
  beforeChange(object: StoredObject): void;
}

export class Store {
  readonly #objects = new Map<string, StoredObject>();
  /** The digest of each leaf, as two 32-bit halves. */
  readonly #digests = new Int32Array(2 * LEAVES);
  readonly #watchers = new Set<Watcher>();
  /** The slots that hold tombstones, by object. */
  readonly tombstones = new Map<StoredObject, Set<string>>();
  /** Total number of objects ever created. */
  created = 0;
  entries = 0;

  get size(): number {
    return this.#objects.size;
  }

  get(name: string): StoredObject | undefined {
    return this.#objects.get(name);
  }

  /** Iterates in creation order. The store may change during iteration. */
  objects(): IterableIterator<StoredObject> {
    return this.#objects.values();
  }

  /** `position` is that of the journal record that contains the change. */
  apply({ name, slot, replaces, entry }: Change, position: number): void {
    let object = this.#objects.get(name);
    if (object === undefined) {
      if (entry === null) return;
      object = new StoredObject(name, ++this.created);
      this.#objects.set(name, object);
    }
    if (this.#watchers.size > 0) for (const watcher of this.#watchers) watcher.beforeChange(object);
    object.position = position;
    const before = object.get(slot) ?? EMPTY_SLOT;
    // Avoid `push`: it grows an array to a capacity of 17, and nearly every slot has one entry.
    let after = EMPTY_SLOT;
    for (const each of before) {
      if (replaces.some((dot) => isSameDot(dot, each))) this.#count(object, each, -1);
      else after = [...after, each];
    }
    if (entry !== null) {
      after = after.length === 0 ? [entry] : [...after, entry];
      this.#count(object, entry, 1);
    }
    object.set(slot, after);
    this.#noteTombstone(object, slot, after);
    if (object.slots.size === 0) this.#objects.delete(name);
  }

  #count({ leaf, hash }: StoredObject, { origin, seq }: Entry, sign: 1 | -1): void {
    const low = mix32(Math.imul(hash, 31) + Math.imul(seq, 0x9e37) + origin);
    this.entries += sign;
    this.#digests[2 * leaf] = this.#digests[2 * leaf]! + sign * low;
    this.#digests[2 * leaf + 1] = this.#digests[2 * leaf + 1]! + sign * mix32(low ^ hash);
  }

  #noteTombstone(object: StoredObject, slot: string, entries: Slot): void {
    const isTombstone = entries.length > 0 && entries[0]!.stamp === TOMBSTONE;
    if (!isTombstone && this.tombstones.size === 0) return;
    const slots = this.tombstones.get(object);
    if (isTombstone && slots === undefined) this.tombstones.set(object, new Set([slot]));
    else if (isTombstone) slots!.add(slot);
    else if (slots?.delete(slot) && slots.size === 0) this.tombstones.delete(object);
  }

  /** A copy of the current digests of all leaves. */
  digests(): Int32Array {
    return this.#digests.slice();
  }

  watch(watcher: Watcher): void {
    this.#watchers.add(watcher);
  }

  unwatch(watcher: Watcher): void {
    this.#watchers.delete(watcher);
  }
}
