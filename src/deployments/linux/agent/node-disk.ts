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
import { DiskImage } from './disk-image.ts';
import { FileCorruption } from './file-corruption.ts';
import { fillDisk, freeDisk } from './full-disk.ts';
import { ownFiles } from './own-files.ts';
import { SlowDisk } from './slow-disk.ts';

const NEED_IMAGE: readonly Capability[] = ['disk.full', 'disk.slow', 'disk.power-failure'];

export function needsOwnFileSystem(needs: readonly Capability[]): boolean {
  return needs.some((need) => NEED_IMAGE.includes(need));
}

interface OwnFileSystem {
  readonly image: DiskImage;
  readonly slow: SlowDisk;
}

export class NodeDisk {
  /** The node's data directory. */
  readonly dataDirectory: string;
  readonly corruption: FileCorruption;
  readonly #own: OwnFileSystem | null;
  readonly #user: User | undefined;
  #isFull = false;
  #stallMs = 0;

  private constructor(directory: string, own: OwnFileSystem | null, user: User | undefined) {
    this.#own = own;
    this.#user = user;
    this.dataDirectory = join(directory, 'data');
    this.corruption = new FileCorruption(this.dataDirectory);
    this.#makeDirectory();
  }

  static async make({
    node,
    directory,
    needs,
    user,
  }: Pick<AgentSetup, 'node' | 'directory' | 'needs' | 'user'>): Promise<NodeDisk> {
    if (!needsOwnFileSystem(needs)) return new NodeDisk(directory, null, user);
    const image = await DiskImage.make(node, directory);
    return new NodeDisk(image.mountPoint, { image, slow: new SlowDisk(image.mountPoint) }, user);
  }

  /** Resolves to the error with which a test write failed. */
  fill(): Promise<string> {
    this.#isFull = true;
    return fillDisk(this.#fileSystem.image.mountPoint);
  }

  async free(): Promise<void> {
    if (!this.#isFull) return;
    this.#isFull = false;
    await freeDisk(this.#fileSystem.image.mountPoint);
  }

  /** Restores corrupted files. A truncated file needs space for its tail, even on a full disk. */
  async repair(): Promise<string[]> {
    const wasFull = this.#isFull;
    if (wasFull) await this.free();
    const files = this.corruption.repair();
    if (wasFull) await this.fill();
    return files;
  }

  async slow(stallMs: number): Promise<DiskSlowness> {
    const { slow } = this.#fileSystem;
    await slow.end();
    const usualSyncMs = await slow.syncMs();
    this.#stallMs = stallMs;
    await slow.begin(stallMs);
    return { usualSyncMs, syncMs: await slow.syncMs() };
  }

  async unslow(): Promise<void> {
    this.#stallMs = 0;
    await this.#own?.slow.end();
  }

  /**
   * Discards unsynced writes. No process may write meanwhile; `release` kills the node. A disk that was full
   * or slow stays so. Resolves to the number of bytes by which files shrank.
   */
  async cutPower(release: () => Promise<unknown>): Promise<number> {
    const { image, slow } = this.#fileSystem;
    await slow.end();
    const before = sizes(this.dataDirectory);
    await image.cutPower(release);
    // The directory itself may not have been synced.
    this.#makeDirectory();
    const after = sizes(this.dataDirectory);
    if (this.#isFull) await this.fill();
    if (this.#stallMs > 0) await slow.begin(this.#stallMs);
    return [...before].reduce((lost, [name, size]) => lost + Math.max(0, size - (after.get(name) ?? 0)), 0);
  }

  #makeDirectory(): void {
    mkdirSync(this.dataDirectory, { recursive: true });
    if (this.#user !== undefined) chownSync(this.dataDirectory, this.#user.uid, this.#user.gid);
  }

  async heal(): Promise<void> {
    await Promise.all([this.free(), this.unslow()]);
    this.corruption.repair();
  }

  /** The node has exited. */
  async close(): Promise<void> {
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
