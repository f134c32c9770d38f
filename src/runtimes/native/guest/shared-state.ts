/** What the native programs of a world share beyond one incarnation of a node. */
import type { Kernel } from '../../../sim/kernel/kernel.ts';
import type { Machine } from '../../../sim/process.ts';
import type { Segment } from './address-space.ts';
import type { Breakpoints } from './breakpoints.ts';
import { CallRecord } from './call-record.ts';
import { FileLocks } from './locks.ts';
import { FileMirrors } from './mirrors.ts';
import { Preemption } from './preemption.ts';
import type { Refusals } from './refusals.ts';
import type { SemaphoreSet } from './semaphores.ts';
import type { Stalls } from './stalls.ts';
import type { Thread } from './thread.ts';

/** The System V objects of a machine. They outlive its processes, but not a power failure or a container. */
export class IpcObjects {
  /** Shared memory, by id. */
  readonly segments = new Map<number, Segment>();
  readonly semaphores = new Map<number, SemaphoreSet>();

  /** Call when no process of the machine is left. */
  release(kernel: Kernel): void {
    for (const segment of [...this.segments.values()]) segment.memory.release();
    for (const id of this.semaphores.keys()) kernel.releaseId(id);
  }
}

export class SharedState {
  /** Locks and mapped pages belong to the file, whichever node uses it. */
  readonly locks = new FileLocks();
  readonly mirrors = new FileMirrors();
  readonly preemption: Preemption;
  /** The real files that are executed, or mapped as code. */
  readonly codeFiles = new Set<string>();
  /** Of each machine on which a native program has run. */
  readonly refusals = new Map<Machine, Refusals>();
  /** Set if the trace is recorded. */
  readonly calls: CallRecord | undefined;
  /** Set during its turn. */
  runningThread: Thread | undefined;
  /** Set if functions are watched. */
  breakpoints: Breakpoints | undefined;
  /** Set if threads may be stalled. */
  stalls: Stalls | undefined;
  readonly #kernel: Kernel;
  readonly #ipc = new Map<Machine, { readonly objects: IpcObjects; readonly powerFailures: number }>();

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.preemption = new Preemption(kernel.world.noise('preemption'));
    const { trace } = kernel.world;
    if (trace.isRecording) trace.programs = this.calls = new CallRecord(trace);
    kernel.containers.flush = () => this.mirrors.collectAll();
    kernel.onClose(() => {
      for (const { objects } of this.#ipc.values()) objects.release(kernel);
    });
  }

  /** Call when the machine starts an incarnation. */
  ipcOf(machine: Machine): IpcObjects {
    const { powerFailures } = machine;
    const known = this.#ipc.get(machine);
    const isContainer = this.#kernel.containers.specOf(machine) !== undefined;
    if (known?.powerFailures === powerFailures && !isContainer) return known.objects;
    known?.objects.release(this.#kernel);
    const objects = new IpcObjects();
    this.#ipc.set(machine, { objects, powerFailures });
    return objects;
  }
}
