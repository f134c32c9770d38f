/**
 * Serializes entries as blocks that a `ByteMap` can load without re-encoding (see `block.ts`):
 *
 *   entry count | end offset of each entry | entries
 */
import { Writer } from '../../../src/index.ts';
import type { Slice } from './slice.ts';

export class BlockWriter {
  readonly #blockBytes: number;
  readonly #entries = new Writer();
  readonly #ends = new Writer();
  #count = 0;

  constructor(blockBytes: number) {
    this.#blockBytes = blockBytes;
  }

  /** Adds an entry, first flushing the current block if the entry would overflow it. */
  add(key: Slice, body: Slice, to: Writer): void {
    if (this.#entries.length + key.length + body.length > this.#blockBytes) this.flush(to);
    this.#entries.u8(key.length).u8(key.length >>> 8);
    body.appendTo(key.appendTo(this.#entries));
    this.#ends.varint(this.#entries.length);
    this.#count++;
  }

  /** Writes the current partial block. */
  flush(to: Writer): void {
    if (this.#count === 0) return;
    to.varint(this.#count).raw(this.#ends.buffer, 0, this.#ends.length);
    to.varint(this.#entries.length).raw(this.#entries.buffer, 0, this.#entries.length);
    this.#entries.clear();
    this.#ends.clear();
    this.#count = 0;
  }
}
