/**
 * A node's disk: its own file system in a sparse file, so that it can be full or slow independently, and can
 * lose power. Unsynced writes are in the page cache rather than in the file, so a copy of the file is what a
 * real disk would hold after a power failure. The file is unlinked while in use and mounted in the agent's
 * private namespace, so the kernel releases the mount, the loop device and the file however the agent exits.
 */

import { fstatSync, mkdirSync, rmdirSync, unlinkSync } from 'node:fs';
import { type FileHandle, open } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { FaultlineError, messageOf } from '../../../core/errors.ts';
import { missingPrograms } from '../../../runtimes/host-programs.ts';
import { runCommand } from './run-command.ts';

const PROGRAMS = ['mkfs.ext4', 'mount', 'umount', 'fallocate', 'chattr', 'cp', 'sync'];
/** Takes no space until it is written to. */
const SIZE_BYTES = 16 * 1024 ** 3;
/** Small blocks, because a full disk still accepts writes that fit into a file's last block. */
const FORMAT = ['-b', '1024', '-m', '0', '-N', '65536', '-J', 'size=32', '-O', '^resize_inode'];
const LAZILY = ['-E', 'lazy_itable_init=1,lazy_journal_init=1,nodiscard'];
/**
 * The kernel must not sync what the program forgets to. Data that reached the image file counts as durable,
 * so nothing waits for the machine's real disk.
 */
const MOUNT_OPTIONS = 'loop,noatime,noinit_itable,commit=300,nobarrier';
/** The kernel gives all writes within one clock tick the same modification time. */
const TICK_MS_MAX = 10;

export function mountPointIn(directory: string): string {
  return join(directory, 'disk');
}

export class DiskImage {
  readonly mountPoint: string;
  readonly #path: string;
  #file: FileHandle | null = null;

  private constructor(directory: string) {
    this.mountPoint = mountPointIn(directory);
    this.#path = join(directory, 'disk.img');
  }

  /** Throws a `FaultlineError` that says what the node's machine lacks. */
  static async make(node: string, directory: string): Promise<DiskImage> {
    const image = new DiskImage(directory);
    const missing = missingPrograms(PROGRAMS);
    if (missing.length > 0) {
      const advice = `install e2fsprogs, util-linux and coreutils on the machine of ${node}`;
      throw new FaultlineError('no-disk-image', `${advice}: disk faults need ${missing.join(' and ')}`);
    }
    try {
      mkdirSync(image.mountPoint, { recursive: true });
      await image.#mount(async (path) => {
        await runCommand(['mkfs.ext4', '-q', '-F', ...FORMAT, ...LAZILY, path]);
      });
      return image;
    } catch (error) {
      // A failing program prints the reason last.
      const reason = messageOf(error).split(': ').at(-1);
      const errorText = `disk faults need root and loop devices on the machine of ${node}: ${reason}`;
      throw new FaultlineError('no-disk-image', errorText, error);
    }
  }

  /**
   * A power failure replaces the image with a copy of its durable contents, and does not wait for a stalled
   * sync. `release` must end all use of the old image.
   */
  async cutPower(release: () => Promise<unknown>): Promise<void> {
    const old = this.#file!;
    try {
      const source = `/proc/${process.pid}/fd/${old.fd}`;
      const modifiedMs = fstatSync(old.fd).mtimeMs;
      await sleep(TICK_MS_MAX);
      await this.#mount(async (path) => {
        const copy = () => runCommand(['cp', '--sparse=always', '--reflink=auto', source, path]);
        await copy();
        // A copy that overlaps a write may hold a state that the disk never had.
        const isTorn = fstatSync(old.fd).mtimeMs !== modifiedMs;
        await release();
        if (isTorn) await copy();
        await runCommand(['umount', '--lazy', this.mountPoint]);
      });
    } finally {
      await old.close();
    }
  }

  async remove(): Promise<void> {
    await runCommand(['umount', '--lazy', this.mountPoint]);
    await this.#file?.close();
    rmdirSync(this.mountPoint);
  }

  /** Mounts a new image, initialized by `make`. */
  async #mount(make: (path: string) => Promise<void>): Promise<void> {
    const file = await open(this.#path, 'wx+');
    try {
      await file.truncate(SIZE_BYTES);
      await make(this.#path);
      await runCommand(['mount', '-o', MOUNT_OPTIONS, this.#path, this.mountPoint]);
      this.#file = file;
    } catch (error) {
      await file.close();
      throw error;
    } finally {
      unlinkSync(this.#path);
    }
  }
}
