/**
 * Full and incremental captures (snapshots) of the store, and restoring from them. See `running-capture.ts`
 * for the format.
 */
import type { Capture } from '../../../src/index.ts';
import type { StoreConfig } from './config.ts';
import type { Feed } from './feed.ts';
import { RequestReader } from './request-reader.ts';
import { PART, RunningCapture } from './running-capture.ts';
import { Slice } from './slice.ts';
import type { Hold, Versions } from './versions.ts';

/** A capture that can be the base of an incremental one. Changes after it are retained. */
interface Mark extends Hold {
  readonly index: number;
}

export class Captures {
  readonly #versions: Versions;
  readonly #feed: Feed;
  readonly #reader = new RequestReader();
  readonly #key = new Slice();
  readonly #body = new Slice();
  readonly #config: StoreConfig;
  #marks: readonly Mark[] = [];

  constructor(versions: Versions, feed: Feed, config: StoreConfig) {
    this.#config = config;
    this.#versions = versions;
    this.#feed = feed;
  }

  /** `since` is the index of the last durable capture. */
  begin(index: number, since: number): Capture {
    const base = this.#marks.find((mark) => mark.index === since);
    const mark = { index, revision: this.#versions.revision };
    this.#setMarks(base === undefined ? [mark] : [base, mark]);
    return new RunningCapture(this.#versions, this.#feed, { index, base, config: this.#config });
  }

  #setMarks(marks: readonly Mark[]): void {
    for (const mark of this.#marks) this.#versions.holds.delete(mark);
    for (const mark of marks) this.#versions.holds.add(mark);
    this.#marks = marks;
  }

  /** Call after each command. Releases the marks once too many changes are being retained for them. */
  afterChange(): void {
    const oldest = this.#marks[0];
    if (oldest === undefined || oldest.revision >= this.#versions.compacted) return;
    if (this.#versions.changeCount > this.#config.changesRatio * this.#versions.size) this.#setMarks([]);
  }

  clear(): void {
    this.#marks = [];
  }

  /** Restores the next part of a capture. */
  restore(part: Uint8Array): void {
    const reader = this.#reader.reset(part);
    const kind = reader.u8();
    if (kind === PART.head) {
      const index = reader.varint();
      this.#setMarks([{ index, revision: reader.varint() }]);
      this.#versions.startRestore(reader.varint());
    } else
      while (reader.offset < part.length)
        if (kind === PART.keys) this.#restoreBlock(reader);
        else this.#restoreChange(reader);
  }

  #restoreBlock(reader: RequestReader): void {
    const ends = Array.from({ length: reader.varint() }, () => reader.varint());
    this.#versions.load(reader.sized(this.#body), ends);
  }

  #restoreChange(reader: RequestReader): void {
    const revision = reader.varint();
    const key = reader.sized(this.#key);
    const exists = reader.u8() === 1;
    this.#versions.replay(revision, key, exists ? reader.sized(this.#body) : null);
  }
}
