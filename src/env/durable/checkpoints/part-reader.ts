/**
 * Reads and verifies the parts of a checkpoint range by range, which bounds both memory and the length of a
 * turn.
 */
import type { Disk, DiskError } from '../../disk.ts';
import { CorruptFileError } from '../corrupt-file.ts';
import { type PartConsumer, PartStream, partBytes } from './part-stream.ts';
import type { PartsEnd } from './part-writer.ts';

/** The size of a read, unless a part is larger. */
const RANGE_BYTES = 1 << 20;

/** Called once, if the file is corrupt. */
export type PartsDone = (error: CorruptFileError | null) => void;

export class PartReader {
  readonly #disk: Disk;
  readonly #from: PartsEnd;
  readonly #parts: PartStream;
  readonly #done: PartsDone;

  constructor(disk: Disk, from: PartsEnd, { take, done }: { take: PartConsumer; done: PartsDone }) {
    this.#disk = disk;
    this.#from = from;
    this.#parts = new PartStream(take);
    this.#done = done;
  }

  /** Reads the next range, of at most this many bytes. */
  read(bytes = RANGE_BYTES): void {
    const { file } = this.#from;
    const offset = this.#parts.bytes;
    const length = Math.min(bytes, this.#from.bytes - offset);
    if (length > 0)
      this.#disk.readPart(file, offset, length, (error, range) => this.#onRange(error, range, length));
    else if (this.#parts.sum === this.#from.sum) this.#done(null);
    else this.#done(new CorruptFileError(`${file} does not have the checksum that was recorded for it`));
  }

  #onRange(error: DiskError | null, range: Uint8Array, length: number): void {
    const { file, bytes } = this.#from;
    const offset = this.#parts.bytes;
    if (error !== null) this.#done(new CorruptFileError(`${file} cannot be read (${error})`));
    else if (range.length < length)
      this.#done(new CorruptFileError(`${file} has ${offset + range.length} bytes instead of ${bytes}`));
    else {
      const taken = this.#parts.takeWhole(range);
      const next = taken === 0 ? partBytes(range, 0) : RANGE_BYTES;
      if (taken === null || (taken === 0 && next > bytes - offset))
        this.#done(new CorruptFileError(`${file} is damaged at byte ${this.#parts.bytes}, or behind it`));
      else this.read(next);
    }
  }
}
