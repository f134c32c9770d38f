/**
 * Captures of the store that build on each other, and taking over a state from them. The parts are those of
 * `running-capture.ts`.
 */
import type { Capture } from '../../../src/index.ts';
import type { StoreConfig } from './config.ts';
import type { Feed } from './feed.ts';
import { RequestReader } from './request-reader.ts';
import { PART, RunningCapture } from './running-capture.ts';
import { Slice } from './slice.ts';
import type { Hold, Versions } from './versions.ts';

/** A capture that another one may build on: what was changed since is not forgotten. */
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

  /** The last capture that is durable is the one at the index `since`. */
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

  /** To be called after changes: they are not kept without end for a capture that never comes. */
  afterChange(): void {
    const oldest = this.#marks[0];
    if (oldest === undefined || oldest.revision >= this.#versions.compacted) return;
    if (this.#versions.changeCount > this.#config.changesRatio * this.#versions.size) this.#setMarks([]);
  }

  clear(): void {
    this.#marks = [];
  }

  /** Takes over the next part of a capture. */
  restore(part: Uint8Array): void {
    const reader = this.#reader.reset(part);
    const kind = reader.u8();
    if (kind === PART.head) {
      const index = reader.varint();
      this.#setMarks([{ index, revision: reader.varint() }]);
      this.#versions.takeOver(reader.varint());
    } else
      while (reader.offset < part.length)
        if (kind === PART.keys) this.#restoreBlock(reader);
        else this.#restoreChange(reader);
  }

  #restoreBlock(reader: RequestReader): void {
    const ends = Array.from({ length: reader.varint() }, () => reader.varint());
    this.#versions.load(reader.sized(this.#body).toBytes(), ends);
  }

  #restoreChange(reader: RequestReader): void {
    const revision = reader.varint();
    const key = reader.sized(this.#key);
    const isThere = reader.u8() === 1;
    this.#versions.replay(revision, key, isThere ? reader.sized(this.#body) : null);
  }
}
