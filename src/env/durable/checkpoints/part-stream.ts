/** Splits a byte stream from a disk or the network into parts, and verifies their content and order. */
import { Writer } from '../../wire/writer.ts';
import { crc32 } from '../crc32.ts';
import { PART_HEADER_BYTES } from './part-writer.ts';

/** A part is valid only during the call. */
export type PartConsumer = (part: Uint8Array) => void;

export class PartStream {
  readonly #take: PartConsumer;
  /** The checksum of the last part so far. */
  sum = 0;
  /** Size of all parts so far. */
  bytes = 0;
  /** An incomplete part. */
  readonly #rest = new Writer();

  constructor(take: PartConsumer) {
    this.#take = take;
  }

  /** The last part is complete. */
  get isWhole(): boolean {
    return this.#rest.length === 0;
  }

  /** The caller may reuse the bytes afterwards. Returns false if the stream is corrupt. */
  push(piece: Uint8Array): boolean {
    const rest = this.#rest;
    const range = rest.length === 0 ? piece : rest.raw(piece).bytesView();
    const taken = this.takeWhole(range);
    if (taken === null) return false;
    if (taken === 0 && rest.length > 0) return true;
    const left = range.slice(taken);
    rest.clear().raw(left);
    return true;
  }

  /** Consumes the complete parts in this range. Returns their size, or null if one is corrupt. */
  takeWhole(range: Uint8Array): number | null {
    const view = viewOf(range);
    let at = 0;
    for (;;) {
      const end = at + partBytes(range, at);
      if (end > range.length) return at;
      const sum = view.getUint32(at, true);
      if (view.getUint32(at + 8, true) !== this.sum || crc32(range, at + 4, end) !== sum) return null;
      this.sum = sum;
      this.bytes += end - at;
      this.#take(range.subarray(at + PART_HEADER_BYTES, end));
      at = end;
    }
  }
}

/** The size of the part at this offset, or of its header if that is incomplete. */
export function partBytes(range: Uint8Array, at: number): number {
  const isHeaderWhole = at + PART_HEADER_BYTES <= range.length;
  return PART_HEADER_BYTES + (isHeaderWhole ? viewOf(range).getUint32(at + 4, true) : 0);
}

function viewOf(range: Uint8Array): DataView {
  return new DataView(range.buffer, range.byteOffset, range.byteLength);
}
