/**
 * A write-ahead log for any program. Records are buffered, and are durable once `durable` has reached their
 * position; wait for that before acknowledging them.
 *
 * ```ts
 * const journal = new Journal(env, { name: 'log', segmentBytes: 64 << 20, owner });
 * journal.recover(() => …);                    // call first; replays the records to the owner
 * journal.record().string(key).string(value);  // ends where the next record begins
 * const { position } = journal;                // of that record: 1, 2, 3 …
 * journal.flush();                             // at the end of every turn (`onTurnEnd`)
 * journal.dropBefore(position);                // earlier records are no longer needed
 * ```
 *
 * Group commit: records accumulate while a sync is in flight, and are then written as one frame. A frame is
 * written only after the previous one is durable, so only the last can be torn. The files are segments, so
 * that old ones can be dropped.
 *
 * A torn tail is truncated, since it was never durable. Any other corrupt, missing or foreign data makes
 * recovery throw `CorruptFileError`. A full disk only delays writes.
 */
import { assert } from '../../core/errors.ts';
import type { Env } from '../env.ts';
import { Writer } from '../wire/writer.ts';
import { Frame } from './journal/frame.ts';
import type { JournalOwner } from './journal/owner.ts';
import { Recovery, type Segment } from './journal/recovery.ts';
import { SegmentFiles } from './journal/segment-files.ts';
import { writeHead } from './journal/segment-head.ts';
import { Persistence } from './persistence.ts';

/** The part of `Env` that durable state needs. */
export type DurableEnv = Pick<Env<never>, 'id' | 'disk' | 'after' | 'monotonic' | 'log'>;

/** Options of `Journal`. */
export interface JournalOptions {
  /** The prefix of the file names. */
  readonly name: string;
  /** A segment is full at this many bytes. */
  readonly segmentBytes: number;
  /**
   * From this many `bytes` on, a small write extends its segment with zeros. The next writes then change no
   * metadata, so their syncs are faster, but their bytes are written twice. By default, never.
   */
  readonly preallocateFromBytes?: number;
  readonly owner: JournalOwner;
}

/** A frame is sealed at this many bytes, so that sealing and copying it stay short. */
const FRAME_BYTES = 1 << 20;

/** A segmented write-ahead log with group commit. */
export class Journal {
  readonly #env: DurableEnv;
  readonly #owner: JournalOwner;
  readonly #segmentBytes: number;
  readonly #preallocateFromBytes: number;
  readonly #files: SegmentFiles;
  readonly #persistence: Persistence;
  /** NODE/NAME. */
  readonly #journal: string;
  readonly #preamble = new Writer(256);
  /** Durable segments, oldest first. */
  readonly #segments: Segment[] = [];
  /** Collects records. */
  #open = new Frame();
  /** Frames waiting to be written, in order. */
  readonly #sealed: Frame[] = [];
  /** A written frame, for reuse. */
  #spare: Frame | null = null;
  /** The checksum of the last sealed frame. */
  #sum = 0;
  #sealedBytes = 0;
  #durable = 0;
  /** A frame is being written, or the journal has not recovered yet. */
  #isBusy = true;
  #isDropping = false;

  constructor(env: DurableEnv, { name, segmentBytes, preallocateFromBytes, owner }: JournalOptions) {
    this.#env = env;
    this.#owner = owner;
    this.#segmentBytes = segmentBytes;
    this.#preallocateFromBytes = preallocateFromBytes ?? Number.POSITIVE_INFINITY;
    this.#files = new SegmentFiles(env.disk, name);
    this.#journal = `${env.id}/${name}`;
    this.#persistence = new Persistence(env, {
      journal: this.#journal,
      onDiskError: (operation, error) => owner.onDiskError(operation, error),
    });
  }

  /** Position of the last record; 0 if there is none. */
  get position(): number {
    return this.#open.position;
  }

  /** Records up to this position survive any crash. */
  get durable(): number {
    return this.#durable;
  }

  /** The total size of recovered and new records; it only grows. */
  get bytes(): number {
    return this.#sealedBytes + this.#open.size;
  }

  /**
   * Passes the records to the owner, then calls `done`; by then they are durable. The last may never have
   * been reported as durable. Throws `CorruptFileError` from a disk callback. With `after`, the owner already
   * has everything up to that position; only later records are passed, and all of them must exist.
   */
  recover(done: () => void, after: number | null = null): void {
    const [disk, files, owner, journal] = [this.#env.disk, this.#files, this.#owner, this.#journal];
    const host = { disk, files, owner, journal, after };
    const recovery = new Recovery(host, () => {
      assert(this.#open.isEmpty, 'a record was written before the journal had recovered');
      if (recovery.segments.length === 0) {
        this.#beginSegment(1);
        this.#isBusy = false;
        done();
      } else
        this.#persistence.persist(
          'write',
          (answer) => recovery.settle(answer),
          () => this.#resume(recovery, done),
        );
    });
  }

  #resume({ reader, segments, bytes, tornBytes }: Recovery, done: () => void): void {
    const { position, address, end, sum } = reader;
    this.#segments.push(...segments);
    this.#sealedBytes = bytes;
    this.#open.begin({ segment: address.segment, number: address.number + 1, offset: end }, position);
    this.#sum = sum;
    this.#durable = position;
    this.#isBusy = false;
    this.#env.log({ name: 'journal-recovered', journal: this.#journal, position, tornBytes });
    done();
  }

  /** Starts the next record and returns its writer, which must be used at once. */
  record(): Writer {
    if (this.#open.size >= FRAME_BYTES && !this.#open.isEmpty) this.#seal();
    return this.#open.record();
  }

  /**
   * Starts writing the pending records, unless a write is in flight. Call it at the end of every turn, or
   * records made while the disk was busy are not written.
   */
  flush(): void {
    if (this.#isBusy) return;
    const { isEmpty, endOffset, address } = this.#open;
    const isFull = endOffset >= this.#segmentBytes;
    if (!isEmpty && (isFull || this.#sealed.length === 0)) {
      this.#seal();
      // Only at the end of a turn does the owner's state match its records exactly.
      if (isFull) this.#beginSegment(address.segment + 1);
    }
    if (this.#sealed.length > 0) this.#write(this.#sealed[0]!);
  }

  /** Drops whole segments, so a few records before `position` may remain. Call it again as it advances. */
  dropBefore(position: number): void {
    const segments = this.#segments;
    let count = 0;
    while (count + 1 < segments.length && segments[count + 1]!.position < position) count++;
    if (count === 0 || this.#isDropping) return;
    const last = segments.splice(0, count).at(-1)!.number;
    this.#isDropping = true;
    this.#persistence.persist(
      'drop',
      (answer) => this.#files.drop(last, answer),
      () => {
        this.#isDropping = false;
      },
    );
  }

  #seal(): void {
    const sealed = this.#open;
    const { segment, number } = sealed.address;
    sealed.seal();
    this.#sum = sealed.sum;
    this.#sealedBytes += sealed.size;
    this.#sealed.push(sealed);
    this.#open = this.#spare ?? new Frame();
    this.#spare = null;
    this.#open.begin({ segment, number: number + 1, offset: sealed.endOffset }, sealed.position);
  }

  /** The open frame is empty, so it becomes the first of a new segment. */
  #beginSegment(number: number): void {
    const { position } = this.#open;
    const writer = this.#open.begin({ segment: number, number: 1, offset: 0 }, position);
    writeHead({ journal: this.#journal, position, sum: this.#sum }, writer);
    this.#preamble.clear();
    this.#owner.writePreamble?.(this.#preamble);
    writer.bytes(this.#preamble.bytesView());
  }

  #write(frame: Frame): void {
    this.#isBusy = true;
    // The last frame of a full segment ends at or after this offset, so it leaves no zeros behind.
    const zerosEnd = this.#sealedBytes >= this.#preallocateFromBytes ? this.#segmentBytes : 0;
    this.#persistence.persist(
      'write',
      (answer) => this.#files.write(frame, zerosEnd, answer),
      () => this.#written(frame),
    );
  }

  #written(frame: Frame): void {
    const { segment, number } = frame.address;
    if (number === 1) this.#segments.push({ number: segment, position: frame.positionBefore });
    this.#durable = frame.position;
    this.#sealed.shift();
    this.#spare = frame;
    this.#isBusy = false;
    this.#owner.onDurable();
  }
}
