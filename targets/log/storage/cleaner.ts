/** The log cleaner: retention, which drops whole segments, and compaction. */
import { assert, type DurableEnv, type Persistence } from '../../../src/index.ts';
import { Compaction } from './compaction.ts';
import type { Epochs } from './epochs.ts';
import type { LogFiles } from './log-files.ts';
import type { ProducerStates } from './producer-states.ts';
import type { Segment } from './segment.ts';
import type { SegmentReader } from './segment-reader.ts';
import type { Segments } from './segments.ts';
import type { Tail } from './tail.ts';

/** Retention limits. */
export interface Retention {
  readonly bytes: number;
  readonly ageMs: number;
  readonly nowMs: number;
  /** Only records below this offset may be dropped. */
  readonly below: number;
}

export interface CompactionOptions {
  /** The high watermark. */
  readonly below: number;
  readonly nowMs: number;
  readonly deleteAfterMs: number;
}

/** The parts of the log that the cleaner uses. */
export interface CleanerHost {
  readonly env: DurableEnv;
  /** The log's name, as NODE/NAME. */
  readonly log: string;
  readonly segmentBytes: number;
  readonly files: LogFiles;
  readonly persistence: Persistence;
  readonly segments: Segments;
  readonly epochs: Epochs;
  readonly producers: ProducerStates;
  readonly tail: Tail;
  readonly reader: SegmentReader;
  /** Starts a new segment. */
  roll(): void;
}

/** A producer's state expires after this long without a write. */
const PRODUCER_IDLE_MS = 86_400_000;

export class Cleaner {
  readonly #host: CleanerHost;
  #isDropping = false;
  #isCompacting = false;

  constructor(host: CleanerHost) {
    this.#host = host;
  }

  /** Does nothing while producer state is being rebuilt from the segments. */
  dropBefore(offset: number): void {
    const { segments, epochs, producers, files, persistence } = this.#host;
    const old = segments.fullBefore(offset);
    const last = old.at(-1);
    if (last === undefined || this.#isDropping || producers.isBehind) return;
    assert(last.end <= offset, 'only segments below the limit are dropped');
    segments.replace(old);
    epochs.dropBefore(last.end);
    producers.dropBefore(last.end);
    this.#isDropping = true;
    persistence.persist(
      'drop',
      (callback) => files.drop(last.number, callback),
      () => {
        this.#isDropping = false;
      },
    );
  }

  retain({ bytes, ageMs, nowMs, below }: Retention): void {
    const { segments, producers, roll } = this.#host;
    const isOld = ({ index }: Segment) => index.latestMs < nowMs - ageMs;
    let total = segments.bytes;
    let to = 0;
    for (const segment of segments.fullBefore(below)) {
      total -= segment.dataBytes;
      if (!isOld(segment) && total < bytes) break;
      to = segment.end;
    }
    this.dropBefore(to);
    producers.expire(this.#conservativeNowMs(nowMs) - PRODUCER_IDLE_MS);
    // The active segment is never dropped, so roll it if all its records have expired.
    const last = segments.last!;
    if (last.isWritten && last.end > last.base && last.end <= below && isOld(last)) roll();
  }

  /**
   * The earlier of the local clock and the latest producer timestamp, so that one wrong clock is harmless.
   * Otherwise a producer could expire and its retry be appended twice, or a marker could be purged before a
   * replica has seen it.
   */
  #conservativeNowMs(nowMs: number): number {
    return Math.min(nowMs, this.#host.segments.latestMs);
  }

  compact({ below, nowMs, deleteAfterMs }: CompactionOptions, done: () => void): void {
    const { env, segments, producers, persistence } = this.#host;
    producers.expire(this.#conservativeNowMs(nowMs) - PRODUCER_IDLE_MS);
    const full = segments.fullBefore(producers.lastStable(below));
    const [clean, dirty] = [true, false].map((isClean) =>
      full.reduce((sum, each) => sum + (each.cleanTo > 0 === isClean ? each.dataBytes : 0), 0),
    );
    if (this.#isCompacting || producers.isBehind || full.length === 0 || dirty! < clean!) {
      done();
      return;
    }
    this.#isCompacting = true;
    const host = {
      ...this.#host,
      disk: env.disk,
      has: (some: readonly Segment[]) => !persistence.hasStopped && !producers.isBehind && segments.has(some),
      replace: (old: readonly Segment[], by: Segment, next: () => void) => this.#replace(old, by, next),
    };
    const deleteBeforeMs = this.#conservativeNowMs(nowMs) - deleteAfterMs;
    new Compaction(host, { segments: full, deleteAfterMs, deleteBeforeMs }, () => {
      this.#isCompacting = false;
      done();
    });
  }

  /** Also evicts the range from the tail cache, which could still serve the aborted records. */
  #replace(old: readonly Segment[], by: Segment, done: () => void): void {
    const { env, files, segments, producers, persistence, tail } = this.#host;
    assert(by.base === old[0]!.base && by.end === old.at(-1)!.end, 'compaction keeps the offset range');
    files.replace(by.number);
    by.purgedAt = by.purgedTo > 0 ? ++segments.purgeCount : Math.max(...old.map(({ purgedAt }) => purgedAt));
    by.purgedTo = Math.max(by.purgedTo, ...old.map(({ purgedTo }) => purgedTo));
    segments.replace(old, by);
    tail.evictBefore(by.end);
    producers.dropBefore(by.end);
    persistence.persist(
      'compact',
      (callback) => env.disk.syncDir(callback),
      () => {
        files.removeFrom(by.since, by.number);
        done();
      },
    );
  }
}
