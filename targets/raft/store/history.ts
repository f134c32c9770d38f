/**
 * The MVCC history: the versions that each revision replaced, in revision order. Reading a key at a past
 * revision needs them in key order. That index is built lazily, because most versions are compacted before
 * anything reads them.
 *
 *   changes    revision | key    the version that the revision replaced or deleted; empty if none
 *   past       key | revision    the same, omitting the empty ones
 */
import { assert } from '../../../src/index.ts';
import { ByteMap } from './byte-map.ts';
import { CompositeKey, NUMBER_BYTES, numberAt } from './composite-key.ts';
import { Slice } from './slice.ts';

export class History {
  readonly #changes: ByteMap;
  readonly #past: ByteMap;
  /** The revision of the latest change, and of the latest one indexed in `#past`. */
  #latest = 0;
  #indexed = 0;
  readonly #composite = new CompositeKey();
  readonly #pastKey = new CompositeKey();
  readonly #key = new Slice();
  readonly #replaced = new Slice();
  readonly #empty = new Slice();

  constructor(blockBytes: number) {
    this.#changes = new ByteMap(blockBytes);
    this.#past = new ByteMap(blockBytes, NUMBER_BYTES);
  }

  /** The number of changes not yet purged. */
  get size(): number {
    return this.#changes.size;
  }

  get bytes(): number {
    return this.#changes.bytes + this.#past.bytes;
  }

  clear(): void {
    this.#changes.clear();
    this.#past.clear();
    this.#latest = 0;
    this.#indexed = 0;
  }

  /**
   * Records that `revision` replaced this version of the key. Only the first call per key and revision
   * counts.
   */
  add(revision: number, key: Slice, replaced: Slice): void {
    const change = this.#composite.numberFirst(revision, key);
    if (this.#changes.findLast(change)) return;
    this.#changes.insert(change, replaced);
    this.#latest = revision;
    if (revision <= this.#indexed) this.#addToIndex(revision, key, replaced);
  }

  /** The replaced versions, ordered by key and then by the revision that replaced them. */
  byKey(): ByteMap {
    this.indexSome(Number.POSITIVE_INFINITY);
    return this.#past;
  }

  /** The revision of the oldest change that has not been purged; without one, that of the latest change. */
  get oldest(): number {
    this.#changes.first();
    if (!this.#changes.isOnEntry()) return this.#latest;
    const { bytes, start } = this.#changes.key(this.#key);
    return numberAt(bytes, start);
  }

  /** Leaves the changes up to `revision` out of the index. Nothing may read before that revision again. */
  skipIndexing(revision: number): void {
    this.#indexed = Math.max(this.#indexed, Math.min(revision, this.#latest));
  }

  /** Indexes about `max` changes, in whole revisions. Returns true if the index is complete. */
  indexSome(max: number): boolean {
    if (this.#indexed === this.#latest) return true;
    let count = 0;
    let indexed = this.#latest;
    let last = 0;
    this.from(this.#indexed + 1, this.#empty, (revision, key) => {
      if (count >= max && revision > last) {
        indexed = last;
        return false;
      }
      this.#addToIndex(revision, key, this.#changes.body(this.#replaced));
      last = revision;
      count++;
      return true;
    });
    this.#indexed = indexed;
    return indexed === this.#latest;
  }

  #addToIndex(revision: number, key: Slice, replaced: Slice): void {
    if (replaced.length === 0) return;
    const pastKey = this.#pastKey.numberLast(key, revision);
    this.#past.find(pastKey);
    this.#past.insert(pastKey, replaced);
  }

  /** Visits the changes in order, starting at the given revision and key. */
  from(revision: number, key: Slice, visit: (revision: number, key: Slice) => boolean): void {
    const changes = this.#changes;
    changes.find(this.#composite.numberFirst(revision, key));
    for (; changes.isOnEntry(); changes.advance()) {
      const changed = changes.key(this.#key);
      changed.start += NUMBER_BYTES;
      if (!visit(numberAt(changed.bytes, changed.start - NUMBER_BYTES), changed)) return;
    }
  }

  /** Purges up to `max` of the oldest changes, none of them later than `revision`. */
  purge(revision: number, max: number): void {
    let count = 0;
    this.from(0, this.#empty, (each, key) => {
      if (each > revision || count === max) return false;
      this.#removeFromIndex(each, key);
      count++;
      return true;
    });
    this.#changes.removeFirst(count);
    assert(this.#past.size <= this.#changes.size, 'a purged change has left the index');
  }

  #removeFromIndex(revision: number, key: Slice): void {
    if (revision > this.#indexed) return;
    if (this.#past.find(this.#pastKey.numberLast(key, revision))) this.#past.remove();
  }

  /**
   * Removes one change of the latest revision and returns its key and replaced version. Null if none is left.
   */
  undoOne(revision: number): { readonly key: Slice; readonly replaced: Slice } | null {
    const changes = this.#changes;
    changes.find(this.#composite.numberFirst(revision));
    if (!changes.isOnEntry()) return null;
    const key = new Slice().set(changes.key(this.#key).toBytes(), NUMBER_BYTES);
    const replaced = new Slice().set(changes.body(this.#replaced).toBytes());
    changes.remove();
    this.#removeFromIndex(revision, key);
    return { key, replaced };
  }
}
