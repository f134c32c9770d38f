/**
 * Writes the parts of a checkpoint in sequence. The checksums are chained, so the last one covers all parts.
 *
 *     part:  crc32 | length | crc32 of the previous part | content
 *
 * The checksum covers the rest of the part.
 */
import { Writer } from '../../wire/writer.ts';
import { crc32 } from '../crc32.ts';

export const PART_HEADER_BYTES = 12;

/** A file, its committed length, and the checksum of its last committed part. */
export interface PartsEnd {
  readonly file: string;
  readonly bytes: number;
  readonly sum: number;
}

/** Buffers parts for writing. */
export class PartWriter {
  readonly #writer = new Writer();
  /** The checksum of the last part so far. */
  sum: number;

  constructor(sum: number) {
    this.sum = sum;
  }

  add(part: Uint8Array): void {
    const writer = this.#writer;
    const start = writer.length;
    writer.u32(0).u32(part.length).u32(this.sum).raw(part);
    this.sum = crc32(writer.buffer, start + 4, writer.length);
    writer.patchU32(start, this.sum);
  }

  get size(): number {
    return this.#writer.length;
  }

  /** What was added since the last call; valid until the next `add`. */
  take(): Uint8Array {
    const bytes = this.#writer.bytesView();
    this.#writer.clear();
    return bytes;
  }
}
