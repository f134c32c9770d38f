/** Reads what `Writer` wrote. Reading past the end throws: bytes from outside are never trusted. */
import { floatOf } from './float.ts';
import { RecentTexts } from './recent-texts.ts';
import { Slab } from './slab.ts';
import { textOfUtf8 } from './utf8.ts';

/** The bytes are not what the format says. */
export class MalformedError extends Error {
  override readonly name = 'MalformedError';
}

/** Cheap to make: whatever is not needed for every message is made when it is. */
export class Reader {
  #bytes: Uint8Array;
  /** Position of the next byte. */
  offset: number;
  #end: number;
  /** Strings that were read of late; only in a reader that is used again and again. */
  #recent: RecentTexts | null = null;
  /** For copies; only in such a reader too. */
  #slab: Slab | null = null;

  constructor(bytes: Uint8Array, offset = 0, end = bytes.length) {
    this.#bytes = bytes;
    this.offset = offset;
    this.#end = end;
  }

  /** Starts over on other bytes. */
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

  /** The same without a look at recent ones, which costs more than it saves where there are thousands. */
  newString(): string {
    return textOfUtf8(this.#bytes, this.skipBytes(), this.offset);
  }

  /** A copy, so that no one holds on to the buffer that it came in. */
  bytes(): Uint8Array {
    const size = this.varint();
    const at = this.#take(size);
    return this.#copy(at, at + size);
  }

  /** The same where they lie: whoever keeps them keeps the whole buffer, which nobody may write to again. */
  bytesInPlace(): Uint8Array {
    const size = this.varint();
    const at = this.#take(size);
    return this.#bytes.subarray(at, at + size);
  }

  /** Steps over length-prefixed bytes, and gives where they begin; they end at `offset`. */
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
