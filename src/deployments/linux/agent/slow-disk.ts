/**
 * Stalls every sync on a file system. A sync must commit the journal's running transaction, which waits for
 * all of its operations to end. ext4 holds a synchronous operation open for `min_batch_time` so that others
 * can join it. We raise that time, and two workers take turns creating and removing a directory inside a
 * synchronous one, so every sync waits for them; occasionally one slips through between turns. Nothing is
 * left behind after a crash, because each operation ends on its own. (Freezing is unsuitable: a file system
 * stays frozen if the freezer dies, and freezing flushes unsynced writes.)
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { syncPath } from './own-files.ts';
import { runCommand } from './run-command.ts';

/** The default value. */
const USUAL = 'min_batch_time=0,max_batch_time=15000';
const PROBES = 3;
/** This pause prevents a busy loop on a full disk, where commits do not stall. */
const COMMIT_PAUSE_MS = 1;

export class SlowDisk {
  readonly #mountPoint: string;
  #isOn = false;
  #strokes: Promise<unknown> = Promise.resolve();

  /**
   * Creates everything that it needs up front: later the disk may be full, or may have lost unsynced writes.
   */
  constructor(mountPoint: string) {
    this.#mountPoint = mountPoint;
    mkdirSync(this.#directory, { recursive: true });
    writeFileSync(this.#probe, '.');
    for (const path of [this.#probe, this.#directory, mountPoint]) syncPath(path);
  }

  get #directory(): string {
    return join(this.#mountPoint, 'slow');
  }

  get #probe(): string {
    return join(this.#mountPoint, 'probe');
  }

  /** Resolves when the disk is slow: once one worker has stalled, the next one follows. */
  async begin(stallMs: number): Promise<void> {
    await this.end();
    const stallUs = Math.round(stallMs * 1000);
    await this.#remount(`min_batch_time=${stallUs},max_batch_time=${stallUs}`);
    await runCommand(['chattr', '+D', this.#directory]);
    this.#isOn = true;
    const directories = ['1', '2'].map((turn) => join(this.#directory, turn));
    const made = directories.map(make);
    const workers = directories.map((directory, i) => made[i]!.then(() => this.#linger(directory)));
    const firstStall = Promise.race(made);
    this.#strokes = Promise.all([...workers, firstStall.then(() => this.#keepCommitting())]);
    await firstStall;
  }

  async end(): Promise<void> {
    if (!this.#isOn) return;
    this.#isOn = false;
    // First, so that the current stall is the last.
    await this.#remount(USUAL);
    await this.#strokes;
  }

  /**
   * The latency of a sync: the slowest of several, because some slip through even on a slow disk. The probes
   * end early once a sync has taken `enoughMs`.
   */
  async syncMs(enoughMs: number = Infinity): Promise<number> {
    const file = await open(this.#probe, 'r+');
    const took: number[] = [];
    try {
      // Stays within one block, so it works on a full disk, but grows each time, or the sync would not wait.
      await file.truncate(1);
      while (took.length < PROBES && took.every((ms) => ms < enoughMs)) {
        const startMs = performance.now();
        await file.write('.', 1 + took.length);
        await file.datasync();
        took.push(performance.now() - startMs);
      }
    } finally {
      await file.close();
    }
    return Math.max(...took);
  }

  /** A new process each time: the kernel does not hold the same process's operation open twice in a row. */
  async #linger(directory: string): Promise<void> {
    for (;;) {
      await runCommand(['rmdir', directory]).catch(() => '');
      if (!this.#isOn) return;
      await make(directory);
    }
  }

  /**
   * A database that overwrites a preallocated log needs no journal commit for its `fdatasync`. However, its
   * write updates the file's modification time, which must wait while a commit is pending. This loop
   * therefore keeps a commit pending.
   */
  async #keepCommitting(): Promise<void> {
    while (this.#isOn) {
      // A failed commit only lets some syncs through, and `syncMs` measures whether the disk is slow.
      await commitJournal(this.#probe).catch(() => {});
      await sleep(COMMIT_PAUSE_MS);
    }
  }

  #remount(options: string): Promise<string> {
    return runCommand(['mount', '-o', `remount,${options}`, this.#mountPoint]);
  }
}

/** On a full disk the directory cannot be created, and syncs do not stall. */
async function make(directory: string): Promise<void> {
  await runCommand(['mkdir', directory]).catch(() => '');
}

/** The commit changes only the times of the file, so it needs no free space. */
async function commitJournal(path: string): Promise<void> {
  const file = await open(path, 'r');
  try {
    await file.utimes(new Date(), new Date());
    await file.sync();
  } finally {
    await file.close();
  }
}
