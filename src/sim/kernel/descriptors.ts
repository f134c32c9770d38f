/** The descriptor table of a process, and what its descriptors refer to. */
import type { SelfCheck } from '../self-check.ts';
import { Errno } from './errno.ts';

/** What a watcher is called for: new input, room for output, or anything else. */
export type Change = 'input' | 'output' | 'state';

/**
 * An open file description: a file or a socket. Several descriptors may refer to it, and it is released with
 * the last of them. No call blocks: one that would have to returns `EAGAIN`, and the caller watches.
 */
export class Description {
  readonly #watchers = new Set<(change: Change) => void>();
  #referenceCount = 0;

  /** Whether a descriptor still refers to it. */
  get isOpen(): boolean {
    return this.#referenceCount > 0;
  }

  /** Whether a read, or an accept, would return something other than `EAGAIN`. */
  get isReadable(): boolean {
    return true;
  }

  get isWritable(): boolean {
    return true;
  }

  /**
   * Calls `watcher` whenever the readiness may have changed, until the returned function is called. That
   * happens inside the kernel, even while the process is paused, so the watcher must not run program code.
   */
  watch(watcher: (change: Change) => void): () => void {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }

  protected notify(change: Change = 'state'): void {
    for (const watcher of this.#watchers) watcher(change);
  }

  retain(): void {
    this.#referenceCount++;
  }

  release(): void {
    if (--this.#referenceCount > 0) return;
    this.#watchers.clear();
    this.onLastClose();
  }

  protected onLastClose(): void {}
}

/** A description that has no position, such as a socket. */
export abstract class Channel extends Description {
  /** Returns the number of bytes read; 0 is the end of the data. */
  abstract read(target: Uint8Array): number | Errno;

  /** Returns the number of bytes accepted, which may be fewer than were given. */
  abstract write(bytes: Uint8Array): number | Errno;
}

export class DescriptorTable {
  /** In the order of opening, which is also the order in which the end of the process closes them. */
  readonly #open = new Map<number, Description>();
  /** No descriptor below this one is free. */
  #searchFrom = 0;
  readonly #check: SelfCheck;

  constructor(check: SelfCheck) {
    this.#check = check;
  }

  /** Returns the lowest free descriptor, from `lowest` on. */
  install(description: Description, lowest = 0): number {
    while (this.#open.has(this.#searchFrom)) this.#searchFrom++;
    let fd = Math.max(lowest, this.#searchFrom);
    while (this.#open.has(fd)) fd++;
    this.#open.set(fd, description);
    description.retain();
    return fd;
  }

  get fds(): readonly number[] {
    return [...this.#open.keys()];
  }

  get descriptions(): readonly Description[] {
    return [...this.#open.values()];
  }

  get(fd: number): Description | undefined {
    return this.#open.get(fd);
  }

  dup(fd: number): number | Errno {
    const description = this.#open.get(fd);
    return description === undefined ? new Errno('EBADF') : this.install(description);
  }

  close(fd: number): Errno | undefined {
    const description = this.#open.get(fd);
    if (description === undefined) return new Errno('EBADF');
    this.#check.that(description.isOpen, 'a description stays open while a descriptor refers to it');
    this.#open.delete(fd);
    this.#searchFrom = Math.min(this.#searchFrom, fd);
    description.release();
    return undefined;
  }

  closeAll(): void {
    for (const fd of this.#open.keys()) this.close(fd);
  }
}
