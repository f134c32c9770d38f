/**
 * The sequential specification that the linearizability checker checks against. A model is a small stateless
 * object; states are JSON values. A custom model needs only a name, an initial state, `kind`, `step` and two
 * formatting functions. The rest only speeds up the search: `effect` fully describes most operations on
 * simple objects, `footprint` splits an object into independent parts, and collections declare each
 * operation's role.
 */
import { canonicalText, sameValue } from '../canonical.ts';

/** An operation as a model sees it. */
export interface ModelOp {
  readonly f: string;
  /** The argument: the value of the invocation. */
  readonly value: unknown;
  /** The result: the value of the completion; undefined if the outcome is `info`. */
  readonly output: unknown;
  /** For `info`, `step` describes what the operation does if it takes effect. */
  readonly outcome: 'ok' | 'fail' | 'info';
  /** Error code of the completion. */
  readonly error?: string | undefined;
  /** The calling process. Set only for models that declare `usesProcess`. */
  readonly process?: number;
}

/** `pure`: never changes the state. `blind`: legal in every state. `strict`: everything else. */
export type OpKind = 'pure' | 'blind' | 'strict';

/**
 * Legal only in state `needs` (any state if omitted) and not in state `denies`. Moves to state `sets`
 * (unchanged if omitted).
 */
export interface Effect {
  readonly needs?: unknown;
  readonly denies?: unknown;
  readonly sets?: unknown;
}

/** Descriptions of an operation: a noun phrase, `read of 4`, and a verb phrase, as in "process 3 read 4". */
export interface Wording {
  readonly noun: string;
  readonly did: string;
}

/** User-facing documentation of one operation of a model. */
export interface ModelOperation {
  readonly f: string;
  /** Shapes of the invocation's value and of an `ok` completion's value. */
  readonly takes: string;
  readonly gives: string;
  readonly doc: string;
}

/** The parts that an operation touches: a list of names, or the range [`from`, `to`). */
export type Footprint =
  | { readonly names: readonly string[] }
  /** The range is unbounded if `to` is omitted. `found` lists the names in it that the result has. */
  | { readonly from: string; readonly to?: string | undefined; readonly found?: readonly string[] };

/** What an operation did to a collection. Equal values are indistinguishable. */
export type Role =
  | { readonly does: 'insert' | 'remove'; readonly value: unknown }
  /** Removed an unknown value, unless the collection was empty. */
  | { readonly does: 'remove-any' }
  | { readonly does: 'find-empty' }
  /** The value was present or absent; nothing changed. */
  | { readonly does: 'find' | 'miss'; readonly value: unknown }
  /** Read the whole collection. */
  | { readonly does: 'read'; readonly values: readonly unknown[] }
  | { readonly does: 'increment' }
  | { readonly does: 'count'; readonly total: number };

/** The removal order, or the kind of collection. */
export type Discipline = 'oldest' | 'newest' | 'smallest' | 'set' | 'list' | 'counter';

export interface Collection {
  readonly discipline: Discipline;
  /** Undefined if the operation has none of the roles; such a history falls back to the search. */
  role(op: ModelOp): Role | undefined;
}

export interface Model {
  readonly name: string;
  readonly summary: string;
  /** The supported operations, for the catalog and for authors of histories. */
  readonly operations?: readonly ModelOperation[];
  /** State before the first operation. */
  readonly init: unknown;
  /** Undefined for an unknown operation, or one whose values have the wrong shape. */
  kind(op: ModelOp): OpKind | undefined;
  /** The state after the operation; undefined if it cannot have returned this output in this state. */
  step(state: unknown, op: ModelOp): unknown;
  /** The operation's full semantics, if `needs` and `sets` can express them. Must agree with `step`. */
  effect?(op: ModelOp): Effect | undefined;
  /** True if the failure is itself an observation of the state. Consulted only if the user opts in. */
  observesFailure?(op: ModelOp): boolean;
  /** True if the caller's identity matters. Operations of different processes are then never equivalent. */
  readonly usesProcess?: true;
  /** The parts that the operation touches. Disjoint parts are checked independently. Requires `part`. */
  footprint?(op: ModelOp): Footprint;
  /** The model restricted to these parts. */
  part?(names: readonly string[]): Model;
  /** True if the parts are what users call keys, so that the summary counts them. */
  readonly partsAreKeys?: true;
  /**
   * Set on a result of `part` if only pure operations touch several of its names, and an operation is legal
   * exactly if it is legal in `part([name])` for each name that it touches. Those models must give every
   * operation an `effect`, or have `growthText`. The joined state maps names to their states.
   */
  readonly joinedByReads?: true;
  /**
   * The same model with another initial state; undefined if `init` is invalid. If omitted, any state is
   * valid.
   */
  startingAt?(init: unknown): Model | undefined;
  /**
   * For states that only grow until an operation with `sets` and no `needs` replaces them: a string such that
   * one state can grow into another only if its string is a prefix of the other's. All operations without an
   * effect must be blind.
   */
  growthText?(state: unknown): string;
  readonly collection?: Collection;
  describe(op: ModelOp): Wording;
  describeState(state: unknown): string;
}

export function kindOfEffect(effect: Effect): OpKind {
  if (effect.sets === undefined) return 'pure';
  return effect.needs === undefined && effect.denies === undefined ? 'blind' : 'strict';
}

export function stepByEffect(state: unknown, effect: Effect): unknown {
  if (effect.needs !== undefined && !sameValue(state, effect.needs)) return undefined;
  if (effect.denies !== undefined && sameValue(state, effect.denies)) return undefined;
  return effect.sets === undefined ? state : effect.sets;
}

/** Formats a value for messages. */
export function formatValue(value: unknown): string {
  return JSON.stringify(value ?? null) ?? canonicalText(value);
}

/** `no-reason` marks a failed cas in a Jepsen log, whose clients record no error for a mismatch. */
const REJECTIONS: readonly unknown[] = ['precondition-failed', 'empty', 'no-reason'];

/** True if the operation was rejected because of the current state, which makes it an observation. */
export function isRejection(op: ModelOp): boolean {
  return op.outcome === 'fail' && REJECTIONS.includes(op.error);
}
