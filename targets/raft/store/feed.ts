/**
 * The change feed: every change in revision order, with the resulting version. The keys at one revision plus
 * all later changes determine the state at every later revision. Watches and captures are built on it.
 *
 *   change:  revision | key | 1 | version    or, for a delete,    revision | key | 0
 */
import { Reader, type Writer } from '../../../src/index.ts';
import { compareBytes, Slice } from './slice.ts';
import type { Range } from './version-reader.ts';
import type { Versions } from './versions.ts';

/** Limits on the bytes returned and changes scanned per batch, so that one read cannot stall the node. */
const BATCH_BYTES = 64 * 1024;
const SCANNED_MAX = 5000;

export class Feed {
  readonly #versions: Versions;
  readonly #empty = new Slice();
  readonly #found = new Slice();
  readonly #reader = new Reader(new Uint8Array(0));

  constructor(versions: Versions) {
    this.#versions = versions;
  }

  /** The oldest revision whose changes can be read. */
  get first(): number {
    return this.#versions.compacted + 1;
  }

  /** The next revision. */
  get end(): number {
    return this.#versions.revision + 1;
  }

  /**
   * Writes the changes to the range, starting at revision `from`, and returns the revision to resume from. A
   * revision is never split across batches.
   */
  read(from: number, range: Range, to: Writer): number {
    const full = to.length + BATCH_BYTES;
    let next = Math.max(from, this.end);
    let latest = from;
    let scanned = 0;
    this.#versions.changesFrom(from, this.#empty, (revision, key) => {
      if (revision > latest && (to.length > full || scanned > SCANNED_MAX)) {
        next = revision;
        return false;
      }
      latest = revision;
      scanned++;
      if (compareBytes(key, range.from) >= 0 && compareBytes(key, range.to) < 0)
        this.write(revision, key, 0, to);
      return true;
    });
    return next;
  }

  /**
   * Writes the change that `revision` made to the key. A put older than `since` is omitted if it had been
   * overwritten by then.
   */
  write(revision: number, key: Slice, since: number, to: Writer): void {
    const version = this.#found;
    const exists = this.#versions.reader.findAt(Math.max(revision, since), key, version);
    if (exists && this.#modified(version) !== revision) return;
    to.varint(revision).varint(key.length).raw(key.bytes, key.start, key.end).bool(exists);
    if (exists) version.appendTo(to.varint(version.length));
  }

  #modified({ bytes, start, end }: Slice): number {
    return this.#reader.reset(bytes, start, end).varint();
  }
}
