/**
 * Keys composed of a string and a number, such as a revision or a lease id. The number is big-endian, so byte
 * order equals numeric order.
 */
import { Writer } from '../../../src/index.ts';
import { Slice } from './slice.ts';

export const NUMBER_BYTES = 7;

const TWO_TO_32 = 0x1_0000_0000;

function writeNumber(value: number, to: Writer): Writer {
  const high = Math.floor(value / TWO_TO_32);
  to.u8(high >>> 16)
    .u8(high >>> 8)
    .u8(high);
  return to
    .u8(value >>> 24)
    .u8(value >>> 16)
    .u8(value >>> 8)
    .u8(value);
}

/** Decodes the number at offset `at`. */
export function numberAt(bytes: Uint8Array, at: number): number {
  const high = (bytes[at]! << 16) | (bytes[at + 1]! << 8) | bytes[at + 2]!;
  const low =
    ((bytes[at + 3]! << 24) | (bytes[at + 4]! << 16) | (bytes[at + 5]! << 8) | bytes[at + 6]!) >>> 0;
  return high === 0 ? low : high * TWO_TO_32 + low;
}

/** Builds keys in a reused buffer. Each result is valid until the next call. */
export class CompositeKey {
  readonly #writer = new Writer(256);
  readonly #slice = new Slice();

  numberFirst(value: number, text?: Slice): Slice {
    writeNumber(value, this.#writer.clear());
    if (text !== undefined) this.#writer.raw(text.bytes, text.start, text.end);
    return this.#whole();
  }

  numberLast(text: Slice, value: number): Slice {
    this.#writer.clear().raw(text.bytes, text.start, text.end);
    writeNumber(value, this.#writer);
    return this.#whole();
  }

  #whole(): Slice {
    return this.#slice.set(this.#writer.buffer, 0, this.#writer.length);
  }
}
