/** Input and result of a search for a linearization. */

export type Outcome = 'legal' | 'illegal' | 'unknown';

export interface Trace {
  /** Positions in `problem.calls`, in linearization order. */
  readonly applied: readonly number[];
}

export interface SearchResult {
  readonly outcome: Outcome;
  readonly steps: number;
  /** The event that the search never passed; the number of events if the calls are legal. */
  readonly furthest: number;
  /** The exhausted resource, if the outcome is unknown. */
  readonly spent?: 'steps' | 'memory';
  /** The longest valid linearization, if requested. */
  readonly trace?: Trace;
}

export interface SearchOptions {
  readonly stepsMax: number;
  /** The search also runs out of steps when `Semantics.work` passes this value. */
  readonly workLimit?: number;
  /** The initial state; defaults to the model's. */
  readonly init?: number;
  /** Memo capacity in 4-byte integers; defaults to 256 MB. */
  readonly memoMax?: number;
  /**
   * Requests the longest valid linearization of calls that fail at their last return. This disables early
   * pruning.
   */
  readonly trace?: boolean;
}
