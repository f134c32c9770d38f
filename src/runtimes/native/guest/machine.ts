/** What the native programs on one incarnation of a node share. */
import type { Random } from '../../../core/random.ts';
import { Entropy } from '../../../sim/kernel/entropy.ts';
import type { Kernel } from '../../../sim/kernel/kernel.ts';
import type { NetworkStack } from '../../../sim/kernel/net/stack.ts';
import type { Process } from '../../../sim/process.ts';
import { TracerHost } from '../tracer/host.ts';
import { GuestClock } from './clock.ts';
import type { FileLocks } from './locks.ts';
import type { FileMirrors } from './mirrors.ts';
import type { CallTable } from './outcome.ts';
import { PidNamespace } from './pid-namespace.ts';
import type { GuestProcess } from './process.ts';
import { Refusals } from './refusals.ts';
import { Scheduler } from './scheduler.ts';
import type { IpcObjects, SharedState } from './shared-state.ts';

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
  /** Undefined unless the machine is a container. */
  readonly pidNamespace: PidNamespace | undefined;
  readonly locks: FileLocks;
  readonly mirrors: FileMirrors;
  /** Draws the order in which the changed pages of a mapped file are written. */
  readonly pageOrder: Random;
  /** Of `RDRAND`. It is apart from the kernel's, so that a value which a program discards changes nothing. */
  readonly cpuEntropy: Entropy;
  readonly ipc: IpcObjects;
  readonly refusals: Refusals;
  readonly shared: SharedState;
  /** Collects the real files that are executed, or mapped as code. */
  readonly codeFiles: Set<string>;
  /** The harness has sent a signal to one of its commands. */
  isStopping = false;

  constructor(kernel: Kernel, incarnation: Process, calls: CallTable, shared: SharedState) {
    const spec = kernel.containers.specOf(incarnation.machine);
    this.pidNamespace = spec && new PidNamespace(spec);
    this.codeFiles = shared.codeFiles;
    this.locks = shared.locks;
    this.mirrors = shared.mirrors;
    this.ipc = shared.ipcOf(incarnation.machine);
    this.refusals = shared.refusals.get(incarnation.machine) ?? new Refusals(() => kernel.world.nowNs);
    shared.refusals.set(incarnation.machine, this.refusals);
    this.refusals.onIncarnation();
    this.shared = shared;
    this.calls = calls;
    this.kernel = kernel;
    this.incarnation = incarnation;
    this.stack = kernel.network.stackOf(incarnation.machine);
    this.clock = new GuestClock(kernel.world, incarnation);
    this.pageOrder = kernel.world.noise(`pages ${incarnation.machine.label}`);
    this.cpuEntropy = new Entropy(kernel.world, `the CPU of ${incarnation.machine.label}`);
    this.scheduler = new Scheduler(this);
  }

  /** A container sees 0 as the id of any process outside it. */
  visibleId(process: { readonly pid: number }): number {
    return this.pidNamespace === undefined || this.processes.get(process.pid) === process ? process.pid : 0;
  }

  get name(): string {
    return this.incarnation.machine.id;
  }

  get hostname(): string {
    return this.kernel.containers.specOf(this.incarnation.machine)?.hostname ?? this.name;
  }
}
