/**
 * The files of a journal. Each segment's state is in its name, because a rename is atomic and needs no space.
 * Recovery can thus distinguish a missing segment from one that was dropped or never started:
 *
 *     NAME-000004.dropped   an empty marker: segments up to this one were dropped on purpose
 *     NAME-000005           a full segment, which must have a successor
 *     NAME-000006.open      the active segment
 *     NAME-000007.new       being created; ignored by recovery
 */
import type { Disk, DiskDone, DiskError } from '../../disk.ts';
import { CorruptFileError } from '../corrupt-file.ts';
import { inOrder } from '../in-order.ts';
import { numberedFile, numbersOf } from '../numbered-file.ts';
import { writeEnd } from '../replace-file.ts';
import type { Frame } from './frame.ts';

type Suffix = '' | '.open' | '.new' | '.dropped';

/**
 * A small frame is padded to this size. More would hide where the last write is: corruption faults spare only
 * this much of the end of a file.
 */
const PADDED_BYTES = 16 << 10;

export class SegmentFiles {
  readonly #disk: Disk;
  readonly #name: string;
  /** The last segment that was dropped; 0: none. */
  #dropped = 0;
  /** Cached: formatting the name again for each write is measurable in the simulator. */
  #open = { segment: 0, file: '' };
  /** How far the open segment has been written, zeros included. */
  #allocated = 0;

  constructor(disk: Disk, name: string) {
    this.#disk = disk;
    this.#name = name;
  }

  /** The file name; by default that of a full segment. */
  file(segment: number, suffix: Suffix = ''): string {
    return numberedFile(this.#name, segment, suffix);
  }

  /**
   * Finds the segments among all files, and cleans up after a crash. Throws `CorruptFileError` if one is
   * missing.
   */
  recover(names: readonly string[]): readonly number[] {
    const segments = (suffix: Suffix) => numbersOf(names, this.#name, suffix);
    const [full, open, dropped] = [segments(''), segments('.open'), segments('.dropped')];
    this.#dropped = Math.max(0, ...dropped);
    const found = [...full, ...open].filter((each) => each > this.#dropped).sort((a, b) => a - b);
    const last = found.at(-1) ?? this.#dropped;
    for (let segment = this.#dropped + 1; segment <= last; segment++)
      if (!found.includes(segment)) throw this.#missing(segment);
    if (last > 0 && !open.includes(last)) throw this.#missing(last + 1);
    for (const each of open) if (each < last) this.#disk.rename(this.file(each, '.open'), this.file(each));
    for (const each of full) if (each <= this.#dropped) this.#disk.remove(this.file(each));
    for (const each of dropped) if (each < this.#dropped) this.#disk.remove(this.file(each, '.dropped'));
    return found;
  }

  #missing(segment: number): CorruptFileError {
    return new CorruptFileError(`${this.file(segment)} is missing: its records were durable and are lost`);
  }

  /**
   * Makes a frame durable, at the end of its segment or as the start of a new one. It may be followed by
   * zeros up to `zerosEnd`, which recovery drops like a torn write.
   */
  write(frame: Frame, zerosEnd: number, done: DiskDone): void {
    const { segment, number, offset } = frame.address;
    if (number === 1) {
      this.#allocated = 0;
      this.#create(frame, done);
      return;
    }
    if (this.#open.segment !== segment) this.#open = { segment, file: this.file(segment, '.open') };
    const { file } = this.#open;
    let failure: DiskError | null = null;
    const bytes = this.#padded(frame, zerosEnd);
    // Not an append: a full disk may have accepted part of an earlier attempt.
    this.#disk.write(file, offset, bytes, (error) => {
      failure = error;
      if (error === null) this.#allocated = Math.max(this.#allocated, offset + bytes.length);
    });
    this.#disk.sync(file, (error) => done(failure ?? error));
  }

  #padded({ address, bytes, endOffset }: Frame, zerosEnd: number): Uint8Array {
    const size = Math.min(PADDED_BYTES, zerosEnd - address.offset);
    if (endOffset <= this.#allocated || 2 * bytes.length > size) return bytes;
    const padded = new Uint8Array(size);
    padded.set(bytes);
    return padded;
  }

  /** The new segment must exist before the previous one is marked full; renames become durable in order. */
  #create({ address, bytes }: Frame, done: DiskDone): void {
    const { segment } = address;
    const disk = this.#disk;
    const aside = this.file(segment, '.new');
    inOrder(
      [
        (next) => writeEnd(disk, { file: aside, offset: 0, bytes }, next),
        (next) => disk.rename(aside, this.file(segment, '.open'), next),
        (next) => {
          if (segment === 1) next(null);
          else disk.rename(this.file(segment - 1, '.open'), this.file(segment - 1), next);
        },
        (next) => disk.syncDir(next),
      ],
      done,
    );
  }

  /**
   * Drops all segments up to this one, which is full. Its new name is durable before anything is removed: a
   * crash in between leaves files that `recover` removes.
   */
  drop(segment: number, done: DiskDone): void {
    const disk = this.#disk;
    const marker = this.file(segment, '.dropped');
    inOrder(
      [
        (next) => disk.rename(this.file(segment), marker, next),
        (next) => disk.syncDir(next),
        (next) => {
          this.#removeUpTo(segment);
          disk.truncate(marker, 0, next);
        },
      ],
      done,
    );
  }

  #removeUpTo(segment: number): void {
    if (this.#dropped > 0) this.#disk.remove(this.file(this.#dropped, '.dropped'));
    while (++this.#dropped < segment) this.#disk.remove(this.file(this.#dropped));
  }
}
