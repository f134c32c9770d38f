/**
 * Multi-version (MVCC) storage. Every transaction that changes something creates a revision, and past
 * revisions can be read until they are compacted.
 *
 * The data is in B+-trees: the two below, and those of `history.ts`, which holds the replaced versions.
 *
 *   live       key            its current version; deleted keys are absent
 *   attached   lease | key    no value; the keys attached to each lease
 */
import { Reader, Writer } from '../../../src/index.ts';
import { ByteMap } from './byte-map.ts';
import type { StoreConfig } from './config.ts';
import { History } from './history.ts';
import { LeaseIndex } from './lease-index.ts';
import { Slice } from './slice.ts';
import { Version } from './version.ts';
import { VersionReader } from './version-reader.ts';

/** Each change purges up to two compacted ones, so garbage collection is incremental but keeps up. */
const SWEPT_PER_CHANGE = 2;

/** Prevents the changes after its revision from being purged. */
export interface Hold {
  readonly revision: number;
}

export class Versions {
  /** The current revision; 0 before the first write. */
  revision = 0;
  /** Revisions before this one can no longer be read. */
  compacted = 0;
  readonly holds = new Set<Hold>();
  readonly reader: VersionReader;
  readonly attached: LeaseIndex;

  readonly #live: ByteMap;
  readonly #history: History;
  /** The number of changes made by the running transaction. */
  #changed = 0;
  readonly #sweepChanges: number;
  readonly #backlogRevisions: number;
  #sweepsDue = 0;

  readonly #version = new Version();
  readonly #key = new Slice();
  readonly #body = new Slice();
  readonly #empty = new Slice();
  readonly #reader = new Reader(new Uint8Array(0));
  readonly #writer = new Writer();

  constructor({ blockBytes, sweepChanges, backlogRevisions }: StoreConfig) {
    this.#backlogRevisions = backlogRevisions;
    this.#sweepChanges = sweepChanges;
    this.#live = new ByteMap(blockBytes);
    this.#history = new History(blockBytes);
    this.attached = new LeaseIndex(new ByteMap(blockBytes));
    this.reader = new VersionReader(this.#live, this.#history);
  }

  /** Number of keys. */
  get size(): number {
    return this.#live.size;
  }

  /** The number of changes not yet purged. */
  get changeCount(): number {
    return this.#history.size;
  }

  /** There are uncommitted changes. */
  get isChanging(): boolean {
    return this.#changed > 0;
  }

  get bytes(): number {
    return this.#live.bytes + this.#history.bytes;
  }

  clear(): void {
    for (const map of [this.#live, this.#history, this.attached]) map.clear();
    this.revision = 0;
    this.compacted = 0;
    this.holds.clear();
  }

  /** See `ByteMap.prefetch`. */
  prefetch(bytes: Uint8Array, bounds: Int32Array, count: number): void {
    this.#live.prefetch(bytes, bounds, count);
  }

  // ---- writes -----------------------------------------------------------------------------------

  /** Writes a new version of the key as part of the next revision. */
  put(key: Slice, value: Slice, lease: number): void {
    const exists = this.#live.find(key);
    this.#retire(key, exists);
    const version = this.#version;
    const revision = this.revision + 1;
    if (!exists) {
      version.created = revision;
      version.count = 0;
    }
    // Several writes to a key in one transaction make a single version.
    if (!exists || version.modified < revision) version.count++;
    version.modified = revision;
    version.lease = lease;
    version.writeHeader(this.#writer.clear()).raw(value.bytes, value.start, value.end);
    this.#setCurrent(key, this.#body.set(this.#writer.buffer, 0, this.#writer.length), exists);
  }

  /** Returns true if the key existed. */
  remove(key: Slice): boolean {
    if (!this.#live.find(key)) return false;
    this.#retire(key, true);
    this.#live.remove();
    return true;
  }

  /** Starts restoring a full or incremental capture. Calls to `load` and `replay` follow. */
  startRestore(compacted: number): void {
    if (this.revision === 0) this.revision = compacted;
    this.compacted = compacted;
  }

  /** Bulk-loads one block of a capture. Blocks arrive in key order. */
  load(entries: Slice, ends: readonly number[]): void {
    const live = this.#live;
    live.appendBlock(entries, ends);
    for (let i = 0; i < ends.length; i++, live.advance()) {
      const { lease } = this.#version.read(live.body(this.#body), this.#reader);
      if (lease !== 0) this.attached.add(lease, live.key(this.#key));
    }
  }

  /** Replays one captured change. A null body is a delete. */
  replay(revision: number, key: Slice, body: Slice | null): void {
    this.revision = revision - 1;
    const exists = this.#live.find(key);
    this.#retire(key, exists);
    if (body !== null) {
      this.#version.read(body, this.#reader);
      this.#setCurrent(key, body, exists);
    } else if (exists) this.#live.remove();
    this.commit();
  }

  /** Before a key changes, decodes its current version, if any, and moves it to the history. */
  #retire(key: Slice, exists: boolean): void {
    const replaced = exists ? this.#live.body(this.#body) : this.#empty;
    if (exists) {
      const { lease } = this.#version.read(replaced, this.#reader);
      if (lease !== 0) this.attached.remove(lease, key);
    }
    this.#changed++;
    const revision = this.revision + 1;
    if (revision > this.compacted) this.#history.add(revision, key, replaced);
  }

  /** Stores the key's current version at the cursor. */
  #setCurrent(key: Slice, body: Slice, exists: boolean): void {
    if (exists) this.#live.replace(body);
    else this.#live.insert(key, body);
    if (this.#version.lease !== 0) this.attached.add(this.#version.lease, key);
  }

  /** Commits the pending changes as one revision. */
  commit(): void {
    if (this.#changed === 0) return;
    this.revision++;
    this.#sweepsDue += SWEPT_PER_CHANGE * this.#changed;
    this.#changed = 0;
    if (this.#sweepsDue >= this.#sweepChanges) this.#sweep();
  }

  /** Undoes the changes since the last `commit`. */
  rollBack(): void {
    this.#changed = 0;
    const revision = this.revision + 1;
    for (;;) {
      const change = this.#history.undoOne(revision);
      if (change === null) return;
      this.#restore(change.key, change.replaced);
    }
  }

  #restore(key: Slice, replaced: Slice): void {
    const exists = this.#live.find(key);
    if (exists) {
      const { lease } = this.#version.read(this.#live.body(this.#body), this.#reader);
      if (lease !== 0) this.attached.remove(lease, key);
    }
    if (replaced.length === 0) {
      if (exists) this.#live.remove();
      return;
    }
    if (exists) this.#live.replace(replaced);
    else this.#live.insert(key, replaced);
    const { lease } = this.#version.read(replaced, this.#reader);
    if (lease !== 0) this.attached.add(lease, key);
  }

  // ---- history ----------------------------------------------------------------------------------

  /** Visits the changes in order, starting at the given revision and key. */
  changesFrom(revision: number, key: Slice, visit: (revision: number, key: Slice) => boolean): void {
    // The visitor may read past versions. Complete the index first, since building it moves the cursor.
    this.#history.byKey();
    this.#history.from(revision, key, visit);
  }

  /** Does a bounded part of the indexing that the first historical read needs. Returns true when done. */
  indexHistory(changes: number): boolean {
    return this.#history.indexSome(changes);
  }

  /** Makes the revisions before `revision` unreadable. */
  compact(revision: number): void {
    this.compacted = Math.max(this.compacted, Math.min(revision, this.revision));
  }

  /** Advances to `revision` and compacts everything before it. */
  skipTo(revision: number): void {
    this.revision = Math.max(this.revision, revision);
    this.compact(this.revision);
  }

  /** Purges changes up to the compacted revision or the oldest hold, whichever is lower. */
  #sweep(): void {
    let newest = this.compacted;
    for (const { revision } of this.holds) newest = Math.min(newest, revision);
    // After a long hold the purge lags far behind, and a capture would index all that waits for it.
    if (newest - this.#history.oldest > this.#backlogRevisions) this.#history.skipIndexing(newest);
    this.#history.purge(newest, this.#sweepsDue);
    this.#sweepsDue = 0;
  }
}
