/**
 * A copy-on-write snapshot of the store, emitted in parts while updates continue. An object that has not been
 * emitted yet is serialized just before it changes.
 */
import { Writer } from '../../../src/index.ts';
import { writeObject } from './object-codec.ts';
import type { Store, Watcher } from './store.ts';
import type { StoredObject } from './stored-object.ts';

export class Snapshot implements Watcher {
  readonly #store: Store;
  readonly #partBytes: number;
  readonly #includes: (object: StoredObject) => boolean;
  readonly #objects: IterableIterator<StoredObject>;
  /** Number of the newest object when the snapshot was taken. */
  readonly #last: number;
  /** Number of the last object visited. */
  #at = 0;
  /** Objects serialized ahead of the iterator, because they changed. */
  readonly #early = new Set<StoredObject>();
  readonly #part = new Writer();
  #isDone = false;

  constructor(store: Store, partBytes: number, includes: (object: StoredObject) => boolean = () => true) {
    this.#store = store;
    this.#partBytes = partBytes;
    this.#includes = includes;
    this.#objects = store.objects();
    this.#last = store.created;
    store.watch(this);
  }

  beforeChange(object: StoredObject): void {
    if (object.number <= this.#at || object.number > this.#last || this.#early.has(object)) return;
    this.#early.add(object);
    this.#write(object);
  }

  #write(object: StoredObject): void {
    if (this.#includes(object)) writeObject(object.name, object.slots, this.#part);
  }

  /** Returns a copy of the next part, or null after the last. */
  next(): Uint8Array | null {
    while (!this.#isDone && this.#part.length < this.#partBytes) {
      const { done, value: object } = this.#objects.next();
      if (done || object.number > this.#last) this.close();
      else {
        this.#at = object.number;
        if (!this.#early.delete(object)) this.#write(object);
      }
    }
    if (this.#part.length === 0) return null;
    const part = this.#part.bytesView().slice();
    this.#part.clear();
    return part;
  }

  close(): void {
    this.#isDone = true;
    this.#store.unwatch(this);
  }
}
