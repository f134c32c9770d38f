/**
 * Reads the segments of a journal in order. An incomplete last frame is a torn write: it was never durable,
 * and is ignored. A broken frame that a good frame or another segment follows is corruption.
 */
import { MalformedError, Reader } from '../../wire/reader.ts';
import { CorruptFileError } from '../corrupt-file.ts';
import { FRAME_HEADER_BYTES, type FrameAddress, frameEnd } from './frame.ts';
import type { JournalOwner } from './owner.ts';
import { readHead } from './segment-head.ts';

/** One file. */
export interface SegmentSource {
  readonly segment: number;
  readonly file: string;
  readonly content: Uint8Array;
  readonly isLast: boolean;
}

export interface SegmentReaderOptions {
  /** NODE/NAME. */
  readonly journal: string;
  readonly owner: JournalOwner;
  /**
   * The owner already has everything up to this position; null if it has nothing, and needs the first
   * preamble.
   */
  readonly after: number | null;
}

export class SegmentReader {
  readonly #journal: string;
  readonly #owner: JournalOwner;
  readonly #after: number | null;
  readonly #reader = new Reader(new Uint8Array(0));
  #positionBefore = 0;
  /** Position of the last record so far. */
  position = 0;
  /** The last complete frame so far, its end, and its checksum. */
  address: FrameAddress = { segment: 0, number: 0, offset: 0 };
  end = 0;
  sum = 0;

  constructor({ journal, owner, after }: SegmentReaderOptions) {
    this.#journal = journal;
    this.#owner = owner;
    this.#after = after;
  }

  /**
   * Passes the records to the owner, and returns the position before the first. Throws `CorruptFileError`.
   */
  read(source: SegmentSource): number {
    const { content, segment, file } = source;
    const view = new DataView(content.buffer, content.byteOffset, content.byteLength);
    let address: FrameAddress = { segment, number: 1, offset: 0 };
    let end = frameEnd(content, view, address);
    if (end < 0) throw new CorruptFileError(`${file} is damaged at its beginning: durable records are lost`);
    while (end >= 0) {
      this.#readFrame(source, address, end);
      this.address = address;
      this.end = end;
      this.sum = view.getUint32(address.offset, true);
      address = { segment, number: address.number + 1, offset: end };
      end = frameEnd(content, view, address);
    }
    this.#checkTail(source, view, address);
    return this.#positionBefore;
  }

  #checkTail({ content, file, isLast }: SegmentSource, view: DataView, address: FrameAddress): void {
    if (address.offset === content.length) return;
    if (!isLast || hasLaterFrame(content, view, address))
      throw new CorruptFileError(`${file} is damaged at byte ${address.offset}: durable records are lost`);
  }

  #readFrame({ content, file }: SegmentSource, address: FrameAddress, end: number): void {
    const after = this.#after ?? 0;
    const reader = this.#reader.reset(content, address.offset + FRAME_HEADER_BYTES, end);
    try {
      if (address.number === 1) this.#readHead(reader, file);
      while (reader.remaining > 0) {
        const size = reader.u32();
        const next = reader.offset + size;
        if (++this.position > after)
          this.#owner.readRecord(reader.reset(content, reader.offset, next), this.position);
        reader.reset(content, next, end);
      }
    } catch (error) {
      if (!(error instanceof MalformedError)) throw error;
      throw new CorruptFileError(`${file} cannot be understood at record ${this.position}: ${error.message}`);
    }
  }

  /** Only the first preamble matters; later ones are implied by the records in between. */
  #readHead(reader: Reader, file: string): void {
    const { journal, position, sum } = readHead(reader);
    if (journal !== this.#journal)
      throw new CorruptFileError(`${file} belongs to ${journal}, and this is ${this.#journal}`);
    const preamble = reader.bytes();
    this.#positionBefore = position;
    if (this.address.number === 0) {
      this.position = position;
      if (this.#after === null) this.#owner.readPreamble?.(new Reader(preamble));
      else if (position > this.#after)
        throw new CorruptFileError(
          `${file} begins after record ${position}, and before it only ${this.#after} are known: durable records are lost`,
        );
    } else if (position !== this.position || sum !== this.sum)
      throw new CorruptFileError(
        `${file} follows record ${position}, but before it is record ${this.position}, or another one: durable records are lost`,
      );
  }
}

/**
 * Whether a complete later frame follows. It must be searched for, since the broken frame's length is
 * unreliable.
 */
function hasLaterFrame(bytes: Uint8Array, view: DataView, broken: FrameAddress): boolean {
  const numberMax = broken.number + (bytes.length - broken.offset) / FRAME_HEADER_BYTES;
  for (let offset = broken.offset + 1; offset + FRAME_HEADER_BYTES <= bytes.length; offset++) {
    const number = view.getUint32(offset + 12, true);
    if (number <= broken.number || number > numberMax) continue;
    if (frameEnd(bytes, view, { segment: broken.segment, number, offset }) >= 0) return true;
  }
  return false;
}
