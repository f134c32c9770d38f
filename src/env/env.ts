/**
 * The interface between a program and the world. A target's nodes and clients see only an `Env`, so the same
 * code runs in the simulator, as local processes and on hosts. Handlers are synchronous, so nothing
 * interleaves inside a node; timers and disk operations complete through callbacks.
 */
import type { NodeId } from '../core/node.ts';
import type { Random } from '../core/random.ts';
import type { Settings } from '../core/setting.ts';
import type { Assertions } from './assertions/reporter.ts';
import type { Disk } from './disk.ts';
import type { Codec } from './wire/codec.ts';

/** A log event: a stable name and flat fields. */
export interface LogEvent {
  readonly name: string;
  readonly [field: string]: string | number | boolean | null | undefined;
}

/** A scheduled callback. */
export interface Timer {
  /** After this the callback never runs. Safe to call twice, and after it ran. */
  cancel(): void;
}

/**
 * A program's interface to the outside world. `M` is the target's message type. Every `Env` of faultline has
 * the assertion methods; they are optional so that your own implementations can omit them.
 */
export interface Env<M> extends Partial<Assertions> {
  readonly id: NodeId;
  /** The cluster's nodes in a fixed order, including this one if it is a node. */
  readonly nodes: readonly NodeId[];
  /** The nodes without this one. */
  readonly peers: readonly NodeId[];
  readonly random: Random;
  /** The target's settings; complete, and the same on every node and client. */
  readonly settings: Settings;
  /** For a client in a test: the time after which an operation is abandoned (`--op-timeout`). */
  readonly opTimeoutMs?: number | undefined;
  /** Durable state. A client has none: every call fails with `EIO`. */
  readonly disk: Disk;
  /** Wall clock, milliseconds since 1970; may jump and drift. */
  now(): number;
  /** Milliseconds since this incarnation started; never jumps, may drift. */
  monotonic(): number;
  /**
   * Sends a message at most once. Messages between two endpoints arrive in order or not at all. The message
   * is encoded before this returns, so it may be modified afterwards.
   */
  send(to: NodeId, message: M): void;
  /** Runs `fn` once, at the earliest after `ms` milliseconds of the monotonic clock. */
  after(ms: number, fn: () => void): Timer;
  /**
   * Writes to the node's log. Unless the event has a `cause` field, one is added: `vote from n2`, `timer of
   * 300 ms` or `disk`; in `onTurnEnd`, the last input. Cheap, but not for every message on a hot path.
   */
  log(event: LogEvent): void;
}

/** The handlers of a program. A crash discards it with all its callbacks; a restart creates a new one. */
export interface NodeProgram<M> {
  onStart(): void;
  onMessage(from: NodeId, message: M): void;
  /**
   * Called after a batch of inputs (messages, timers, disk completions): the place to send and sync once for
   * all of them. A busy node batches much, and an idle one adds no delay. The simulator calls it after every
   * input, so only a real deployment tests what happens between two inputs of one batch.
   */
  onTurnEnd?(): void;
  /**
   * The role that a nemesis may aim at. `leader`, `primary`, `master`, `coordinator`, `controller` and
   * `manager` count as the leader. Called at any time; must be cheap.
   */
  role?(): string;
  /** Status for monitoring: flat JSON. */
  status?(): Readonly<Record<string, string | number | boolean | null>>;
}

/** Creates the program for one incarnation of a node. */
export type ProgramFactory<M> = (env: Env<M>) => NodeProgram<M>;

/** The wire protocol of a target. */
export type Protocol<M> = Codec<M>;
