/**
 * A node's disk on a real file system: one directory, whose files stay open. All I/O runs off the main loop.
 * The lanes provide group commit: writes and syncs requested during an fdatasync become one write and one
 * fdatasync.
 */
import { mkdirSync } from 'node:fs';
import { open, readdir, rename, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { FaultlineError, messageOf } from '../../core/errors.ts';
import type { Disk, DiskDone, DiskError, DiskRead } from '../disk.ts';
import { checkFileName, checkOffset } from '../disk-checks.ts';
import { DiskFile } from './disk-file.ts';
import { applyChanges, type FileOp, outcome } from './file-batch.ts';
import { Lanes } from './lanes.ts';

/** The number of files kept open; idle ones beyond it are closed. */
const OPEN_FILES_MAX = 256;
/** The lane of the directory itself; no file can have this name. */
const DIRECTORY = '/';

const NO_BYTES = new Uint8Array(0);

/** Directory syncs that are grouped. */
interface DirSync {
  readonly done: DiskDone[];
  begun: boolean;
}

export class RealDisk implements Disk {
  readonly #directory: string;
  readonly #run: (fn: () => void) => void;
  readonly #files = new Map<string, DiskFile>();
  readonly #lanes = new Lanes<FileOp>((file, ops) => this.#runBatch(file, ops));
  /** Errors of writes that no sync has reported yet: data that failed to be written cannot become durable. */
  readonly #unreported = new Map<string, DiskError>();
  /** The last request, if it was a directory sync. */
  #dirSync: DirSync | null = null;

  /** `run` calls the callbacks, unless the node is dead by then. */
  constructor(directory: string, run: (fn: () => void) => void) {
    this.#directory = directory;
    this.#run = run;
    try {
      mkdirSync(directory, { recursive: true });
    } catch (error) {
      throw new FaultlineError(
        'cannot-write',
        `cannot make the data directory ${directory}: ${messageOf(error)}`,
        error,
      );
    }
  }

  read(file: string, done: DiskRead): void {
    this.#look(file, NO_BYTES, (opened) => opened.read(), done);
  }

  readPart(file: string, offset: number, length: number, done: DiskRead): void {
    checkOffset(offset);
    checkOffset(length);
    this.#look(file, NO_BYTES, (opened) => opened.read(offset, length), done);
  }

  size(file: string, done: (error: DiskError | null, bytes: number) => void): void {
    this.#look(file, 0, async (opened) => opened.size, done);
  }

  /** Reads the file when its turn comes; returns `none` on an error. */
  #look<T>(
    file: string,
    none: T,
    see: (opened: DiskFile) => Promise<T>,
    done: (error: DiskError | null, seen: T) => void,
  ): void {
    this.#alone([file], async () => {
      let seen = none;
      const error = await outcome(async () => {
        seen = await see(await this.#open(file, false));
      });
      await this.#closeIfTooMany(file);
      this.#run(() => done(error, seen));
    });
  }

  list(done: (error: DiskError | null, files: readonly string[]) => void): void {
    this.#dirSync = null;
    this.#lanes.addBarrier(DIRECTORY, async () => {
      let files: string[] = [];
      const error = await outcome(async () => {
        const entries = await readdir(this.#directory, { withFileTypes: true });
        files = entries
          .filter((entry) => entry.isFile())
          .map((entry) => entry.name)
          .sort();
      });
      this.#run(() => done(error, files));
    });
  }

  write(file: string, offset: number, bytes: Uint8Array, done?: DiskDone): void {
    checkOffset(offset);
    this.#batched(file, { kind: 'write', offset, bytes: bytes.slice(), done });
  }

  append(file: string, bytes: Uint8Array, done?: DiskDone): void {
    this.#batched(file, { kind: 'append', offset: 0, bytes: bytes.slice(), done });
  }

  truncate(file: string, size: number, done?: DiskDone): void {
    checkOffset(size);
    this.#batched(file, { kind: 'truncate', offset: size, bytes: NO_BYTES, done });
  }

  sync(file: string, done: DiskDone): void {
    this.#batched(file, { kind: 'sync', offset: 0, bytes: NO_BYTES, done });
  }

  rename(from: string, to: string, done?: DiskDone): void {
    this.#alone([from, to, DIRECTORY], async () => {
      const error = await outcome(async () => {
        await rename(this.#path(from), this.#path(to));
        if (from === to) return;
        await this.#close(to);
        const file = this.#files.get(from);
        if (file !== undefined) {
          file.path = this.#path(to);
          this.#files.set(to, file);
        }
        this.#files.delete(from);
      });
      if (done !== undefined) this.#run(() => done(error));
    });
  }

  remove(file: string, done?: DiskDone): void {
    this.#alone([file, DIRECTORY], async () => {
      const error = await outcome(async () => {
        await unlink(this.#path(file));
        this.#unreported.delete(file);
        await this.#close(file);
      });
      if (done !== undefined) this.#run(() => done(error));
    });
  }

  syncDir(done: DiskDone): void {
    if (this.#dirSync !== null && !this.#dirSync.begun) {
      this.#dirSync.done.push(done);
      return;
    }
    const group: DirSync = { done: [done], begun: false };
    this.#alone([DIRECTORY, ...this.#lanes.active()], async () => {
      group.begun = true;
      const error = await outcome(() => this.#syncDirectory());
      for (const each of group.done) this.#run(() => each(error));
    });
    this.#dirSync = group;
  }

  /** Drops what has not started, waits for the rest, and closes all files. */
  async stop(): Promise<void> {
    await this.#lanes.stop();
    for (const file of [...this.#files.keys()]) await this.#close(file);
  }

  #batched(file: string, op: FileOp): void {
    checkFileName(file);
    this.#dirSync = null;
    this.#lanes.addBatched(file, op);
  }

  #alone(lanes: readonly string[], run: () => Promise<void>): void {
    for (const lane of lanes) if (lane !== DIRECTORY) checkFileName(lane);
    this.#dirSync = null;
    this.#lanes.addAlone(lanes, run);
  }

  async #runBatch(file: string, ops: readonly FileOp[]): Promise<void> {
    const errors = await applyChanges(ops, (create) => this.#open(file, create));
    const failed = errors.find((error, i) => error !== null && ops[i]!.kind !== 'truncate');
    if (failed) this.#unreported.set(file, failed);
    const firstSync = ops.findIndex((op) => op.kind === 'sync');
    const end = firstSync < 0 ? ops.length : firstSync;
    for (let i = 0; i < end; i++) this.#report(ops[i]!, errors[i]!);
    const syncError = end === ops.length ? null : await this.#syncFile(file);
    for (let i = end; i < ops.length; i++)
      this.#report(ops[i]!, ops[i]!.kind === 'sync' ? syncError : errors[i]!);
    await this.#closeIfTooMany(file);
  }

  #report(op: FileOp, error: DiskError | null): void {
    const done = op.done;
    if (done !== undefined) this.#run(() => done(error));
  }

  async #syncFile(file: string): Promise<DiskError | null> {
    const earlier = this.#unreported.get(file);
    this.#unreported.delete(file);
    return earlier ?? outcome(async () => (await this.#open(file, false)).sync());
  }

  async #syncDirectory(): Promise<void> {
    const directory = await open(this.#directory);
    try {
      await directory.sync();
    } finally {
      await directory.close();
    }
  }

  async #open(name: string, create: boolean): Promise<DiskFile> {
    const known = this.#files.get(name);
    if (known !== undefined) return known;
    if (this.#files.size >= OPEN_FILES_MAX) await this.#closeOneIdle();
    const file = await DiskFile.open(this.#path(name), create);
    this.#files.set(name, file);
    return file;
  }

  /** If more files are in use than may stay open, each is closed after use. */
  async #closeIfTooMany(name: string): Promise<void> {
    if (this.#files.size > OPEN_FILES_MAX) await this.#close(name);
  }

  async #closeOneIdle(): Promise<void> {
    for (const name of this.#files.keys()) {
      if (!this.#lanes.idle(name)) continue;
      await this.#close(name);
      return;
    }
  }

  async #close(name: string): Promise<void> {
    const file = this.#files.get(name);
    this.#files.delete(name);
    await file?.close();
  }

  #path(file: string): string {
    return join(this.#directory, file);
  }
}
