/**
 * Writes a capture to a file a few parts at a time, so that other work continues in between. It syncs often,
 * because one large sync would delay all others on the same disk.
 */
import type { Disk, DiskDone, DiskError } from '../../disk.ts';
import type { Capture } from '../capture.ts';
import type { DurableEnv } from '../journal.ts';
import { type PartsEnd, PartWriter } from './part-writer.ts';

/** A batch ends at this many bytes or this many parts; even a small part may be slow to produce. */
const BATCH_BYTES = 256 << 10;
const BATCH_PARTS = 16;
/**
 * It also ends after this long, or after this share of the time since the last batch, so that turns stay
 * short and a busy node still finishes.
 */
const SLICE_MS = 0.3;
const SLICE_RATIO = 0.25;
const SYNC_BYTES = 4 << 20;
/** A paced writer also pauses after a slice that ran out of time. Otherwise it would occupy a whole core. */
const PACED_SYNC_BYTES = 512 << 10;
const PAUSE_MS = 1;
const NO_BYTES = new Uint8Array(0);

export interface CaptureWriterOptions {
  readonly capture: Capture;
  readonly done: DiskDone;
  readonly isPaced?: boolean;
}

export class CaptureWriter {
  readonly #env: DurableEnv;
  readonly #disk: Disk;
  readonly #file: string;
  readonly #capture: Capture;
  readonly #done: DiskDone;
  readonly #parts: PartWriter;
  readonly #isPaced: boolean;
  #isPauseDue = false;
  #pausedMs: number;
  #bytes: number;
  #unsyncedBytes = 0;

  /** Appends after the committed part of the file. `done` is called when all is durable, or on an error. */
  constructor(env: DurableEnv, behind: PartsEnd, { capture, done, isPaced = false }: CaptureWriterOptions) {
    this.#env = env;
    this.#disk = env.disk;
    this.#pausedMs = env.monotonic();
    this.#file = behind.file;
    this.#bytes = behind.bytes;
    this.#parts = new PartWriter(behind.sum);
    this.#capture = capture;
    this.#done = done;
    this.#isPaced = isPaced;
  }

  /** The end of what has been written. */
  get end(): PartsEnd {
    return { file: this.#file, bytes: this.#bytes, sum: this.#parts.sum };
  }

  start(): void {
    // A state without any parts has a file too.
    this.#disk.write(this.#file, this.#bytes, NO_BYTES, this.#next);
  }

  readonly #next = (error: DiskError | null): void => {
    if (error !== null) this.#finish(error);
    else if (this.#isPauseDue) {
      this.#isPauseDue = false;
      this.#env.after(PAUSE_MS, () => this.#next(null));
    } else if (this.#unsyncedBytes >= (this.#isPaced ? PACED_SYNC_BYTES : SYNC_BYTES)) {
      this.#unsyncedBytes = 0;
      this.#disk.sync(this.#file, this.#next);
    } else {
      const bytes = this.#nextParts();
      if (bytes.length === 0) this.#disk.sync(this.#file, this.#finish);
      else this.#disk.write(this.#file, this.#bytes, bytes, this.#next);
      this.#bytes += bytes.length;
      this.#unsyncedBytes += bytes.length;
    }
  };

  #nextParts(): Uint8Array {
    const startMs = this.#env.monotonic();
    const endMs = startMs + Math.max(SLICE_MS, SLICE_RATIO * (startMs - this.#pausedMs));
    for (let parts = 0; parts < BATCH_PARTS && this.#parts.size < BATCH_BYTES; parts++) {
      const part = this.#capture.next();
      if (part === null) break;
      this.#parts.add(part);
      this.#pausedMs = this.#env.monotonic();
      if (this.#pausedMs > endMs) break;
    }
    this.#isPauseDue = this.#isPaced && this.#pausedMs > endMs;
    return this.#parts.take();
  }

  readonly #finish = (error: DiskError | null): void => {
    this.#capture.close();
    this.#done(error);
  };
}
