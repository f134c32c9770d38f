/**
 * Scans and verifies a segment file. The last write of the last segment may be torn, and is then discarded.
 * Any other invalid data is corruption of durable batches. If no write follows it, corruption of the last
 * write cannot be told from a torn write.
 */
import { CorruptFileError, type Disk } from '../../../src/index.ts';
import { type BatchHead, headsOf } from '../batch.ts';
import { isWriteIntact, MARK_BYTES, type Mark, markAt } from './mark.ts';

export const SCAN_BYTES = 4 << 20;

export interface ScanSource {
  readonly file: string;
  readonly fileBytes: number;
  readonly segment: number;
  readonly headBytes: number;
  /** Size of the write that became durable with the header. */
  readonly firstBytes: number;
  /** The offset at which the next segment starts, or null for the last segment. */
  readonly end: number | null;
  /** Size of a read, unless one write is larger. */
  readonly scanBytes: number;
}

/** The last intact write. */
export interface LastWrite {
  readonly number: number;
  /** Its byte position after the header. */
  readonly position: number;
  readonly bytes: Uint8Array;
}

const NO_BYTES = new Uint8Array(0);

export class SegmentScan {
  readonly #disk: Disk;
  readonly #source: ScanSource;
  readonly #onBatch: (head: BatchHead, position: number) => void;
  readonly #done: (scan: SegmentScan) => void;
  /** The position of the part being read. */
  #position = 0;
  /** The offset after the last batch. */
  #end = 0;
  last: LastWrite;

  /** A batch's `position` counts bytes after the header. Throws `CorruptFileError` from a disk callback. */
  constructor(
    disk: Disk,
    source: ScanSource,
    {
      onBatch,
      done,
    }: { onBatch: (head: BatchHead, position: number) => void; done: (scan: SegmentScan) => void },
  ) {
    this.#disk = disk;
    this.#source = source;
    this.#onBatch = onBatch;
    this.#done = done;
    this.last = { number: source.firstBytes > 0 ? 0 : 1, position: 0, bytes: NO_BYTES };
    this.#fetch(0, source.scanBytes);
  }

  /** The end of the intact writes, in bytes after the header. */
  get dataBytes(): number {
    return this.last.position + this.last.bytes.length;
  }

  #fetch(position: number, bytes: number): void {
    const { file, headBytes } = this.#source;
    this.#position = position;
    this.#disk.readPart(file, headBytes + position, bytes, (error, content) => {
      if (error !== null) throw new CorruptFileError(`${file} cannot be read (${error})`);
      this.#scanPart(content);
    });
  }

  #scanPart(content: Uint8Array): void {
    const { headBytes, fileBytes, end, scanBytes } = this.#source;
    const view = new DataView(content.buffer, content.byteOffset, content.length);
    const isLastPart = headBytes + this.#position + content.length >= fileBytes;
    let at = 0;
    while (at < content.length && (end === null || this.#end < end)) {
      const mark = this.#markAt(content, view, at);
      const size = MARK_BYTES + (mark?.bytes ?? 0);
      if (at + size > content.length && !isLastPart) {
        this.#fetch(this.#position + at, Math.max(scanBytes, size));
        return;
      }
      if (mark === null || !isWriteIntact(content, view, at, mark)) break;
      this.#onWrite(content.subarray(at, at + size), {
        number: mark.number,
        position: this.#position + at,
      });
      at += size;
    }
    if (at === content.length && !isLastPart) this.#fetch(this.#position + at, scanBytes);
    else this.#finish();
  }

  /** The mark at `at`, if it belongs to the next write. */
  #markAt(content: Uint8Array, view: DataView, at: number): Mark | null {
    const mark = markAt(content, view, at);
    const isNext = mark?.segment === this.#source.segment && mark.number === this.last.number + 1;
    return isNext ? mark : null;
  }

  #onWrite(bytes: Uint8Array, location: Omit<LastWrite, 'bytes'>): void {
    this.last = { ...location, bytes };
    for (const { at, head } of headsOf(bytes.subarray(MARK_BYTES))) {
      this.#onBatch(head, location.position + MARK_BYTES + at);
      this.#end = head.baseOffset + head.span;
    }
  }

  /** The intact writes end here. Checks that nothing durable follows. */
  #finish(): void {
    const { file, fileBytes, headBytes, firstBytes, end } = this.#source;
    const at = headBytes + this.dataBytes;
    const damaged = `${file} is damaged at byte ${at}: durable batches are lost`;
    if (end !== null ? this.#end < end : this.dataBytes < firstBytes) throw new CorruptFileError(damaged);
    if (end !== null || at === fileBytes) {
      this.#done(this);
      return;
    }
    this.#disk.readPart(file, at, fileBytes - at, (error, rest) => {
      if (error !== null || this.#wasDurable(rest)) throw new CorruptFileError(damaged);
      this.#done(this);
    });
  }

  /**
   * True if a later mark reports the invalid write as durable. Its length is unknown, so try every position.
   */
  #wasDurable(rest: Uint8Array): boolean {
    const view = new DataView(rest.buffer, rest.byteOffset, rest.length);
    for (let at = 1; at + MARK_BYTES <= rest.length; at++) {
      if (rest[at] !== MARK_BYTES) continue;
      const mark = markAt(rest, view, at);
      if (mark?.segment === this.#source.segment && mark.durable > this.last.number) return true;
    }
    return false;
  }
}
