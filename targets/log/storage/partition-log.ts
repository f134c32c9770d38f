/**
 * The on-disk log of one partition: batches in offset order, split into segments.
 *
 * ```ts
 * const log = new PartitionLog(env, { name: 'orders-0', segmentBytes: 64 << 20, … });
 * log.recover(() => …); // call first
 * log.append(batches); // offsets are already assigned
 * log.flush(); // at the end of every turn
 * log.synced; // everything below it may be acknowledged
 * log.read(offset, { bytesMax, below }, (batches) => …);
 * ```
 *
 * Batches are written unchanged, one write per turn, and the tail is cached in memory. Recovery truncates a
 * torn tail. Any other corrupt, missing or foreign file causes a `CorruptFileError`, thrown from a disk
 * callback. A full disk delays writes but loses nothing.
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
import { SCAN_BYTES } from './segment-scan.ts';
import { Segments } from './segments.ts';
import { Slabs } from './slabs.ts';
import { SparseIndex } from './sparse-index.ts';
import { Tail } from './tail.ts';

export interface PartitionLogOwner {
  /** `synced` has advanced, or `flush` has more work at the end of this turn. */
  onSynced(): void;
  /** The disk failed with an error other than being full, so its contents are unknown. */
  onDiskError(operation: string, error: DiskError): void;
}

export interface PartitionLogOptions {
  /** The prefix of the file names. */
  readonly name: string;
  /** A segment rolls once it reaches this size. */
  readonly segmentBytes: number;
  /** Bytes between index entries. */
  readonly indexBytes: number;
  /** Size of the reads with which recovery scans a segment. */
  readonly scanBytes?: number;
  /** Size of the tail cache. Unwritten batches are always retained. */
  readonly cacheBytes: number;
  /**
   * With `before-ack`, data below `synced` survives a power failure. With `background`, it survives a process
   * crash, but a power failure can lose the latest writes.
   */
  readonly flush: 'before-ack' | 'background';
  readonly owner: PartitionLogOwner;
}

const NO_BYTES = new Uint8Array(0);
/** A chunk is closed at this size. */
const CHUNK_BYTES = 1 << 20;

/** See the top of this file. */
export class PartitionLog {
  readonly #env: DurableEnv;
  readonly #options: PartitionLogOptions;
  /** The log's name, as NODE/NAME. */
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
  /** Producer state derived from the log. */
  readonly producers = new ProducerStates();
  /** The chunk last appended to, or null if there is none since startup. */
  #open: Chunk | null = null;
  /** Where the first write after recovery goes. */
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
    const roll = () => this.#startSegment(this.#end);
    this.#cleaner = new Cleaner({ ...parts, segmentBytes, reader: this.#reader, roll });
  }

  /** The log start offset. */
  get start(): number {
    return this.#segments.first?.base ?? 0;
  }

  /** The log end offset: the offset after the last batch. */
  get end(): number {
    return this.#end;
  }

  /** Everything below this offset is durable. */
  get synced(): number {
    return this.#synced;
  }

  /** The leader epoch of the last batch, or 0. */
  get lastEpoch(): number {
    return this.#epochs.last;
  }

  get bytes(): number {
    return this.#segments.bytes + this.#writer.bytes;
  }

  /** No key occurs twice before this offset. 0 if the log has not been compacted. */
  get cleanTo(): number {
    return Math.max(0, ...[...this.#segments].map(({ cleanTo }) => cleanTo));
  }

  /** For invariants. */
  get segments(): Iterable<Readonly<Segment>> {
    return this.#segments;
  }

  /** For invariants. */
  get tail(): Pick<Tail, 'read'> {
    return this.#tail;
  }

  /** Increases whenever compaction purges tombstones or transaction markers. */
  get purgeCount(): number {
    return this.#segments.purgeCount;
  }

  /**
   * True if a reader resuming at `offset` would miss a purged tombstone or marker, and so must start over.
   * `since` is `purgeCount` from when the reader was at the log's start, or -1 if unknown.
   */
  hasPurged(offset: number, since: number): boolean {
    return offset > this.start && this.#segments.hasPurged(offset, since);
  }

  /** Call first. Throws `CorruptFileError` from a disk callback. */
  recover(done: () => void): void {
    const host = {
      ...{ disk: this.#env.disk, files: this.#files, log: this.#log, indexBytes: this.#options.indexBytes },
      ...{
        epochs: this.#epochs,
        producers: this.producers,
        scanBytes: this.#options.scanBytes ?? SCAN_BYTES,
      },
    };
    const recovery = new Recovery(host, () => {
      if (recovery.segments.length === 0) {
        this.#startSegment(0);
        done();
      } else
        this.#persistence.persist(
          'write',
          (callback) => recovery.repairTail(callback),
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
   * Appends whole batches whose offsets continue from `end` (see `assignOffset`) and whose epochs do not
   * decrease. They are copied. The caller must have verified their checksums.
   */
  append(batches: Uint8Array): void {
    const chunk = this.#chunkFor();
    const { index } = chunk.segment;
    const { producers } = this;
    const position = chunk.position + chunk.bytes;
    let end = this.#end;
    for (const { at, head } of headsOf(batches)) {
      if (head.baseOffset !== end)
        assert(false, `a batch has offset ${head.baseOffset}, and the log ends with ${end}`);
      this.#epochs.add(head.epoch, end);
      index.add({ offset: end, position: position + at }, head.timeMs);
      if (!producers.isBehind) producers.apply(head);
      end += head.span;
    }
    chunk.add(batches, end);
    chunk.segment.end = end;
    this.#end = end;
  }

  /** The chunk that receives the next batches. */
  #chunkFor(): Chunk {
    const open = this.#open;
    const next = (open?.next ?? this.#resumed)!;
    if (next.position >= this.#options.segmentBytes) return this.#startSegment(this.#end);
    if (open !== null && !open.isSealed && open.bytes < CHUNK_BYTES) return open;
    return this.#startChunk(new Chunk({ ...next, base: this.#end }, this.#slabs));
  }

  #startChunk(chunk: Chunk): Chunk {
    this.#open = chunk;
    this.#writer.add(chunk);
    this.#tail.add(chunk);
    return chunk;
  }

  /** The segment's file is created when its first chunk is written. */
  #startSegment(base: number): Chunk {
    const index = new SparseIndex(this.#options.indexBytes);
    const number = this.#writer.lastSegment + 1;
    const since = (this.#segments.last?.number ?? 0) + 1;
    const segment = new Segment({ number, since, base, index });
    this.#segments.add(segment);
    if (!this.producers.isBehind) this.#replay.keepContext();
    return this.#startChunk(new Chunk({ segment, number: 1, position: 0, base }, this.#slabs));
  }

  #headOf(segment: Segment, firstBytes: number): Uint8Array {
    const { number, since, base, cleanTo, context } = segment;
    return encodeHead({ log: this.#log, number, since, base, cleanTo, context: context! }, firstBytes);
  }

  /** Call at the end of every turn. Starts writing new batches, unless a write is in progress. */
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
    assert(this.#synced <= this.#end, 'nothing beyond the end of the log counts as synced');
    this.#options.owner.onSynced();
  }

  #onCreated(segment: Segment): void {
    const before = this.#segments.before(segment);
    if (before?.hasFooter === false) this.#writeFooter(before);
    this.#files.removeFrom(segment.since, segment.number);
  }

  /** Best effort: a footer only speeds up recovery. */
  #writeFooter(segment: Segment): void {
    segment.hasFooter = true;
    const bytes = encodeFooter(segment, this.producers.abortedBy(segment.base, segment.end));
    const file = this.#files.current(segment.number);
    writeEnd(this.#env.disk, { file, offset: segment.headBytes + segment.dataBytes, bytes }, () => {});
  }

  /** The highest epoch in the log not above `epoch`, and its end offset (KIP-101). */
  endOfEpoch(epoch: number): { epoch: number; end: number } {
    return this.#epochs.endOf(epoch, this);
  }

  /**
   * Drops everything from `offset` on, which must be a batch boundary. If compaction has merged across it,
   * the whole merged batch is dropped. The truncation is atomic under crashes. Batches cannot be validated
   * until `producers` has been rebuilt.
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
    this.#dropFrom(to);
    this.#epochs.truncate(to);
    this.producers.invalidate();
    this.#startSegment(to);
    this.#replay.start(source);
  }

  #dropFrom(to: number): void {
    this.#writer.truncate(to);
    this.#tail.truncate(to);
    this.#segments.truncate(to);
    this.#end = to;
    this.#synced = Math.min(this.#synced, to);
  }

  /** Empties the log and restarts it at `start`, for a replica that is behind the leader's start offset. */
  reset(start: number): void {
    // Until the new segment is written, a crash brings the old log back.
    const synced = Math.min(this.#synced, start);
    this.#replay.stop();
    this.#dropFrom(0);
    this.#epochs.clear();
    this.producers.reset(start);
    this.#end = start;
    this.#synced = synced;
    this.#startSegment(start);
  }

  /**
   * Reads whole batches, at least one, starting with the batch that contains `from`. Returns none if `from`
   * is outside the log or not below `below`. A batch without a producer is trimmed to start at `from`. `done`
   * may be called synchronously, and the bytes are valid until the end of that turn.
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

  /** The offset of the first batch at or after `timeMs`, or a slightly earlier one. */
  offsetAt(timeMs: number): number {
    for (const { index } of this.#segments) {
      // `latestMs` may be that of a truncated batch, so the search can still fail.
      const offset = index.latestMs >= timeMs ? index.findTime(timeMs) : null;
      if (offset !== null) return offset;
    }
    return this.#end;
  }

  /** Drops whole segments before `offset`. Does nothing while `producers` is being rebuilt. */
  dropBefore(offset: number): void {
    this.#cleaner.dropBefore(offset);
  }

  /** Drops whole segments that exceed the age or size limit, and expires idle producers. */
  retain(retention: Retention): void {
    this.#cleaner.retain(retention);
  }

  /**
   * Compacts the full segments below `below`, in the background. It runs only if the dirty section is at
   * least as large as the clean one. See `compaction.ts`.
   */
  compact(options: CompactionOptions, done: () => void): void {
    this.#cleaner.compact(options, done);
  }

  /** Stops all writes and callbacks, so that the files can be reopened or deleted. */
  close(): void {
    this.#persistence.stop();
    this.#replay.stop();
  }
}
