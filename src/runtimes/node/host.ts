/**
 * What a simulated built-in module of Node (`net`, `fs`, timers and so on) may use. Each operating-system
 * process that runs a Node program has its own host and its own instance of every simulated module.
 */
import type { Caller } from '../../env/log-cause.ts';
import type { SimEvent } from '../../sim/event-queue.ts';
import type { Kernel } from '../../sim/kernel/kernel.ts';
import type { EndCause, Task } from '../../sim/kernel/task.ts';
import type { Process } from '../../sim/process.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { CallStacks } from './call-stacks.ts';
import type { PollRace } from './poll-race.ts';

/** An open resource that keeps the process from exiting while it is referenced, as a libuv handle does. */
export interface Handle {
  readonly isReferenced: boolean;
  ref(): void;
  unref(): void;
  close(): void;
}

export interface NodeHost {
  readonly world: SimWorld;
  /** The incarnation of the node. A server and its `beside` programs share one. */
  readonly process: Process;
  readonly kernel: Kernel;
  readonly task: Task;
  readonly pid: number;
  /** False once the program has exited or was killed. From then on, no module may have any effect. */
  readonly isAlive: boolean;
  /** Call before each effect on the world. A pending kill counts these calls, and may happen in this one. */
  live(): boolean;
  /**
   * Runs `fn` as an event of this program, unless it has ended by then. Ticks and microtasks are drained
   * afterwards, and an exception is the program's uncaught exception. The event does not keep it alive.
   */
  later(delayNs: number, fn: () => void, caller?: Caller): SimEvent;
  /** Binds `fn` to the current asynchronous context, as `later` does. */
  inContext(fn: () => void): () => void;
  /**
   * Runs `fn` as this program now, with the same effects, from an event that is not already one of its own.
   */
  enter(fn: () => void): void;
  /** The program is busy for this long, as in a synchronous call: its clocks advance and its events wait. */
  block(durationNs: number): void;
  /** When the latest `block` ends, in the time of the world. */
  readonly busyUntilNs: number;
  readonly pollRace: PollRace;
  /** Set while the world records an action log. */
  readonly callStacks?: CallStacks | undefined;
  /** A new, referenced handle. */
  handle(): Handle;
  /** Calls `fn` when the program ends. It releases resources in the world and must not run program code. */
  onEnd(fn: (cause: EndCause) => void): void;
  /** This program's instance of a built-in module, by its name without `node:`. */
  builtin<T>(name: string): T;
  /** Call when the program starts to listen on a port. */
  onListen?(): void;
  cwd(): string;
  wallMs(): number;
  /** Adds a named action, such as `fsync wal.log`, to the trace and to the node's events. */
  record(kind: 'file' | 'network', text: string): void;
  /** Ends the run with an error that names the API and the calling file. */
  unsupported(api: string): never;
}

/** Creates one program's instance of a built-in module. The program may modify it. */
export type BuiltinFactory = (host: NodeHost) => object;
