/** What the native programs on one incarnation of a node share. */
import type { Kernel } from '../../../sim/kernel/kernel.ts';
import type { NetworkStack } from '../../../sim/kernel/net/stack.ts';
import type { Process } from '../../../sim/process.ts';
import { TracerHost } from '../tracer/host.ts';
import type { Segment } from './address-space.ts';
import { GuestClock } from './clock.ts';
import { FileLocks } from './locks.ts';
import { FileMirrors } from './mirrors.ts';
import type { CallTable } from './outcome.ts';
import type { GuestProcess } from './process.ts';
import { Scheduler } from './scheduler.ts';
import type { SemaphoreSet } from './semaphores.ts';

export class GuestMachine {
  readonly kernel: Kernel;
  readonly incarnation: Process;
  readonly calls: CallTable;
  readonly host: TracerHost = TracerHost.shared();
  readonly stack: NetworkStack;
  readonly clock: GuestClock;
  readonly scheduler: Scheduler;
  /** By pid. A process stays until its parent has waited for it. */
  readonly processes = new Map<number, GuestProcess>();
  readonly locks = new FileLocks();
  readonly mirrors: FileMirrors;
  /** System V shared memory, by id. */
  readonly segments = new Map<number, Segment>();
  /** System V semaphores, by id. They live as long as segments do. */
  readonly semaphores = new Map<number, SemaphoreSet>();
  /** Where its `/dev/shm` is in the file tree, once that has been used. */
  sharedMemoryPath: string | undefined;
  /** Collects the real files that are executed, or mapped as code. */
  readonly codeFiles: Set<string>;

  constructor(kernel: Kernel, incarnation: Process, calls: CallTable, codeFiles: Set<string>) {
    this.codeFiles = codeFiles;
    this.calls = calls;
    this.kernel = kernel;
    this.incarnation = incarnation;
    this.stack = kernel.network.stackOf(incarnation.machine);
    this.clock = new GuestClock(kernel.world, incarnation);
    this.mirrors = new FileMirrors(this.host, kernel.world.noise(`pages ${incarnation.machine.label}`));
    this.scheduler = new Scheduler(this);
  }

  get name(): string {
    return this.incarnation.machine.id;
  }

  /** Call when a process has ended. Segments outlive their users, but not the machine. */
  releaseIfIdle(): void {
    if ([...this.processes.values()].some(({ task }) => task.isAlive)) return;
    for (const segment of this.segments.values()) segment.memory.release();
    this.segments.clear();
    for (const id of this.semaphores.keys()) this.kernel.releaseId(id);
    this.semaphores.clear();
  }
}
