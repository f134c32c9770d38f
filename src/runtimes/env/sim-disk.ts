/**
 * The `Disk` of one simulated process. Changes are visible at once, and callbacks come after a sampled delay.
 * Syncs of a file that are requested while one is in flight share the next.
 */
import type { FileStep } from '../../core/cluster.ts';
import type { ActionDetail } from '../../core/program-action.ts';
import type { Random } from '../../core/random.ts';
import type { Disk, DiskDone, DiskError, DiskRead } from '../../env/disk.ts';
import { checkFileName, checkOffset } from '../../env/disk-checks.ts';
import type { Conditions } from '../../sim/conditions.ts';
import { Inode } from '../../sim/inode.ts';
import type { Storage } from '../../sim/storage.ts';

/** What the disk needs from the simulator: delayed callbacks, dropped if the process has died. */
export interface DiskHost {
  /** False when the process is dead: the call must have no effect. */
  live(): boolean;
  nowNs(): number;
  later(delayNs: number, fn: () => void): void;
  /** The power fails: the process is dead, and what was not synced may be lost. */
  crash(): void;
  /** A file, or the directory, was synced. */
  synced?(file: string | null): void;
  /** Adds to the action log, if the run has one. */
  readonly record?: ((action: ActionDetail, inode?: Inode) => void) | undefined;
}

const QUICK_NS = 20_000;
const READ_NS = 100_000;
const NO_BYTES = new Uint8Array(0);

/**
 * The callbacks of one file or of the directory, in call order. A sync requested while one is in flight joins
 * the next.
 */
class Lane {
  /** Time at which the last callback so far is due. */
  lastNs = 0;
  /** When the last requested sync ends, and whether it has started. */
  syncEndNs = 0;
  hasStarted = true;
  /** The outcome of the latest sync, for those that have joined it. */
  syncError: DiskError | null = null;
}

/** What a sync covers: it marks what is pending when it starts, and makes that durable when it ends. */
interface Syncable {
  readonly pendingCount: number;
  synced(count: number): void;
}

/** The root directory, as something to sync. */
class Names implements Syncable {
  readonly #storage: Storage;

  constructor(storage: Storage) {
    this.#storage = storage;
  }

  get pendingCount(): number {
    return this.#storage.nameChangeCount;
  }

  synced(count: number): void {
    this.#storage.namesSynced(count);
  }
}

type ReadDone<T> = (error: DiskError | null, seen: T) => void;

interface Write {
  readonly file: string;
  readonly offset: number;
  readonly bytes: Uint8Array;
  readonly done: DiskDone | undefined;
}

interface Sync {
  readonly file: string | null;
  readonly done: DiskDone;
}

export class SimDisk implements Disk {
  readonly #storage: Storage;
  readonly #host: DiskHost;
  readonly #random: Random;
  readonly #conditions: Conditions;
  readonly #lanes = new Map<Inode, Lane>();
  readonly #directory = new Lane();
  readonly #names: Syncable;

  constructor(storage: Storage, host: DiskHost, noise: { random: Random; conditions: Conditions }) {
    this.#storage = storage;
    this.#host = host;
    this.#random = noise.random;
    this.#conditions = noise.conditions;
    this.#names = new Names(storage);
  }

  #laneOf(inode: Inode | undefined): Lane {
    if (inode === undefined) return this.#directory;
    let lane = this.#lanes.get(inode);
    if (lane === undefined) {
      lane = new Lane();
      this.#lanes.set(inode, lane);
    }
    return lane;
  }

  /** Calls back after `delayNs`, or when the lane's earlier callbacks have come. */
  #complete(lane: Lane, delayNs: number, fn: () => void): void {
    const nowNs = this.#host.nowNs();
    lane.lastNs = Math.max(lane.lastNs, nowNs + delayNs);
    this.#host.later(lane.lastNs - nowNs, fn);
  }

  /** A possible crash point; if the power fails here, the step is not taken. */
  #crashPoint(step: FileStep, file: string): void {
    if (this.#storage.crashPoint === null || !this.#storage.failsBefore(step, file)) return;
    this.#host.record?.({ kind: 'interrupted', call: step, path: file });
    this.#host.crash();
  }

  /** The file's inode, after validation; null if the process is dead. */
  #open(file: string, create: boolean): { inode: Inode | undefined } | null {
    const known = this.#storage.file(file);
    if (known === undefined) checkFileName(file);
    if (create) this.#crashPoint('write', file);
    if (create && known === undefined) this.#crashPoint('create', file);
    if (!this.#host.live()) return null;
    return { inode: known === undefined && create ? this.#storage.fileOrNew(file) : known };
  }

  read(file: string, done: DiskRead): void {
    this.#inspect(file, NO_BYTES, (inode) => inode.content(), done);
  }

  readPart(file: string, offset: number, length: number, done: DiskRead): void {
    checkOffset(offset);
    checkOffset(length);
    this.#inspect(file, NO_BYTES, (inode) => inode.content(offset, length), done);
  }

  size(file: string, done: (error: DiskError | null, bytes: number) => void): void {
    this.#inspect(file, 0, (inode) => inode.size, done);
  }

  /** Calls back later with the current content, or with `none`. */
  #inspect<T>(file: string, none: T, see: (inode: Inode) => T, done: ReadDone<T>): void {
    const opened = this.#open(file, false);
    if (opened === null) return;
    const { inode } = opened;
    const seen = inode === undefined ? none : see(inode);
    const error = inode === undefined ? 'ENOENT' : null;
    this.#complete(this.#laneOf(inode), READ_NS, () => done(error, seen));
  }

  list(done: (error: DiskError | null, files: readonly string[]) => void): void {
    if (!this.#host.live()) return;
    const files = this.#storage.list();
    this.#complete(this.#directory, READ_NS, () => done(null, files));
  }

  write(file: string, offset: number, bytes: Uint8Array, done?: DiskDone): void {
    checkOffset(offset);
    const inode = this.#open(file, true)?.inode;
    if (inode !== undefined) this.#put(inode, { file, offset, bytes, done });
  }

  append(file: string, bytes: Uint8Array, done?: DiskDone): void {
    const inode = this.#open(file, true)?.inode;
    if (inode !== undefined) this.#put(inode, { file, offset: inode.size, bytes, done });
  }

  /** A full disk accepts what fits, and rejects the rest. */
  #put(inode: Inode, { file, offset, bytes, done }: Write): void {
    if (bytes.length > 0 && this.#storage.fails('write', this.#random)) {
      this.#host.record?.({ kind: 'file', call: 'write', paths: [file], error: 'EIO' });
      if (done !== undefined) this.#complete(this.#laneOf(inode), QUICK_NS, () => done('EIO'));
      return;
    }
    const end = bytes.length === 0 ? offset : this.#storage.roomFor(inode, offset + bytes.length);
    const isWhole = end === offset + bytes.length;
    inode.write(offset, isWhole ? bytes : bytes.subarray(0, Math.max(0, end - offset)), isWhole);
    this.#host.record?.(
      {
        kind: 'file',
        call: 'write',
        paths: [file],
        offset,
        data: new Uint8Array(bytes),
        ...(!isWhole && { error: 'ENOSPC' }),
      },
      inode,
    );
    if (done !== undefined)
      this.#complete(this.#laneOf(inode), QUICK_NS, () => done(isWhole ? null : 'ENOSPC'));
  }

  truncate(file: string, size: number, done?: DiskDone): void {
    checkOffset(size);
    this.#crashPoint('truncate', file);
    const opened = this.#open(file, false);
    opened?.inode?.resize(size);
    if (opened?.inode) this.#host.record?.({ kind: 'file', call: 'truncate', paths: [file], bytes: size });
    if (opened !== null) this.#quick(opened.inode, done);
  }

  rename(from: string, to: string, done?: DiskDone): void {
    checkFileName(to);
    this.#crashPoint('rename', to);
    const opened = this.#open(from, false);
    if (opened?.inode !== undefined) {
      this.#storage.rename(from, to);
      this.#host.record?.({ kind: 'file', call: 'rename', paths: [from, to] });
    }
    if (opened !== null) this.#quick(opened.inode, done);
  }

  remove(file: string, done?: DiskDone): void {
    this.#crashPoint('remove', file);
    const opened = this.#open(file, false);
    if (opened?.inode !== undefined) {
      this.#storage.remove(file);
      this.#host.record?.({ kind: 'file', call: 'unlink', paths: [file] });
    }
    if (opened !== null) this.#quick(opened.inode, done);
  }

  sync(file: string, done: DiskDone): void {
    this.#crashPoint('sync-file', file);
    const opened = this.#open(file, false);
    if (opened?.inode === undefined) {
      if (opened !== null) this.#quick(undefined, done);
    } else this.#join(this.#laneOf(opened.inode), opened.inode, { file, done });
  }

  syncDir(done: DiskDone): void {
    this.#crashPoint('sync-folder', '');
    if (this.#host.live()) this.#join(this.#directory, this.#names, { file: null, done });
  }

  #quick(inode: Inode | undefined, done: DiskDone | undefined): void {
    const error = inode === undefined ? 'ENOENT' : null;
    if (done !== undefined) this.#complete(this.#laneOf(inode), QUICK_NS, () => done(error));
  }

  /** Joins the sync that has not started yet, or schedules one after any in flight. */
  #join(lane: Lane, what: Syncable, { file, done }: Sync): void {
    if (!lane.hasStarted) {
      this.#complete(lane, 0, () => done(lane.syncError));
      return;
    }
    const waitNs = Math.max(0, lane.syncEndNs - this.#host.nowNs());
    let count = 0;
    const begin = () => {
      count = what.pendingCount;
      lane.hasStarted = true;
    };
    lane.hasStarted = false;
    if (waitNs === 0) begin();
    else this.#host.later(waitNs, begin);
    this.#complete(lane, waitNs + this.#storage.syncNs(this.#random, this.#conditions), () => {
      lane.syncError = null;
      if (!(what instanceof Inode)) what.synced(count);
      else if (!this.#storage.writeBack(what, count, this.#random)) lane.syncError = 'EIO';
      this.#host.record?.(
        {
          kind: 'file',
          call: 'fsync',
          paths: [file ?? '.'],
          ...(lane.syncError && { error: lane.syncError }),
        },
        what instanceof Inode ? what : undefined,
      );
      if (count > 0 && lane.syncError === null) this.#host.synced?.(file);
      done(lane.syncError);
    });
    lane.syncEndNs = lane.lastNs;
  }
}
