/** Reads bytes that arrive in pieces of any size, and the fields of a complete message. */

/** A parser is a generator that yields whenever it needs more bytes. */
export type Parser<T = void> = Generator<void, T, void>;

/** The rest of a longer message is skipped. */
export const KEPT_BYTES_MAX: number = 256 * 1024;
export const NO_BYTES: Buffer = Buffer.alloc(0);
const LINE_BYTES_MAX = 64 * 1024;
const [CR, LF] = [0x0d, 0x0a];

/** Thrown by a parser to make the connection opaque. It is no Error, because a stack trace is costly. */
export class Undecodable {}

export function expectThat(condition: boolean): asserts condition {
  if (!condition) throw new Undecodable();
}

/** One direction of a connection. It returns views of the written bytes, and never overwrites those. */
export class ByteStream {
  /** The offset of the next unread byte. */
  offset = 0;
  /** The offset of the message that is being read. */
  messageStart = 0;
  #bytes = NO_BYTES;
  #next = 0;
  #end = 0;

  get available(): number {
    return this.#end - this.#next;
  }

  push(data: Uint8Array): void {
    const { available } = this;
    if (available === 0) {
      this.#bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
      this.#next = this.#end = 0;
    } else {
      if (this.#end + data.length > this.#bytes.length) {
        this.#bytes = Buffer.concat([this.peek(available)], 2 * available + data.length);
        this.#next = 0;
        this.#end = available;
      }
      this.#bytes.set(data, this.#end);
    }
    this.#end += data.length;
  }

  /** Marks all earlier bytes as decoded, and returns the offset. */
  startMessage(): number {
    this.messageStart = this.offset;
    return this.offset;
  }

  /** The byte must be available, as for `int32At`, `peek` and `advance`. */
  byteAt(index: number): number {
    return this.#bytes[this.#next + index]!;
  }

  int32At(index: number): number {
    return this.#bytes.readInt32BE(this.#next + index);
  }

  peek(count: number): Buffer {
    return count === 0 ? NO_BYTES : this.#bytes.subarray(this.#next, this.#next + count);
  }

  advance(count: number): void {
    this.#next += count;
    this.offset += count;
  }

  /** Consumes `count` bytes, and returns at most the first `keptMax` of them. */
  *take(count: number, keptMax: number = KEPT_BYTES_MAX): Parser<Buffer> {
    const end = this.offset + count;
    while (this.available < Math.min(count, keptMax)) yield;
    const kept = this.peek(Math.min(count, keptMax));
    while (this.offset + this.available < end) {
      this.advance(this.available);
      yield;
    }
    this.advance(end - this.offset);
    return kept;
  }

  /** The length of the next line with its line feed, or 0 if the line is incomplete. */
  lineLength(): number {
    const end = this.#bytes.indexOf(LF, this.#next);
    expectThat((end < 0 ? this.#end : end) - this.#next < LINE_BYTES_MAX);
    return end < 0 ? 0 : end + 1 - this.#next;
  }

  /** Consumes a line, and returns it in Latin-1 without its ending. */
  *line(): Parser<string> {
    let length = this.lineLength();
    for (; length === 0; length = this.lineLength()) yield;
    const ending = length > 1 && this.byteAt(length - 2) === CR ? 2 : 1;
    const text = this.#bytes.toString('latin1', this.#next, this.#next + length - ending);
    this.advance(length);
    return text;
  }
}

/** Past the end of the message, which may have been cut off, the fields are zero or empty. */
export class Fields {
  readonly #bytes: Buffer;
  #offset: number;

  constructor(bytes: Buffer, offset = 0) {
    this.#bytes = bytes;
    this.#offset = offset;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  take(count: number): Buffer {
    this.#offset += count;
    return this.#bytes.subarray(this.#offset - count, this.#offset);
  }

  rest(): Buffer {
    return this.take(this.#bytes.length);
  }

  byte(): number {
    return this.#bytes[this.#offset++] ?? 0;
  }

  /** Four bytes are signed, and two are unsigned. */
  bigEndian(bytes: 2 | 4): number {
    let value = 0;
    for (let i = 0; i < bytes; i++) value = (value << 8) | this.byte();
    return value;
  }

  littleEndian(bytes: number): number {
    let value = 0;
    for (let i = 0; i < bytes; i++) value += this.byte() * 256 ** i;
    return value;
  }

  /** Reads up to a zero byte. */
  string(): string {
    const start = this.#offset;
    const zero = this.#bytes.indexOf(0, start);
    this.#offset = (zero < 0 ? this.#bytes.length : zero) + 1;
    return this.#bytes.toString('utf8', start, this.#offset - 1);
  }
}
