/**
 * A write-ahead log on a node's disk, for any program. Records are written into a buffer, and are durable
 * when `durable` has reached their position: whoever acknowledges something waits for that.
 *
 * ```ts
 * const journal = new Journal(env, { name: 'log', segmentBytes: 64 << 20, owner });
 * journal.recover(() => …);                    // first of all: gives the owner the records that there are
 * journal.record().string(key).string(value);  // ends where the next record begins
 * const { position } = journal;                // of that record: 1, 2, 3 …
 * journal.flush();                             // at the end of every turn (`onTurnEnd`)
 * journal.dropBefore(position);                // what came before this record is needed no more
 * ```
 *
 * Group commit: records collect while a sync is under way, and then go out together as one frame. A frame is
 * written only after the one before it is durable, so that only the last one can be torn. The files are
 * segments, so that old ones can go. They are not filled with zeros ahead of their use: that makes a small
 * sync a fifth faster, and writes everything twice.
 *
 * A torn end is cut off, as it never was durable. Anything else that is damaged, missing or another's is a
 * `CorruptFileError` thrown by recovery, and ends the program. On a full disk nothing is lost but time.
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

/** What of the world durable state needs. */
export type DurableEnv = Pick<Env<never>, 'id' | 'disk' | 'after' | 'monotonic' | 'log'>;

/** How a journal is kept. */
export interface JournalOptions {
  /** The files' names begin with it. */
  readonly name: string;
  /** A segment is full when it has at least so many bytes. */
  readonly segmentBytes: number;
  readonly owner: JournalOwner;
}

/** A frame takes no more records when it has so many bytes: to seal and copy it must not take long. */
const FRAME_BYTES = 1 << 20;

/** The documentation is at the top of the file. */
export class Journal {
  readonly #env: DurableEnv;
  readonly #owner: JournalOwner;
  readonly #segmentBytes: number;
  readonly #files: SegmentFiles;
  readonly #persistence: Persistence;
  /** NODE/NAME. */
  readonly #journal: string;
  readonly #preamble = new Writer(256);
  /** Durable segments, oldest first. */
  readonly #segments: Segment[] = [];
  /** Collects records. */
  #open = new Frame();
  /** Frames on their way to the disk, in order. */
  readonly #sealed: Frame[] = [];
  /** One that was written, to be used again. */
  #spare: Frame | null = null;
  /** Of the last sealed frame. */
  #sum = 0;
  #sealedBytes = 0;
  #durable = 0;
  /** A frame is being written, or the journal has not recovered yet. */
  #isBusy = true;
  #isDropping = false;

  constructor(env: DurableEnv, { name, segmentBytes, owner }: JournalOptions) {
    this.#env = env;
    this.#owner = owner;
    this.#segmentBytes = segmentBytes;
    this.#files = new SegmentFiles(env.disk, name);
    this.#journal = `${env.id}/${name}`;
    this.#persistence = new Persistence(env, {
      journal: this.#journal,
      onDiskError: (operation, error) => owner.onDiskError(operation, error),
    });
  }

  /** Position of the last record; 0: there is none yet. */
  get position(): number {
    return this.#open.position;
  }

  /** No crash can take away the records up to this position. */
  get durable(): number {
    return this.#durable;
  }

  /** Size of all that was found by `recover` and recorded since: only grows. */
  get bytes(): number {
    return this.#sealedBytes + this.#open.size;
  }

  /**
   * Gives the records to the owner, and then calls `done`; they are durable by then. Records that nobody was
   * told to be durable may be among the last. Throws `CorruptFileError` out of a callback of the disk.
   *
   * `after`: the owner has all up to this position from elsewhere, so that only what follows is given, and
   * all of that must be there.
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
    const { position, place, end, sum } = reader;
    this.#segments.push(...segments);
    this.#sealedBytes = bytes;
    this.#open.begin({ segment: place.segment, number: place.number + 1, offset: end }, position);
    this.#sum = sum;
    this.#durable = position;
    this.#isBusy = false;
    this.#env.log({ name: 'journal-recovered', journal: this.#journal, position, tornBytes });
    done();
  }

  /** Begins the next record and gives its writer, to be used at once. */
  record(): Writer {
    if (this.#open.size >= FRAME_BYTES && !this.#open.isEmpty) this.#seal();
    return this.#open.record();
  }

  /**
   * Begins to write what was recorded, if nothing is being written. To be called at the end of every turn:
   * what was recorded while the disk was busy waits for it.
   */
  flush(): void {
    if (this.#isBusy) return;
    const { isEmpty, endOffset, place } = this.#open;
    const isFull = endOffset >= this.#segmentBytes;
    if (!isEmpty && (isFull || this.#sealed.length === 0)) {
      this.#seal();
      // Only here, at the end of a turn, is the owner's state just what the records so far have made it.
      if (isFull) this.#beginSegment(place.segment + 1);
    }
    if (this.#sealed.length > 0) this.#write(this.#sealed[0]!);
  }

  /** Whole segments go, so that a few records before `position` may stay. Call it again as it grows. */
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
    const { segment, number } = sealed.place;
    sealed.seal();
    this.#sum = sealed.sum;
    this.#sealedBytes += sealed.size;
    this.#sealed.push(sealed);
    this.#open = this.#spare ?? new Frame();
    this.#spare = null;
    this.#open.begin({ segment, number: number + 1, offset: sealed.endOffset }, sealed.position);
  }

  /** What is open is empty, and begins a segment instead. */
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
    this.#persistence.persist(
      'write',
      (answer) => this.#files.write(frame, answer),
      () => this.#written(frame),
    );
  }

  #written(frame: Frame): void {
    const { segment, number } = frame.place;
    if (number === 1) this.#segments.push({ number: segment, position: frame.positionBefore });
    this.#durable = frame.position;
    this.#sealed.shift();
    this.#spare = frame;
    this.#isBusy = false;
    this.#owner.onDurable();
  }
}
