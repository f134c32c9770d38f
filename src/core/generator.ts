/**
 * A generator decides which operation comes next. It is an immutable value with two pure functions. `op`
 * returns an operation and the next generator, `pending` (ask again after the next event), a time (nothing
 * before it), or null (exhausted); `update` reacts to an event. Invocations, lists and functions are
 * generators too: an invocation yields itself once, a list yields its elements in order, and a function is
 * called for a new generator whenever the last is exhausted, until it returns null. The algebra is Jepsen's;
 * `generators/` has one combinator per file.
 */
import type { Context, ThreadId } from './context.ts';
import type { Invocation, Op } from './history/op.ts';

/** An operation that a generator emits, bound to a thread and a time. */
export interface PlannedOp extends Invocation {
  /** `sleep` keeps the thread busy for `value` nanoseconds and is not recorded. */
  readonly type: 'invoke' | 'sleep';
  readonly thread: ThreadId;
  /** The earliest time to invoke it, in nanoseconds since the start of the run. */
  readonly timeNs: number;
}

/**
 * What a generator returns: an operation and the next generator, `pending`, a time, or null when exhausted. A
 * number is a time in nanoseconds: nothing before it; ask again then, or after the next event. An operation
 * with a future time means the same, but would be built only to be discarded.
 */
export type Asked = readonly [op: PlannedOp, next: GeneratorLike] | 'pending' | number | null;

/** What happened: an invocation or completion, with the thread that it happened on. */
export interface GeneratorEvent {
  readonly op: Op;
  readonly thread: ThreadId;
}

export interface Generator {
  op(context: Context): Asked;
  update(context: Context, event: GeneratorEvent): GeneratorLike;
}

/** A function as a generator: it is called for more operations until it returns null. */
export type GeneratorFn = (context: Context) => GeneratorLike;

/** Anything that can be a generator: also one operation, a function, a sequence, or null for none. */
export type GeneratorLike = Generator | Invocation | GeneratorFn | readonly GeneratorLike[] | null;
