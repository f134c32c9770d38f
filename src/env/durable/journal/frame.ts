/**
 * A frame: the records that become durable together. It carries its segment and sequence number, so that
 * stale data on the disk is never mistaken for the next frame.
 *
 *     frame:    crc32 | payload length | segment | number | payload
 *     payload:  (record length | record) …
 *
 * All integers are 32 bits, and the checksum covers the rest of the frame. The payload of a segment's first
 * frame starts with the segment header (`segment-head.ts`).
 */
import { Writer } from '../../wire/writer.ts';
import { crc32 } from '../crc32.ts';

export const FRAME_HEADER_BYTES = 16;
export const RECORD_HEADER_BYTES = 4;

/** The position of a frame. */
export interface FrameAddress {
  readonly segment: number;
  /** 1 for the first of the segment. */
  readonly number: number;
  /** Its offset in the segment's file. */
  readonly offset: number;
}

/** A frame that is being filled or written. It is reused, with its buffer. */
export class Frame {
  readonly #writer = new Writer();
  #recordAt = 0;
  address: FrameAddress = { segment: 0, number: 0, offset: 0 };
  /** Position of the last record before it, and of the last one in it. */
  positionBefore = 0;
  position = 0;
  isEmpty = true;
  /** Checksum, once it is sealed. */
  sum = 0;

  /** Resets the frame and returns its writer, for the segment head. */
  begin(address: FrameAddress, position: number): Writer {
    this.address = address;
    this.positionBefore = position;
    this.position = position;
    this.isEmpty = true;
    return this.#writer.clear().u32(0).u32(0).u32(address.segment).u32(address.number);
  }

  /** Starts a record, which ends where the next one starts. */
  record(): Writer {
    this.#endRecord();
    this.isEmpty = false;
    this.position++;
    this.#recordAt = this.#writer.length;
    return this.#writer.u32(0);
  }

  get size(): number {
    return this.#writer.length;
  }

  get endOffset(): number {
    return this.address.offset + this.#writer.length;
  }

  /** Seals the frame. */
  seal(): void {
    this.#endRecord();
    const writer = this.#writer;
    writer.patchU32(4, writer.length - FRAME_HEADER_BYTES);
    this.sum = crc32(writer.buffer, 4, writer.length);
    writer.patchU32(0, this.sum);
  }

  /** Valid until the next `begin`. */
  get bytes(): Uint8Array {
    return this.#writer.bytesView();
  }

  #endRecord(): void {
    if (this.isEmpty) return;
    const size = this.#writer.length - this.#recordAt - RECORD_HEADER_BYTES;
    this.#writer.patchU32(this.#recordAt, size);
  }
}

/** The end of the frame at `address.offset`, or -1 if there is no complete frame with that number. */
export function frameEnd(bytes: Uint8Array, view: DataView, address: FrameAddress): number {
  const { offset, segment, number } = address;
  if (offset + FRAME_HEADER_BYTES > bytes.length) return -1;
  if (view.getUint32(offset + 12, true) !== number || view.getUint32(offset + 8, true) !== segment) return -1;
  const end = offset + FRAME_HEADER_BYTES + view.getUint32(offset + 4, true);
  return end <= bytes.length && crc32(bytes, offset + 4, end) === view.getUint32(offset, true) ? end : -1;
}
