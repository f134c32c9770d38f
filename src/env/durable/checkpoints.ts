/**
 * Checkpoints of a program's state, which allow its journal to be truncated. A new checkpoint replaces the
 * current one only once it is durable. It is written in parts in the background, and holds a full capture
 * and its deltas.
 *
 * ```ts
 * const checkpoints = new Checkpoints(env, { name: 'state', onDiskError });
 * checkpoints.load((part) => state.restore(part), (checkpoint) => …);  // call first; null if there is none
 * const capture = state.capture(checkpoints.since);
 * checkpoints.save({ number, header, capture }, () => …);              // not while `isSaving`
 * ```
 *
 * To transfer a checkpoint, which may be larger than memory, to another node:
 *
 * ```ts
 * const source = checkpoints.open();                      // unchanged until `source.close()`
 * source.read(offset, length, (error, range) => …);
 * const incoming = checkpoints.receive(checkpoint);       // on the receiver, with `source.checkpoint`
 * incoming.write(offset, range);                          // until `incoming.isComplete`
 * checkpoints.adopt(incoming, (isAdopted) => …);          // true if it is now current
 * ```
 *
 * `load` throws `CorruptFileError` from a disk callback if data is corrupt or missing. On a full disk a new
 * checkpoint is abandoned, because the journal needs the space.
 */
import { assert } from '../../core/errors.ts';
import type { DiskDone, DiskError } from '../disk.ts';
import type { Capture } from './capture.ts';
import { CaptureWriter } from './checkpoints/capture-writer.ts';
import type { Checkpoint } from './checkpoints/checkpoint.ts';
import { CheckpointFiles } from './checkpoints/checkpoint-files.ts';
import { CheckpointSource } from './checkpoints/checkpoint-source.ts';
import { IncomingCheckpoint } from './checkpoints/incoming-checkpoint.ts';
import type { Manifest } from './checkpoints/manifest.ts';
import { PartReader } from './checkpoints/part-reader.ts';
import type { PartsEnd } from './checkpoints/part-writer.ts';
import type { CorruptFileError } from './corrupt-file.ts';
import type { DurableEnv } from './journal.ts';

/** Options of `Checkpoints`. */
export interface CheckpointsOptions {
  /** The file name prefix. */
  readonly name: string;
  /** Saves more slowly, with pauses and smaller syncs, to keep the tail latency of other work low. */
  readonly isPaced?: boolean;
  /** Called on a disk error other than a full disk; the disk's content is then unknown. */
  onDiskError(operation: string, error: DiskError): void;
}

/** A checkpoint to save. */
export interface NewCheckpoint {
  /** Must be greater than the previous checkpoint's number. */
  readonly number: number;
  /** The owner's metadata, returned with the checkpoint. */
  readonly header: Uint8Array;
  readonly capture: Capture;
}

const SPACE_RETRY_MS = 200;

/** Saves, loads and transfers checkpoints. */
export class Checkpoints {
  readonly #env: DurableEnv;
  readonly #options: CheckpointsOptions;
  readonly #files: CheckpointFiles;
  #kept: Manifest | null = null;
  #isLoaded = false;
  #isBusy = true;
  /** An adoption that waits until nothing is being saved. */
  #next: (() => void) | null = null;
  #incoming: IncomingCheckpoint | null = null;

  constructor(env: DurableEnv, options: CheckpointsOptions) {
    this.#env = env;
    this.#options = options;
    this.#files = new CheckpointFiles(env.disk, options.name);
  }

  /** The current checkpoint. */
  get current(): Checkpoint | null {
    return this.#kept?.checkpoint ?? null;
  }

  /** A save is in progress, or is backing off after a full disk. */
  get isSaving(): boolean {
    return this.#isBusy;
  }

  /**
   * The number of the capture that the next may be a delta of. 0 if it must be a full one: there is none, or
   * the deltas have outgrown it.
   */
  get since(): number {
    const kept = this.#kept;
    return kept === null || kept.checkpoint.bytes > 2 * kept.fullBytes ? 0 : kept.checkpoint.number;
  }

  /**
   * Passes the parts of the current checkpoint in restore order; each is valid only during the call. Throws
   * `CorruptFileError` from a disk callback.
   */
  load(restore: (part: Uint8Array) => void, done: (checkpoint: Checkpoint | null) => void): void {
    if (this.#isLoaded) this.#load(restore, done);
    else
      this.#files.recover((manifest) => {
        this.#kept = manifest;
        this.#isLoaded = true;
        this.#isBusy = false;
        this.#load(restore, done);
      });
  }

  #load(take: (part: Uint8Array) => void, done: (checkpoint: Checkpoint | null) => void): void {
    const kept = this.#kept;
    if (kept === null) {
      done(null);
      return;
    }
    this.#files.hold(kept.file);
    const end = (error: CorruptFileError | null) => {
      if (error !== null) throw error;
      this.#files.release(kept.file);
      done(kept.checkpoint);
    };
    new PartReader(this.#env.disk, this.#endOf(kept), { take, done: end }).read();
  }

  #endOf({ checkpoint: { bytes, sum }, file }: Manifest): PartsEnd {
    return { file: this.#files.file(file), bytes, sum };
  }

  /**
   * Writes a checkpoint in the background, and calls `saved` when it is current. On a full disk it is
   * abandoned; try again when `isSaving` is false.
   */
  save({ number, header, capture }: NewCheckpoint, saved: () => void): void {
    assert(!this.#isBusy, 'a checkpoint is being saved already');
    const before = capture.since === 0 ? null : this.#kept;
    assert(capture.since === (before?.checkpoint.number ?? 0), `nothing can build on ${capture.since} now`);
    this.#isBusy = true;
    const file = before?.file ?? this.#files.newNumber();
    const behind =
      before === null ? { file: this.#files.newFile(file), bytes: 0, sum: 0 } : this.#endOf(before);
    const done = (error: DiskError | null) => {
      const { bytes, sum } = writer.end;
      const checkpoint = { number, header, bytes, sum };
      this.#keep(error, { checkpoint, file, fullBytes: before?.fullBytes ?? bytes }, (isKept) => {
        if (isKept) saved();
      });
    };
    const writer = new CaptureWriter(this.#env, behind, {
      capture,
      done,
      isPaced: this.#options.isPaced === true,
    });
    writer.start();
  }

  /** Opens the current checkpoint for transfer; there must be one. */
  open(): CheckpointSource {
    assert(this.#kept !== null, 'there is no checkpoint');
    return new CheckpointSource(this.#env.disk, this.#files, this.#kept);
  }

  /** Prepares to receive another node's checkpoint, and discards any transfer in progress. */
  receive(checkpoint: Checkpoint): IncomingCheckpoint {
    assert(this.#isLoaded, 'the checkpoints on the disk are not known yet');
    if (this.#incoming !== null) this.#env.disk.remove(this.#incoming.file);
    this.#incoming = new IncomingCheckpoint(this.#env.disk, this.#files, checkpoint);
    return this.#incoming;
  }

  /**
   * Verifies the received checkpoint and makes it current. Reports false if it is corrupt or the disk is
   * full; it must then be received again.
   */
  adopt(incoming: IncomingCheckpoint, done: (isAdopted: boolean) => void): void {
    assert(incoming.isComplete, 'a part of the checkpoint is missing');
    if (this.#incoming === incoming) this.#incoming = null;
    if (this.#isBusy) {
      this.#next = () => this.#adopt(incoming, done);
      return;
    }
    this.#adopt(incoming, done);
  }

  #adopt({ checkpoint, number, file }: IncomingCheckpoint, done: (isAdopted: boolean) => void): void {
    const { disk } = this.#env;
    this.#isBusy = true;
    const draft = { checkpoint, file: number, fullBytes: checkpoint.bytes };
    const verified = (error: CorruptFileError | null) => {
      if (error === null) this.#keep(null, draft, done);
      else {
        this.#env.log({ name: 'checkpoint-damaged', reason: error.message });
        disk.remove(file);
        this.#free(() => done(false));
      }
    };
    disk.sync(file, (error) => {
      if (error !== null) this.#keep(error, draft, done);
      else new PartReader(disk, { ...checkpoint, file }, { take: () => {}, done: verified }).read();
    });
  }

  /** The draft replaces the current checkpoint, unless there was an error. */
  #keep(error: DiskError | null, draft: Manifest, done: (isKept: boolean) => void): void {
    const end: DiskDone = (failure) => {
      if (failure === null) {
        this.#kept = draft;
        this.#free(() => done(true));
      } else if (failure === 'ENOSPC') {
        this.#env.log({ name: 'disk-full', checkpoint: draft.checkpoint.number });
        this.#abandon(draft.file);
        this.#env.after(SPACE_RETRY_MS, () => this.#free(() => done(false)));
      } else this.#options.onDiskError('checkpoint', failure);
    };
    if (error === null) this.#files.keep(draft, end);
    else end(error);
  }

  /** Frees the space. */
  #abandon(file: number): void {
    const kept = this.#kept;
    if (kept?.file === file) this.#env.disk.truncate(this.#files.file(file), kept.checkpoint.bytes);
    else this.#env.disk.remove(this.#files.newFile(file));
  }

  #free(done: () => void): void {
    this.#isBusy = false;
    done();
    if (this.#isBusy || this.#next === null) return;
    const next = this.#next;
    this.#next = null;
    next();
  }
}
