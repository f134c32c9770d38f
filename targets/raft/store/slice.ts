/**
 * A mutable view of part of a byte array. Keys and versions are read in place, in a command or a block, by
 * repointing a reused slice. This avoids copies and allocations.
 */
import type { Writer } from '../../../src/index.ts';

/** Up to these lengths, a loop over bytes or words is faster than `subarray` and `set`. */
const BYTE_LOOP_MAX = 48;
const WORD_LOOP_MAX = 256;

/** Two views of the same memory, with the same offsets. */
export interface Memory {
  readonly bytes: Uint8Array;
  readonly view: DataView;
}

const NO_BYTES = new Uint8Array(0);

export class Slice {
  bytes: Uint8Array = NO_BYTES;
  start = 0;
  end = 0;
  /** A view of `bytes`, if their owner has one. */
  #view: DataView | null = null;

  /** Repoints the slice. */
  set(bytes: Uint8Array, start = 0, end = bytes.length): this {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    this.#view = null;
    return this;
  }

  /** The same for memory that can be copied by words. */
  setIn({ bytes, view }: Memory, start: number, end: number): this {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    this.#view = view;
    return this;
  }

  get length(): number {
    return this.end - this.start;
  }

  /** Points at the same bytes as the other slice. The bytes are not copied. */
  copyOf({ bytes, start, end }: Slice): this {
    return this.set(bytes, start, end);
  }

  writeTo({ bytes, view }: Memory, at: number): void {
    const { bytes: source, end, length } = this;
    const words = this.#view;
    let from = this.start;
    if (length > (words === null ? BYTE_LOOP_MAX : WORD_LOOP_MAX)) {
      bytes.set(source.subarray(from, end), at);
      return;
    }
    let to = at;
    if (words !== null)
      for (; from + 4 <= end; from += 4, to += 4) view.setInt32(to, words.getInt32(from, true), true);
    for (; from < end; from++, to++) bytes[to] = source[from]!;
  }

  /** Writes the bytes without their length. */
  appendTo(to: Writer): Writer {
    if (this.#view === null || this.length > WORD_LOOP_MAX) return to.raw(this.bytes, this.start, this.end);
    return to.rawWords(this.#view, this.start, this.end);
  }

  /** Returns a copy of the bytes. */
  toBytes(): Uint8Array<ArrayBuffer> {
    return new Uint8Array(this.bytes.subarray(this.start, this.end));
  }
}

/** Lexicographic comparison. Returns a negative number, 0 or a positive number. */
export function compareBytes(a: Slice, b: Slice): number {
  const aBytes = a.bytes;
  const bBytes = b.bytes;
  const length = Math.min(a.length, b.length);
  for (let i = 0; i < length; i++) {
    const difference = aBytes[a.start + i]! - bBytes[b.start + i]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}
