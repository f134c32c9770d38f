/** The descriptors of a guest process. They exist only in the simulated kernel. */
import type { Description, DescriptorTable } from '../../../sim/kernel/descriptors.ts';
import { fail } from '../../../sim/kernel/errno.ts';
import { OpenFile } from '../../../sim/kernel/fs/descriptor-calls.ts';
import { OPEN, RLIMIT } from '../abi/constants.ts';
import type { GuestProcess } from './process.ts';

export class Descriptors {
  readonly closeOnExec = new Set<number>();
  readonly #process: GuestProcess;
  readonly #table: DescriptorTable;

  constructor(process: GuestProcess, parent?: Descriptors) {
    this.#process = process;
    this.#table = process.task.descriptors;
    if (parent === undefined) return;
    this.#table.closeAll();
    for (const fd of parent.#table.fds) this.#table.install(parent.get(fd), fd);
    for (const fd of parent.closeOnExec) this.closeOnExec.add(fd);
  }

  get all(): readonly number[] {
    return this.#table.fds;
  }

  find(fd: number): Description | undefined {
    return this.#table.get(fd | 0);
  }

  get(fd: number): Description {
    return this.#table.get(fd | 0) ?? fail('EBADF');
  }

  /** Of `flags`, only `O_CLOEXEC` counts. */
  install(description: Description, flags = 0, lowest = 0): number {
    return this.adopt(this.#table.install(description, lowest), flags);
  }

  /** As `install`, for a descriptor that the kernel has made. */
  adopt(fd: number, flags: number): number {
    if (!this.isWithinLimit(fd)) {
      this.#table.close(fd);
      fail('EMFILE');
    }
    if ((flags & OPEN.O_CLOEXEC) !== 0) this.closeOnExec.add(fd);
    return fd;
  }

  /** For a call that must fail before it has any effect. */
  requireFree(count: number): void {
    let free = 0;
    for (let fd = this.#process.limits[RLIMIT.NOFILE]!.soft - 1; fd >= 0 && free < count; fd--)
      if (this.#table.get(fd) === undefined) free++;
    if (free < count) fail('EMFILE');
  }

  isWithinLimit(fd: number): boolean {
    return fd >= 0 && fd < this.#process.limits[RLIMIT.NOFILE]!.soft;
  }

  close(fd: number): void {
    const description = this.get(fd);
    this.closeOnExec.delete(fd);
    this.#table.close(fd);
    if (!(description instanceof OpenFile)) return;
    this.#process.machine.locks.onClose(description.entry, this.#process);
    this.#process.files.onClose(description);
  }

  onExec(): void {
    for (const fd of [...this.closeOnExec]) this.close(fd);
  }
}
