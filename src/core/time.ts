/** The time of a run: its units, how messages quote it, and its clock. */

export const NS_PER_US = 1e3;
export const NS_PER_MS = 1e6;
export const NS_PER_S = 1e9;
export const MS_PER_S = 1e3;

/** Formats a time or a duration to the millisecond, as in `1.25 s`. */
export function seconds(ns: number): string {
  return `${Math.round(ns / NS_PER_MS) / 1000} s`;
}

/** The interpreter's clock: virtual in the simulator, monotonic on real deployments. */
export interface Time {
  /** Nanoseconds since the start of the run. */
  nowNs(): number;
  /**
   * Calls `fn` once, at `timeNs` or as soon as possible after, and after every other event of that instant,
   * so that a replay invokes at the same point. A new call replaces the previous one; Infinity cancels it.
   */
  wakeAt(timeNs: number, fn: () => void): void;
  /** Runs until `done()` holds. Rejects as soon as something throws. */
  runUntil(done: () => boolean): Promise<void>;
  /** Stops virtual time until the promise settles; no effect on real time. */
  hold(promise: Promise<unknown>): void;
  /** Simulator only: runs a computation in a wake with the real globals, and exempt from the watchdog. */
  unguarded?<T>(work: () => T): T;
  /** Simulator only: runs `task` right after the current event, outside the simulation, so it may do I/O. */
  afterEvent?(task: () => void): void;
  /** Simulator only: lets code outside the simulation await things in it. */
  newTask?(owner: TaskOwner): VirtualTask;
}

export interface TaskOwner {
  readonly name: string;
  /** Begins a wait. The returned function ends it, and continues the owner with `code`. */
  wait(): (code: () => void) => void;
  /** The error that ends the run if the owner's code hangs as `predicate` says. */
  errorFor(predicate: string): Error;
}

export interface VirtualTask {
  /** Runs the owner's code, for which the global timers, clocks and `fetch` are simulated. */
  enter<T>(code: () => T): T;
  /** Runs faultline's code from within the owner's. */
  leave<T>(code: () => T): T;
  /** After the current event, runs `code` and the promise callbacks that it causes, and then `onIdle`. */
  resume(code: () => void, onIdle: () => void): void;
}
