/**
 * All objects of a replica. Each lies in a *leaf* by the hash of its name, and each leaf has a sum over the
 * digests of its entries, brought up to date with every change: replicas with equal sums have the same, and
 * others need to look only where theirs differ.
 *
 * Whoever needs the objects as they are now, while they change, is told of each before it changes.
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
  /** Two halves of each leaf's sum. */
  readonly #sums = new Int32Array(2 * LEAVES);
  readonly #watchers = new Set<Watcher>();
  /** By object: its slots with what only says that something is gone. */
  readonly tombstones = new Map<StoredObject, Set<string>>();
  /** How many objects there have ever been. */
  created = 0;
  entries = 0;

  get size(): number {
    return this.#objects.size;
  }

  get(name: string): StoredObject | undefined {
    return this.#objects.get(name);
  }

  /** In the order of their numbers; may go on while they change. */
  objects(): IterableIterator<StoredObject> {
    return this.#objects.values();
  }

  /** `position`: of the record in the journal that has the change. */
  apply({ name, slot, over, entry }: Change, position: number): void {
    let object = this.#objects.get(name);
    if (object === undefined) {
      if (entry === null) return;
      object = new StoredObject(name, ++this.created);
      this.#objects.set(name, object);
    }
    if (this.#watchers.size > 0) for (const watcher of this.#watchers) watcher.beforeChange(object);
    object.position = position;
    const before = object.get(slot) ?? EMPTY_SLOT;
    // An array that is pushed to has room for seventeen, and nearly every slot has one entry.
    let after = EMPTY_SLOT;
    for (const each of before) {
      if (over.some((dot) => isSameDot(dot, each))) this.#count(object, each, -1);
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
    this.#sums[2 * leaf] = this.#sums[2 * leaf]! + sign * low;
    this.#sums[2 * leaf + 1] = this.#sums[2 * leaf + 1]! + sign * mix32(low ^ hash);
  }

  #noteTombstone(object: StoredObject, slot: string, entries: Slot): void {
    const isTombstone = entries.length > 0 && entries[0]!.stamp === TOMBSTONE;
    if (!isTombstone && this.tombstones.size === 0) return;
    const slots = this.tombstones.get(object);
    if (isTombstone && slots === undefined) this.tombstones.set(object, new Set([slot]));
    else if (isTombstone) slots!.add(slot);
    else if (slots?.delete(slot) && slots.size === 0) this.tombstones.delete(object);
  }

  /** The sums of all leaves, as they are now. */
  sums(): Int32Array {
    return this.#sums.slice();
  }

  watch(watcher: Watcher): void {
    this.#watchers.add(watcher);
  }

  unwatch(watcher: Watcher): void {
    this.#watchers.delete(watcher);
  }
}
