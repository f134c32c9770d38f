/**
 * The files of a partition's log. Each segment's header names the first segment number that it replaces, so
 * the chain can be followed back from the last file. A lost file can therefore be told from a deleted one.
 *
 *   NAME-000004.dropped   empty; retention dropped all segments up to this one
 *   NAME-000005           full; a later segment exists
 *   NAME-000008.open      the active segment; it may replace 6 and 7
 *   NAME-000009.new       temporary; ignored by recovery
 */
import {
  CorruptFileError,
  type Disk,
  type DiskDone,
  inOrder,
  numberedFile,
  numbersOf,
  writeEnd,
} from '../../../src/index.ts';

type Suffix = '' | '.open' | '.new' | '.dropped';

export class LogFiles {
  readonly #disk: Disk;
  readonly #name: string;
  /** The segments whose files exist, including obsolete ones. */
  readonly #present = new Set<number>();
  /** The first segment whose file has the `.open` suffix. */
  #firstOpen = 1;
  #dropped = 0;

  constructor(disk: Disk, name: string) {
    this.#disk = disk;
    this.#name = name;
  }

  #file(segment: number, suffix: Suffix): string {
    return numberedFile(this.#name, segment, suffix);
  }

  /** The segment's current file name. */
  current(segment: number): string {
    return this.#file(segment, segment < this.#firstOpen ? '' : '.open');
  }

  /** The temporary file for a new or replacement segment. */
  temporary(segment: number): string {
    return this.#file(segment, '.new');
  }

  /** The last segment dropped by retention, or 0. */
  get dropped(): number {
    return this.#dropped;
  }

  /** Takes the directory listing and returns the last segment, or 0 if there is none. */
  recover(names: readonly string[]): number {
    const segments = (suffix: Suffix) => numbersOf(names, this.#name, suffix);
    const [full, open, dropped] = [segments(''), segments('.open'), segments('.dropped')];
    this.#dropped = Math.max(0, ...dropped);
    for (const each of segments('.new')) this.#disk.remove(this.temporary(each));
    for (const each of dropped) if (each < this.#dropped) this.#disk.remove(this.#file(each, '.dropped'));
    for (const each of [...full, ...open]) this.#present.add(each);
    const last = Math.max(this.#dropped, ...this.#present);
    if (last > 0 && !open.includes(last)) throw this.#missing(last + 1);
    for (const each of open)
      if (each < last) this.#disk.rename(this.#file(each, '.open'), this.#file(each, ''));
    this.#firstOpen = Math.max(1, last);
    return last;
  }

  /** Throws if the segment's file is missing. */
  expect(segment: number): void {
    if (!this.#present.has(segment)) throw this.#missing(segment);
  }

  #missing(segment: number): CorruptFileError {
    const file = this.#file(segment, '');
    return new CorruptFileError(`${file} is missing: its batches were durable and are lost`);
  }

  /** Creates a segment durably, and only then marks the previous one as full. */
  create(segment: number, bytes: Uint8Array, done: DiskDone): void {
    const disk = this.#disk;
    const temporary = this.temporary(segment);
    inOrder(
      [
        (next) => writeEnd(disk, { file: temporary, offset: 0, bytes }, next),
        (next) => disk.rename(temporary, this.#file(segment, '.open'), next),
        (next) => {
          // A retry after a full disk may find the rename already done.
          const isOnlyOpen = this.#firstOpen === segment || !this.#present.has(segment - 1);
          this.#present.add(segment);
          this.#firstOpen = segment;
          if (isOnlyOpen) next(null);
          else disk.rename(this.#file(segment - 1, '.open'), this.#file(segment - 1, ''), next);
        },
        (next) => disk.syncDir(next),
      ],
      done,
    );
  }

  /** Replaces a full segment with its synced temporary file. Durable after `syncDir`. */
  replace(segment: number): void {
    this.#disk.rename(this.temporary(segment), this.#file(segment, ''));
  }

  /** Removes the files of segments in [first, end), which have been durably replaced. */
  removeFrom(first: number, end: number): void {
    for (const each of this.#present) {
      if (each < first || each >= end) continue;
      this.#disk.remove(this.current(each));
      this.#present.delete(each);
    }
  }

  /**
   * Drops this full segment and all earlier ones. The rename is made durable before any removal, so a crash
   * leaves only obsolete files.
   */
  drop(segment: number, done: DiskDone): void {
    const disk = this.#disk;
    const marker = this.#file(segment, '.dropped');
    const before = this.#dropped;
    this.#present.delete(segment);
    inOrder(
      [
        (next) => disk.rename(this.#file(segment, ''), marker, next),
        (next) => disk.syncDir(next),
        (next) => {
          this.#dropped = segment;
          if (before > 0) disk.remove(this.#file(before, '.dropped'));
          this.removeFrom(0, segment);
          disk.truncate(marker, 0, next);
        },
      ],
      done,
    );
  }
}
