/** Reads what `Writer` wrote. Reading past the end throws: bytes from outside are never trusted. */
import { floatOf } from './float.ts';
import { RecentTexts } from './recent-texts.ts';
import { Slab } from './slab.ts';
import { textOfUtf8 } from './utf8.ts';

/** The bytes do not match the format. */
export class MalformedError extends Error {
  override readonly name = 'MalformedError';
}

/** Reads what a `Writer` wrote. Cheap to create: optional parts are allocated on demand. */
export class Reader {
  #bytes: Uint8Array;
  /** Position of the next byte. */
  offset: number;
  #end: number;
  /** Recently decoded strings; only in a reused reader. */
  #recent: RecentTexts | null = null;
  /** Memory for copies; only in a reused reader. */
  #slab: Slab | null = null;

  constructor(bytes: Uint8Array, offset = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.offset = offset;
    this.#end = end;
  }

  /** Resets the reader to other bytes. */
  reset(bytes: Uint8Array, offset = 0, end = bytes.length): this {
    this.#bytes = bytes;
    this.#recent ??= new RecentTexts();
    this.#slab ??= new Slab();
    this.offset = offset;
    this.#end = end;
    return this;
  }

  get remaining(): number {
    return this.#end - this.offset;
  }

  #take(size: number): number {
    const at = this.offset;
    if (size > this.#end - at) throw this.#tooShort(size);
    this.offset = at + size;
    return at;
  }

  #tooShort(size: number): MalformedError {
    return new MalformedError(`${size} bytes wanted at ${this.offset}, ${this.remaining} left`);
  }

  u8(): number {
    return this.#bytes[this.#take(1)]!;
  }

  bool(): boolean {
    return this.u8() !== 0;
  }

  u32(): number {
    const at = this.#take(4);
    const bytes = this.#bytes;
    return (bytes[at]! | (bytes[at + 1]! << 8) | (bytes[at + 2]! << 16) | (bytes[at + 3]! << 24)) >>> 0;
  }

  f64(): number {
    return floatOf(this.u32(), this.u32());
  }

  varint(): number {
    const first = this.u8();
    return first < 0x80 ? first : this.#longVarint(first);
  }

  #longVarint(first: number): number {
    let value = first & 0x7f;
    // Four bytes need no floating point.
    for (let shift = 7; shift < 28; shift += 7) {
      const byte = this.u8();
      value |= (byte & 0x7f) << shift;
      if (byte < 0x80) return value;
    }
    return this.#hugeVarint(value);
  }

  #hugeVarint(lowest: number): number {
    let byte: number;
    let value = lowest;
    let scale = 1 << 28;
    do {
      byte = this.u8();
      value += (byte & 0x7f) * scale;
      scale *= 128;
      if (value > Number.MAX_SAFE_INTEGER) throw new MalformedError(`varint beyond 2^53 at ${this.offset}`);
    } while (byte >= 0x80);
    return value;
  }

  string(): string {
    const size = this.varint();
    const at = this.#take(size);
    const recent = this.#recent;
    return recent === null ? textOfUtf8(this.#bytes, at, at + size) : recent.of(this.#bytes, at, at + size);
  }

  /** The same without the cache, which does not pay off with thousands of distinct strings. */
  newString(): string {
    return textOfUtf8(this.#bytes, this.skipBytes(), this.offset);
  }

  /** A copy, so that the receive buffer is not retained. */
  bytes(): Uint8Array {
    const size = this.varint();
    const at = this.#take(size);
    return this.#copy(at, at + size);
  }

  /** A view without a copy. It retains the whole buffer, which must not be written to again. */
  bytesInPlace(): Uint8Array {
    const size = this.varint();
    const at = this.#take(size);
    return this.#bytes.subarray(at, at + size);
  }

  /** Skips length-prefixed bytes and returns their start; they end at `offset`. */
  skipBytes(): number {
    const size = this.varint();
    return this.#take(size);
  }

  /** All that is left, copied. */
  rest(): Uint8Array {
    const at = this.#take(this.remaining);
    return this.#copy(at, this.#end);
  }

  #copy(start: number, end: number): Uint8Array {
    return this.#slab === null ? this.#bytes.slice(start, end) : this.#slab.copy(this.#bytes, start, end);
  }
}
