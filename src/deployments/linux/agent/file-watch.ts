/**
 * Observes the files of a running node from outside. No system call reports a file's last write, so the
 * files are sampled: that write is among the sectors in which the two latest different samples differ.
 */
import { type BigIntStats, closeSync, constants, lstatSync, openSync, readSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { DiskDamage } from '../../../core/cluster.ts';
import { type Exposure, exposureOf } from '../../../core/faults/corruption/exposure.ts';
import { FilePast, RETAINED_BYTES_MAX } from '../../../core/faults/corruption/file-past.ts';
import {
  type Digests,
  dataEndOf,
  digestsOf,
  type FileContent,
  SECTOR_BYTES,
} from '../../../core/faults/corruption/sectors.ts';
import { ownFiles, unlessGone } from './own-files.ts';

const INTERVAL_MS_MIN = 200;
/** Large files are sampled less often, so that sampling takes at most this share of one CPU. */
const BUSY_RATIO_MAX = 0.05;

/** One inode, under whichever name it has. */
export class WatchedFile implements FileContent {
  readonly past: FilePast = new FilePast();
  path: string;
  stats: BigIntStats;
  digests: Digests;
  /** It was renamed after its last write, which shows that it was written aside and then published. */
  isSealed: boolean;
  /** The sectors of the latest change, if one has been observed. */
  #lastSectors: ReadonlySet<number> | undefined;

  constructor(path: string, stats: BigIntStats) {
    this.path = path;
    this.stats = stats;
    this.isSealed = stats.ctimeNs > stats.mtimeNs;
    this.digests = digestsOf(this);
  }

  get size(): number {
    return Number(this.stats.size);
  }

  read(offset: number, target: Uint8Array): number {
    const fd = openSync(this.path, constants.O_RDONLY | constants.O_NOFOLLOW);
    try {
      return readSync(fd, target, 0, target.length, offset);
    } finally {
      closeSync(fd);
    }
  }

  /** `isForced` also finds the writes that have left no new timestamp, such as those through `mmap`. */
  sample(path: string, stats: BigIntStats, isForced: boolean): void {
    const isTouched = stats.ctimeNs !== this.stats.ctimeNs || stats.size !== this.stats.size;
    // A `chown`, as in many entry points, leaves the same timestamps as a rename.
    this.isSealed = stats.ctimeNs > stats.mtimeNs && (this.isSealed || path !== this.path);
    [this.path, this.stats] = [path, stats];
    if (!isTouched && !isForced) return;
    const [before, now] = [this.digests, digestsOf(this)];
    this.digests = now;
    const changed = new Set<number>();
    for (let i = 0; i < now.length; i++) if (now[i] !== (before[i] ?? 0)) changed.add(i);
    // A truncation leaves an earlier write at the end of the data.
    if (dataEndOf(now) < dataEndOf(before)) this.#lastSectors = undefined;
    else if (changed.size > 0) this.#lastSectors = changed;
  }

  /** A corruption or a repair is no write of the program. */
  onOwnChange(): void {
    this.stats = lstatSync(this.path, { bigint: true });
    this.digests = digestsOf(this);
  }

  exposure(damage: DiskDamage): Exposure {
    const last = this.#lastSectors;
    const lastSectorAt = Math.floor((dataEndOf(this.digests) - 1) / SECTOR_BYTES) * SECTOR_BYTES;
    return exposureOf(damage, this.digests, this.past.atLoadStart, {
      sealedSize: this.isSealed ? this.size : 0,
      tailAt: last && lastSectorAt,
      isLast: (sector) => last?.has(sector) === true,
    });
  }
}

export class FileWatch {
  readonly #directory: string;
  #files = new Map<bigint, WatchedFile>();
  #timer: NodeJS.Timeout | undefined;
  /** Set while the file system is being unmounted, which an open file would prevent. */
  isSuspended = false;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Records what the files hold before the load, and samples them from then on. */
  async start(): Promise<void> {
    let room = RETAINED_BYTES_MAX;
    for (const path of ownFiles(this.#directory)) {
      const file = this.#sampleFile(path);
      if (file !== undefined) room -= unlessGone(() => file.past.onLoadStart(file, file.digests, room)) ?? 0;
      // A large directory must not keep the agent from seeing that its lease is renewed.
      await setImmediate();
    }
    this.#schedule(INTERVAL_MS_MIN);
  }

  stop(): void {
    clearTimeout(this.#timer);
  }

  /** The files as they are now. A file with several names is listed under each. */
  sample(isForced = false): [path: string, file: WatchedFile][] {
    const found = ownFiles(this.#directory).flatMap((path): [string, WatchedFile][] => {
      const file = this.#sampleFile(path, isForced);
      return file === undefined ? [] : [[path, file]];
    });
    this.#files = new Map(found.map(([, file]) => [file.stats.ino, file]));
    return found;
  }

  #sampleFile(path: string, isForced = false): WatchedFile | undefined {
    return unlessGone(() => {
      const stats = lstatSync(path, { bigint: true });
      const known = this.#files.get(stats.ino);
      // A new file may get the inode number of a removed one.
      if (known !== undefined && (known.path === path || known.stats.birthtimeNs === stats.birthtimeNs))
        known.sample(path, stats, isForced);
      else this.#files.set(stats.ino, new WatchedFile(path, stats));
      return this.#files.get(stats.ino);
    });
  }

  #schedule(delayMs: number): void {
    this.stop();
    this.#timer = setTimeout(() => {
      const startMs = performance.now();
      try {
        if (!this.isSuspended) this.sample();
      } catch {
        // A missed sample only protects more sectors. A lasting error fails the next corruption.
      }
      this.#schedule(Math.max(INTERVAL_MS_MIN, (performance.now() - startMs) / BUSY_RATIO_MAX));
    }, delayMs).unref();
  }
}
