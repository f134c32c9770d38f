/**
 * Point and range reads at a revision. The current versions are in one ordered map. A read at a past revision
 * merges that map, for keys unchanged since, with the history of replaced versions.
 */
import { Reader } from '../../../src/index.ts';
import type { ByteMap } from './byte-map.ts';
import { CompositeKey, NUMBER_BYTES, numberAt } from './composite-key.ts';
import type { History } from './history.ts';
import { compareBytes, Slice } from './slice.ts';

/** Receives a key and its version, both valid until the next update. Returns false to stop. */
export type Visit = (key: Slice, version: Slice) => boolean;

/** The keys in [from, to). */
export interface Range {
  readonly from: Slice;
  readonly to: Slice;
}

export class VersionReader {
  readonly #live: ByteMap;
  readonly #history: History;
  readonly #liveKey = new Slice();
  readonly #liveBody = new Slice();
  readonly #pastKey = new Slice();
  readonly #pastBody = new Slice();
  readonly #nextKey = new Slice();
  readonly #seekKey = new CompositeKey();
  readonly #reader = new Reader(new Uint8Array(0));

  constructor(live: ByteMap, history: History) {
    this.#live = live;
    this.#history = history;
  }

  /** The replaced versions, ordered by key and then by the revision that replaced them. */
  get #past(): ByteMap {
    return this.#history.byKey();
  }

  /** Finds the key's current version, including the running transaction's writes. False if there is none. */
  find(key: Slice, into: Slice): boolean {
    if (!this.#live.find(key)) return false;
    this.#live.body(into);
    return true;
  }

  /** Finds the version that the key had at `revision`. */
  findAt(revision: number, key: Slice, into: Slice): boolean {
    if (this.find(key, into) && this.#modified(into) <= revision) return true;
    const past = this.#past;
    past.find(this.#seekKey.numberLast(key, revision + 1));
    if (!past.isOnEntry() || compareBytes(this.#pastUserKey(), key) !== 0) return false;
    return this.#modified(past.body(into)) <= revision;
  }

  /** The current number of keys in the range. */
  count({ from, to }: Range): number {
    return this.#live.countBetween(from, to);
  }

  /** Visits the current versions in the range, including the running transaction's writes. */
  range({ from, to }: Range, visit: Visit): void {
    const live = this.#live;
    live.find(from);
    for (; live.isOnEntry(); live.advance()) {
      const key = live.key(this.#liveKey);
      if (compareBytes(key, to) >= 0 || !visit(key, live.body(this.#liveBody))) return;
    }
  }

  rangeAt(revision: number, { from, to }: Range, visit: Visit): void {
    this.#live.find(from);
    this.#past.find(this.#seekKey.numberLast(from, revision + 1));
    let hasLive = this.#isLiveAt(revision, to);
    let hasPast = this.#wasLiveAt(revision, to);
    while (hasLive || hasPast) {
      if (!hasPast || (hasLive && compareBytes(this.#liveKey, this.#pastKey) < 0)) {
        if (!visit(this.#liveKey, this.#liveBody)) return;
        this.#live.advance();
        hasLive = this.#isLiveAt(revision, to);
      } else {
        if (!visit(this.#pastKey, this.#pastBody)) return;
        this.#skipPast(this.#pastKey);
        hasPast = this.#wasLiveAt(revision, to);
      }
    }
  }

  /** Advances to the next key whose current version already existed at `revision`. */
  #isLiveAt(revision: number, to: Slice): boolean {
    const live = this.#live;
    for (; live.isOnEntry(); live.advance()) {
      if (compareBytes(live.key(this.#liveKey), to) >= 0) return false;
      if (this.#modified(live.body(this.#liveBody)) <= revision) return true;
    }
    return false;
  }

  /** Advances to the next version that was written by `revision` and replaced after it. */
  #wasLiveAt(revision: number, to: Slice): boolean {
    const past = this.#past;
    while (past.isOnEntry()) {
      const key = this.#pastUserKey();
      if (compareBytes(key, to) >= 0) return false;
      const isReplaced = numberAt(key.bytes, key.end) <= revision;
      if (!isReplaced && this.#modified(past.body(this.#pastBody)) <= revision) return true;
      if (isReplaced) past.find(this.#seekKey.numberLast(key, revision + 1));
      else this.#skipPast(key);
    }
    return false;
  }

  /** Skips the remaining replaced versions of the key under the cursor. Most keys have only one. */
  #skipPast(key: Slice): void {
    const past = this.#past;
    past.advance();
    if (past.isOnEntry() && compareBytes(this.#pastUserKey(this.#nextKey), key) === 0)
      past.find(this.#seekKey.numberLast(key, Number.MAX_SAFE_INTEGER));
  }

  #pastUserKey(into = this.#pastKey): Slice {
    const key = this.#past.key(into);
    key.end -= NUMBER_BYTES;
    return key;
  }

  #modified({ bytes, start, end }: Slice): number {
    return this.#reader.reset(bytes, start, end).varint();
  }
}
