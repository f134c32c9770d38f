/**
 * The log of one partition on a node's disk: batches in the order of their offsets, in segments.
 *
 * ```ts
 * const log = new PartitionLog(env, { name: 'orders-0', segmentBytes: 64 << 20, … });
 * log.recover(() => …);                            // first of all
 * log.append(batches);                             // they have their places already
 * log.flush();                                     // at the end of every turn (`onTurnEnd`)
 * log.synced;                                      // all before it may be acknowledged
 * log.read(offset, { bytesMax, below }, (batches) => …);
 * ```
 *
 * Batches go to the disk as they came, a turn's worth at once, and the end of the log stays in memory for
 * those who follow it. A torn end is cut off, as it never was durable. Anything else that is damaged, missing
 * or another's is a `CorruptFileError`, thrown out of a callback of the disk. On a full disk nothing is lost
 * but time.
 */
import { assert, type DiskError, type DurableEnv, Persistence, writeEnd } from '../../../src/index.ts';
import { headsOf } from '../batch.ts';
import { beginAt } from './begin-at.ts';
import { Chunk, type ChunkSlot } from './chunk.ts';
import { ChunkWriter } from './chunk-writer.ts';
import { Cleaner, type CompactionOptions, type Retention } from './cleaner.ts';
import type { ReadLimits } from './cold-read.ts';
import { Epochs } from './epochs.ts';
import { encodeFooter } from './footer.ts';
import { LogFiles } from './log-files.ts';
import { ProducerReplay } from './producer-replay.ts';
import { ProducerStates } from './producer-states.ts';
import { Recovery } from './recovery.ts';
import { Segment } from './segment.ts';
import { encodeHead } from './segment-head.ts';
import { SegmentReader } from './segment-reader.ts';
import { Segments } from './segments.ts';
import { Slabs } from './slabs.ts';
import { SparseIndex } from './sparse-index.ts';
import { Tail } from './tail.ts';

export interface PartitionLogOwner {
  /** `synced` has grown, or `flush` has more to do at the end of this turn. */
  onSynced(): void;
  /** The disk failed other than by being full: nothing on it can be relied on. */
  onDiskError(operation: string, error: DiskError): void;
}

export interface PartitionLogOptions {
  /** The files' names begin with it. */
  readonly name: string;
  /** A segment is full when it has at least so many bytes. */
  readonly segmentBytes: number;
  /** The index has an entry every so many bytes. */
  readonly indexBytes: number;
  /** Memory for the end of the log; what is not on the disk yet stays in any case. */
  readonly cacheBytes: number;
  /**
   * `before-ack`: what is `synced` survives the failure of the machine. `background`: it survives the death
   * of the program; the machine may lose what was written in the last moments.
   */
  readonly flush: 'before-ack' | 'background';
  readonly owner: PartitionLogOwner;
}

const NO_BYTES = new Uint8Array(0);
/** A chunk takes no more when it has so many bytes. */
const CHUNK_BYTES = 1 << 20;

/** The documentation is at the top of the file. */
export class PartitionLog {
  readonly #env: DurableEnv;
  readonly #options: PartitionLogOptions;
  /** NODE/NAME. */
  readonly #log: string;
  readonly #files: LogFiles;
  readonly #persistence: Persistence;
  readonly #writer: ChunkWriter;
  readonly #tail: Tail;
  readonly #slabs: Slabs;
  readonly #reader: SegmentReader;
  readonly #replay: ProducerReplay;
  readonly #cleaner: Cleaner;
  readonly #segments = new Segments();
  readonly #epochs = new Epochs();
  /** What producers have written. */
  readonly producers = new ProducerStates();
  /** What was appended last, written or not; null: nothing since the start. */
  #open: Chunk | null = null;
  /** Where to go on after the start. */
  #resumed: ChunkSlot | null = null;
  #end = 0;
  #synced = 0;

  constructor(env: DurableEnv, options: PartitionLogOptions) {
    const { name, cacheBytes, owner } = options;
    const log = `${env.id}/${name}`;
    this.#env = env;
    this.#options = options;
    this.#log = log;
    this.#files = new LogFiles(env.disk, name);
    this.#persistence = new Persistence(env, {
      journal: log,
      onDiskError: (operation, error) => owner.onDiskError(operation, error),
    });
    this.#tail = new Tail(cacheBytes);
    this.#slabs = new Slabs(cacheBytes);
    const parts = {
      ...{ env, disk: env.disk, log, files: this.#files, persistence: this.#persistence, tail: this.#tail },
      ...{ segments: this.#segments, epochs: this.#epochs, producers: this.producers },
    };
    this.#writer = new ChunkWriter({
      ...parts,
      flush: options.flush,
      headOf: (segment, firstBytes) => this.#headOf(segment, firstBytes),
      onWritten: (chunk) => this.#onWritten(chunk),
    });
    this.#reader = new SegmentReader({ ...parts, indexBytes: options.indexBytes });
    this.#replay = new ProducerReplay({
      ...parts,
      end: () => this.#end,
      onDone: () => owner.onSynced(),
      read: (from, limits, done) => this.read(from, limits, done),
    });
    const { segmentBytes } = options;
    const roll = () => this.#beginSegment(this.#end);
    this.#cleaner = new Cleaner({ ...parts, segmentBytes, reader: this.#reader, roll });
  }

  /** First offset that is still there. */
  get start(): number {
    return this.#segments.first?.base ?? 0;
  }

  /** Offset behind the last batch. */
  get end(): number {
    return this.#end;
  }

  /** All before it is durable. */
  get synced(): number {
    return this.#synced;
  }

  /** Of the last batch; 0: none. */
  get lastEpoch(): number {
    return this.#epochs.last;
  }

  get bytes(): number {
    return this.#segments.bytes + this.#writer.bytes;
  }

  /** No key is there twice before this offset; 0: the log has not been compacted. */
  get cleanTo(): number {
    return Math.max(0, ...[...this.#segments].map(({ cleanTo }) => cleanTo));
  }

  /** Grows when a compaction has taken away deletions or ends of transactions. */
  get forgets(): number {
    return this.#segments.forgets;
  }

  /**
   * Whether a reader who has all before this offset and goes on there misses a deletion or the end of a
   * transaction: then he must begin again. `since`: what `forgets` was when he began with the log's start;
   * -1: nobody knows.
   */
  hasForgotten(offset: number, since: number): boolean {
    return offset > this.start && this.#segments.hasForgotten(offset, since);
  }

  /** To be called first of all. Throws `CorruptFileError` out of a callback of the disk. */
  recover(done: () => void): void {
    const host = {
      ...{ disk: this.#env.disk, files: this.#files, log: this.#log, indexBytes: this.#options.indexBytes },
      ...{ epochs: this.#epochs, producers: this.producers },
    };
    const recovery = new Recovery(host, () => {
      if (recovery.segments.length === 0) {
        this.#beginSegment(0);
        done();
      } else
        this.#persistence.persist(
          'write',
          (answer) => recovery.settle(answer),
          () => this.#resume(recovery, done),
        );
    });
  }

  #resume(recovery: Recovery, done: () => void): void {
    const { segments, scanned, lastWrite, tornBytes } = recovery;
    this.#segments.add(...segments);
    const last = segments.at(-1)!;
    this.#end = last.end;
    this.#synced = last.end;
    this.#writer.resume({ segment: last.number, number: lastWrite });
    this.#resumed = { segment: last, number: lastWrite + 1, position: last.dataBytes };
    for (const segment of scanned) this.#writeFooter(segment);
    for (const { since, number } of segments) this.#files.removeFrom(since, number);
    this.#files.removeFrom(0, this.#files.dropped + 1);
    this.#env.log({ name: 'log-recovered', log: this.#log, end: last.end, tornBytes });
    done();
  }

  /**
   * Whole batches that have their places already (`place`) and follow `end`, with epochs that never fall.
   * They are copied, and not checked: that is for whoever lets them in.
   */
  append(batches: Uint8Array): void {
    const chunk = this.#chunkFor();
    const { index } = chunk.segment;
    const { producers } = this;
    const position = chunk.position + chunk.bytes;
    let end = this.#end;
    for (const { at, head } of headsOf(batches)) {
      assert(head.baseOffset === end, `a batch has offset ${head.baseOffset}, and the log ends with ${end}`);
      this.#epochs.add(head.epoch, end);
      index.add({ offset: end, position: position + at }, head.timeMs);
      if (!producers.isBehind) producers.apply(head);
      end += head.span;
    }
    chunk.add(batches, end);
    chunk.segment.end = end;
    this.#end = end;
  }

  /** The one that takes the next batches. */
  #chunkFor(): Chunk {
    const open = this.#open;
    const next = (open?.next ?? this.#resumed)!;
    if (next.position >= this.#options.segmentBytes) return this.#beginSegment(this.#end);
    if (open !== null && !open.isSealed && open.bytes < CHUNK_BYTES) return open;
    return this.#beginChunk(new Chunk({ ...next, base: this.#end }, this.#slabs));
  }

  #beginChunk(chunk: Chunk): Chunk {
    this.#open = chunk;
    this.#writer.add(chunk);
    this.#tail.add(chunk);
    return chunk;
  }

  /** It is there when its first chunk is written. */
  #beginSegment(base: number): Chunk {
    const index = new SparseIndex(this.#options.indexBytes);
    const number = this.#writer.lastSegment + 1;
    const since = (this.#segments.last?.number ?? 0) + 1;
    const segment = new Segment({ number, since, base, index });
    this.#segments.add(segment);
    if (!this.producers.isBehind) this.#replay.keepContext();
    return this.#beginChunk(new Chunk({ segment, number: 1, position: 0, base }, this.#slabs));
  }

  #headOf(segment: Segment, firstBytes: number): Uint8Array {
    const { number, since, base, cleanTo, context } = segment;
    return encodeHead({ log: this.#log, number, since, base, cleanTo, context: context! }, firstBytes);
  }

  /**
   * To be called at the end of every turn: begins to write what is new, unless the disk is still busy with
   * what came before.
   */
  flush(): void {
    this.#writer.flush();
    this.#slabs.endTurn();
  }

  #onWritten(chunk: Chunk): void {
    if (chunk.number === 1 && !chunk.isDropped) this.#onCreated(chunk.segment);
    if (!chunk.isDropped) {
      this.#tail.onWritten(chunk);
      this.#synced = Math.max(this.#synced, chunk.end);
    }
    this.#options.owner.onSynced();
  }

  #onCreated(segment: Segment): void {
    const before = this.#segments.before(segment);
    if (before?.hasFooter === false) this.#writeFooter(before);
    this.#files.removeFrom(segment.since, segment.number);
  }

  /** Nothing depends on it but the time that a restart takes. */
  #writeFooter(segment: Segment): void {
    segment.hasFooter = true;
    const bytes = encodeFooter(segment, this.producers.abortedBy(segment.base, segment.end));
    const file = this.#files.current(segment.number);
    writeEnd(this.#env.disk, { file, offset: segment.headBytes + segment.dataBytes, bytes }, () => {});
  }

  /**
   * KIP-101: the largest epoch in the log that is not above `epoch`, and the offset behind its last batch.
   */
  endOfEpoch(epoch: number): { epoch: number; end: number } {
    return this.#epochs.endOf(epoch, this);
  }

  /**
   * Drops all from this offset on, which must be a boundary of batches; where a compaction has merged the
   * batches on both sides of it, these go too. What is appended then takes the place; a crash leaves the log
   * as it was, or cut, or cut and grown. Until `producers` is ready again, a leader cannot judge batches.
   */
  truncate(offset: number): void {
    if (offset === this.#end) return;
    const at = this.#segments.at(offset);
    const to = at !== undefined && at.cleanTo > 0 ? at.index.find(offset)!.offset : offset;
    assert(
      to >= this.start && to < this.#end,
      `${to} is not in the log, which is [${this.start}, ${this.#end})`,
    );
    const source = this.#replay.sourceFor(to);
    this.#cut(to);
    this.#epochs.truncate(to);
    this.producers.forget();
    this.#beginSegment(to);
    this.#replay.start(source);
  }

  #cut(to: number): void {
    this.#writer.truncate(to);
    this.#tail.truncate(to);
    this.#segments.truncate(to);
    this.#end = to;
    this.#synced = Math.min(this.#synced, to);
  }

  /** The log begins anew and empty at this offset: this replica was behind the start of its leader's log. */
  reset(start: number): void {
    this.#replay.stop();
    this.#cut(0);
    this.#epochs.clear();
    this.producers.reset(start);
    this.#end = start;
    this.#synced = start;
    this.#beginSegment(start);
  }

  /**
   * Whole batches from the one that holds `from` on, at least one; none where that is not in the log, or not
   * below `below`. One that belongs to no producer begins with `from`. They may come within this call, and
   * are valid until the end of the turn in which they come.
   */
  read(from: number, { bytesMax, below }: ReadLimits, done: (batches: Uint8Array) => void): void {
    const limits = { bytesMax, below: Math.min(below, this.#end) };
    if (from >= limits.below || from < this.start) {
      done(NO_BYTES);
      return;
    }
    const found = this.#tail.read(from, limits);
    if (found !== null) done(beginAt(found, from));
    else
      this.#reader.read(this.#segments.at(from)!, { ...limits, from }, (batches) => {
        if (batches === null) this.read(from, { bytesMax, below }, done);
        else done(beginAt(batches, from));
      });
  }

  /** The first offset whose batch is not older than this, or one a little before it. */
  offsetAt(timeMs: number): number {
    const segment = [...this.#segments].find(({ index }) => index.latestMs >= timeMs);
    return segment?.index.findTime(timeMs) ?? this.#end;
  }

  /** Removes whole segments before the offset; none while `producers` is not ready. */
  dropBefore(offset: number): void {
    this.#cleaner.dropBefore(offset);
  }

  /** Whole segments go that are too old or too much, all before the offset `below`; and idle producers. */
  retain(retention: Retention): void {
    this.#cleaner.retain(retention);
  }

  /**
   * Log compaction: of each key only the last value stays, tombstones and markers of transactions until they
   * are so old, aborted records not at all. Full segments before the offset `below` take part, and only when
   * as much is new as was left the last time. Work goes on meanwhile.
   */
  compact(options: CompactionOptions, done: () => void): void {
    this.#cleaner.compact(options, done);
  }

  /** Writes nothing any more, and says nothing: somebody else may open the files, or nobody needs them. */
  close(): void {
    this.#persistence.stop();
    this.#replay.stop();
  }
}
