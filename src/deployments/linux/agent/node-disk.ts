/**
 * A node's disk and its faults. A full disk, a slow disk and a power failure need a dedicated file system;
 * corruption works on any.
 */
import { chownSync, mkdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Capability } from '../../../core/cluster.ts';
import { assert } from '../../../core/errors.ts';
import type { User } from '../machine.ts';
import type { AgentSetup, DiskSlowness } from '../protocol.ts';
import { DiskImage, mountPointIn } from './disk-image.ts';
import { FileCorruption } from './file-corruption.ts';
import { fillDisk, freeDisk } from './full-disk.ts';
import { ownFiles } from './own-files.ts';
import { runCommand } from './run-command.ts';
import { SlowDisk } from './slow-disk.ts';

const NEED_IMAGE: readonly Capability[] = ['disk.full', 'disk.slow', 'disk.power-failure'];
/** A first start may have written gigabytes. The control process waits a minute for a response. */
const SYNC_MS_MAX = 55_000;

export function needsOwnFileSystem(needs: readonly Capability[]): boolean {
  return needs.some((need) => NEED_IMAGE.includes(need));
}

/** The data directory of the node whose agent has `directory`. The node's command needs it in advance. */
export function dataDirectoryIn(directory: string, needs: readonly Capability[]): string {
  return join(needsOwnFileSystem(needs) ? mountPointIn(directory) : directory, 'data');
}

interface OwnFileSystem {
  readonly image: DiskImage;
  readonly slow: SlowDisk;
}

interface DiskSetup extends Pick<AgentSetup, 'node' | 'directory' | 'needs' | 'user'> {
  /** See `FileCorruption`. */
  readonly holdsVolumes?: boolean;
}

export class NodeDisk {
  /** The node's data directory. */
  readonly dataDirectory: string;
  readonly corruption: FileCorruption;
  readonly #own: OwnFileSystem | null;
  readonly #user: User | undefined;
  #isFull = false;
  #stallMs = 0;

  private constructor(dataDirectory: string, own: OwnFileSystem | null, { user, holdsVolumes }: DiskSetup) {
    this.#own = own;
    this.#user = user;
    this.dataDirectory = dataDirectory;
    this.corruption = new FileCorruption(dataDirectory, holdsVolumes);
    this.#makeDirectory();
  }

  static async make(setup: DiskSetup): Promise<NodeDisk> {
    const { node, directory, needs } = setup;
    const dataDirectory = dataDirectoryIn(directory, needs);
    if (!needsOwnFileSystem(needs)) return new NodeDisk(dataDirectory, null, setup);
    const image = await DiskImage.make(node, directory);
    return new NodeDisk(dataDirectory, { image, slow: new SlowDisk(image.mountPoint) }, setup);
  }

  /** A file system that the node shares with its machine never loses power, and so needs no sync. */
  async sync(): Promise<void> {
    if (this.#own === null) return;
    await runCommand(['sync', '--file-system', this.dataDirectory], { timeoutMs: SYNC_MS_MAX });
  }

  /** Resolves to the error with which a test write failed. */
  fill(): Promise<string> {
    this.#isFull = true;
    return this.withoutStalls(() => fillDisk(this.#fileSystem.image.mountPoint));
  }

  async free(): Promise<void> {
    if (!this.#isFull) return;
    this.#isFull = false;
    await this.withoutStalls(() => freeDisk(this.#fileSystem.image.mountPoint));
  }

  /** Restores corrupted files. A truncated file needs space for its tail, even on a full disk. */
  async repair(): Promise<string[]> {
    if (!this.corruption.needsRepair) return [];
    return this.withoutStalls(async () => {
      if (this.#isFull) await freeDisk(this.#fileSystem.image.mountPoint);
      const files = this.corruption.repair();
      if (this.#isFull) await fillDisk(this.#fileSystem.image.mountPoint);
      return files;
    });
  }

  get isSlow(): boolean {
    return this.#stallMs > 0;
  }

  /** Other disk faults make many writes, and would time out if a slow disk stalled each of them. */
  async withoutStalls<T>(act: () => T | Promise<T>): Promise<T> {
    await this.suspendStalls();
    try {
      return await act();
    } finally {
      await this.resumeStalls();
    }
  }

  async suspendStalls(): Promise<void> {
    await this.#own?.slow.end();
  }

  async resumeStalls(): Promise<void> {
    if (!this.isSlow) return;
    await this.#fileSystem.slow.begin(this.#stallMs);
    // The fault may have been healed meanwhile.
    if (!this.isSlow) await this.suspendStalls();
  }

  async slow(stallMs: number): Promise<DiskSlowness> {
    const { slow } = this.#fileSystem;
    await slow.end();
    const usualSyncMs = await slow.syncMs();
    this.#stallMs = stallMs;
    await slow.begin(stallMs);
    return { usualSyncMs, syncMs: await slow.syncMs(usualSyncMs + stallMs) };
  }

  async unslow(): Promise<void> {
    this.#stallMs = 0;
    await this.#own?.slow.end();
  }

  /**
   * A power failure discards unsynced writes. The node must be paused or killed, and `release` waits for its
   * exit. A disk that was full or slow stays so. The result is the number of bytes by which files shrank.
   */
  async cutPower(release: () => Promise<unknown>): Promise<number> {
    const { image } = this.#fileSystem;
    let before = new Map<string, number>();
    this.corruption.watch.isSuspended = true;
    await image.cutPower(async () => {
      await Promise.all([this.suspendStalls(), release()]);
      before = sizes(this.dataDirectory);
    });
    this.corruption.watch.isSuspended = false;
    // The heal of a full disk may not have been synced.
    if (!this.#isFull) await freeDisk(image.mountPoint);
    // The directory itself may not have been synced.
    this.#makeDirectory();
    const after = sizes(this.dataDirectory);
    if (this.#isFull) await fillDisk(image.mountPoint);
    await this.resumeStalls();
    return [...before].reduce((lost, [name, size]) => lost + Math.max(0, size - (after.get(name) ?? 0)), 0);
  }

  #makeDirectory(): void {
    mkdirSync(this.dataDirectory, { recursive: true });
    if (this.#user !== undefined) chownSync(this.dataDirectory, this.#user.uid, this.#user.gid);
  }

  async heal(): Promise<void> {
    await this.unslow();
    await this.free();
    this.corruption.repair();
  }

  /** The node has exited. */
  async close(): Promise<void> {
    this.corruption.watch.stop();
    await this.unslow();
    await this.#own?.image.remove();
  }

  get #fileSystem(): OwnFileSystem {
    assert(this.#own !== null, 'this fault was not asked for when the agent was prepared');
    return this.#own;
  }
}

function sizes(directory: string): Map<string, number> {
  return new Map(ownFiles(directory).map((path) => [path, statSync(path).size]));
}
