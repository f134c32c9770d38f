/**
 * Loads the cells of the next keys of a batch into the processor's cache. In a large store a lookup is a
 * chain of cache misses; taking each step for many keys in a tight loop lets the processor overlap them.
 */
import { hashBytes, MalformedError, Reader, Writer } from '../../../src/index.ts';
import { skipState } from './key-state.ts';
import type { Store } from './store.ts';

/** Few enough that their cells stay in the processor's cache until they are used. */
const KEYS_MAX = 64;

export class ReadAhead {
  readonly #store: Store;
  readonly #storeKeysMin: number;
  readonly #hashes: number[] = [];
  readonly #reader = new Reader(new Uint8Array(0));
  readonly #key = new Writer(64);

  /** A store with fewer than `storeKeysMin` keys stays in the processor's cache anyway. */
  constructor(store: Store, storeKeysMin: number) {
    this.#store = store;
    this.#storeKeysMin = storeKeysMin;
  }

  /** Prefetches for the requests from `first`, and returns the index at which it stopped. */
  requests(requests: readonly { readonly key: string }[], first: number): number {
    if (this.#store.size < this.#storeKeysMin) return requests.length;
    const count = Math.min(KEYS_MAX, requests.length - first);
    for (let i = 0; i < count; i++) {
      const { buffer, length } = this.#key.clear().rawString(requests[first + i]!.key);
      this.#hashes[i] = hashBytes(buffer, 0, length);
    }
    this.#store.prefetch(this.#hashes, count);
    return first + count;
  }

  /** Prefetches for the encoded records from `offset`, and returns the offset at which it stopped. */
  records(records: Uint8Array, offset: number): number {
    if (this.#store.size < this.#storeKeysMin) return records.length;
    const from = this.#reader.reset(records, offset);
    let count = 0;
    try {
      for (; count < KEYS_MAX && from.remaining > 0; count++) {
        this.#hashes[count] = hashBytes(records, from.skipBytes(), from.offset);
        skipState(from);
      }
    } catch (error) {
      // The merge reports it when it gets there.
      if (error instanceof MalformedError) return records.length;
      throw error;
    }
    this.#store.prefetch(this.#hashes, count);
    return from.offset;
  }
}
