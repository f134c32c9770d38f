/** What the handler of a system call returns, and how it waits. */
import type { Description } from '../../../sim/kernel/descriptors.ts';
import { Errno } from '../../../sim/kernel/errno.ts';
import type { Deadline } from './clock.ts';
import type { Thread } from './thread.ts';

/** A negative number is an errno of the real kernel. */
export type Result = number | Errno;

/** The real kernel runs the call. */
export const PASS: unique symbol = Symbol('pass');

// biome-ignore lint/suspicious/noConfusingVoidType: a handler that returns nothing has succeeded
export type Outcome = Result | Blocked | typeof PASS | void;

/** Arguments are 64 bits wide. Where the call takes an `int`, the upper half is arbitrary. */
export type Handler = (
  thread: Thread,
  a: number,
  b: number,
  c: number,
  d: number,
  e: number,
  f: number,
) => Outcome;
export type Handlers = Readonly<Record<string, Handler>>;

/** By the numbers of the calls. */
export interface CallTable {
  readonly handlers: readonly (Handler | undefined)[];
  readonly returningAddresses: ReadonlySet<number>;
  /** For `/proc/PID/fd`. Only the calls know all kinds of description. */
  readonly nameOfDescription: (thread: Thread, description: Description) => string;
}

export interface Watchable {
  /** Returns a function that stops watching. */
  watch(watcher: () => void): () => void;
}

export class Notifier implements Watchable {
  readonly #watchers = new Set<() => void>();

  watch(watcher: () => void): () => void {
    this.#watchers.add(watcher);
    return () => void this.#watchers.delete(watcher);
  }

  notify(): void {
    for (const watcher of this.#watchers) watcher();
  }
}

export interface Wait {
  /** Undefined while the call cannot complete. It is tried again whenever one of `sources` changes. */
  readonly attempt?: () => Result | undefined;
  readonly sources?: readonly Watchable[];
  readonly deadline?: Deadline | undefined;
  /** The result at the deadline; by default 0. */
  readonly onTimeout?: () => Result;
  /** A handler makes the call fail with `EINTR`, restarts it under `SA_RESTART` or always, or must wait. */
  readonly onSignal: 'fail' | 'restart' | 'repeat' | 'defer';
  /** A result in place of `EINTR`, such as that of a partial write. */
  readonly onInterrupt?: () => Result | undefined;
  /** The result if the process was paused meanwhile. Without one, the call continues, as most do on Linux. */
  readonly onStop?: (() => Result | undefined) | undefined;
  /** Replaces the thread's signal mask while it waits. */
  readonly mask?: bigint | undefined;
  /** Called however the wait ends. */
  readonly onEnd?: () => void;
  /** The thread has not asked to wait. */
  readonly isBackoff?: boolean;
}

/** The `onStop` of the calls that signal(7) lists: they fail although no handler has run. */
export function interrupted(): Errno {
  return new Errno('EINTR');
}

export class Blocked {
  readonly wait: Wait;

  constructor(wait: Wait) {
    this.wait = wait;
  }
}

export function until(wait: Wait & Required<Pick<Wait, 'attempt'>>): Result | Blocked {
  return wait.attempt() ?? new Blocked(wait);
}

/** Ends the run. An error number would look like a fault of the program. */
export class Unsupported extends Error {}

export function unsupported(what: string): never {
  throw new Unsupported(what);
}

/** Handlers that have the same result, whatever the arguments. */
export function always(result: Result, names: string): Handlers {
  return Object.fromEntries(names.split(' ').map((name) => [name, () => result]));
}
