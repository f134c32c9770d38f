/**
 * Reads a journal back, prefetching the next segment. A node can die between a write and its sync, so the
 * last frame may only be in the page cache; it is written again, and anything after it is truncated.
 */
import type { Disk, DiskDone, DiskError } from '../../disk.ts';
import { CorruptFileError } from '../corrupt-file.ts';
import { inOrder } from '../in-order.ts';
import { writeEnd } from '../replace-file.ts';
import type { SegmentFiles } from './segment-files.ts';
import { SegmentReader, type SegmentReaderOptions } from './segment-reader.ts';

/** A complete segment on disk. */
export interface Segment {
  readonly number: number;
  /** Position of the last record before it. */
  readonly position: number;
}

export interface RecoveryHost extends SegmentReaderOptions {
  readonly disk: Disk;
  readonly files: SegmentFiles;
}

export class Recovery {
  readonly #host: RecoveryHost;
  readonly #done: () => void;
  #numbers: readonly number[] = [];
  #lastFrame = new Uint8Array(0);
  /** Where the journal ends. */
  readonly reader: SegmentReader;
  /** Oldest first; empty for a new journal. */
  readonly segments: Segment[] = [];
  tornBytes = 0;
  /** The total size of all segments. */
  bytes = 0;

  /** `done` is called once, when the owner has all records. */
  constructor(host: RecoveryHost, done: () => void) {
    this.#host = host;
    this.#done = done;
    this.reader = new SegmentReader(host);
    host.disk.list((error, names) => {
      if (error !== null) throw unreadable('the folder of the journal', error);
      this.#numbers = host.files.recover(names);
      if (this.#numbers.length === 0) this.#finish();
      else this.#fetch(0);
    });
  }

  #fetch(index: number): void {
    const file = this.#fileAt(index);
    this.#host.disk.read(file, (error, content) => {
      if (error !== null) throw unreadable(file, error);
      const isLast = index === this.#numbers.length - 1;
      if (!isLast) this.#fetch(index + 1);
      this.#take(index, content);
      if (isLast) this.#end(content);
    });
  }

  #fileAt(index: number): string {
    const isLast = index === this.#numbers.length - 1;
    return this.#host.files.file(this.#numbers[index]!, isLast ? '.open' : '');
  }

  #take(index: number, content: Uint8Array): void {
    const { reader } = this;
    const number = this.#numbers[index]!;
    const isLast = index === this.#numbers.length - 1;
    const position = reader.read({ segment: number, file: this.#fileAt(index), content, isLast });
    this.segments.push({ number, position });
    this.bytes += content.length;
  }

  #end(content: Uint8Array): void {
    const { end, address } = this.reader;
    this.tornBytes = content.length - end;
    this.#lastFrame = content.slice(address.offset, end);
    this.#finish();
  }

  #finish(): void {
    const { after, journal } = this.#host;
    const { position } = this.reader;
    if (position < (after ?? 0))
      throw new CorruptFileError(
        `the journal ${journal} ends with record ${position}, but ${after} were durable: the others are lost`,
      );
    this.#done();
  }

  /** Makes what was read durable, including the directory entries. */
  settle(done: DiskDone): void {
    const { disk, files } = this.#host;
    const { address } = this.reader;
    const file = files.file(address.segment, '.open');
    inOrder(
      [
        (next) => writeEnd(disk, { file, offset: address.offset, bytes: this.#lastFrame }, next),
        (next) => disk.syncDir(next),
      ],
      done,
    );
  }
}

function unreadable(what: string, error: DiskError): CorruptFileError {
  return new CorruptFileError(`${what} cannot be read (${error})`);
}
