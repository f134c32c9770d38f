/**
 * Verdicts and anomalies. `false` beats `"unknown"` beats `true`: no other check outweighs a proven
 * violation.
 */

import type { AssertionSummary } from '../assertion.ts';
import type { Crash } from '../crash.ts';
import type { Key, OpExchange, ProcessId } from '../history/op.ts';
import type { Warning } from '../warnings/row.ts';
import type { AnomalyTraits } from './anomaly-traits.ts';
import type { Mismatch } from './mismatch.ts';

/** Valid, invalid, or unknown if the evidence does not decide. */
export type Verdict = true | false | 'unknown';

/** Why one operation must come before another: an edge of a cycle, or a step of an argument. */
export interface AnomalyEdge {
  /** History indices of the invocations; `from` comes first. */
  readonly from: number;
  readonly to: number;
  /** The kind of dependency: `ww`, `wr`, `rw`, `process`, `realtime`, `so`, … */
  readonly type: string;
  /** Why it holds, one sentence with the values. */
  readonly why: string;
  readonly key?: Key;
}

/** An operation of a witness, and the node that served it. */
export interface ServedOp {
  /** History index of the invocation. */
  readonly op: number;
  readonly process: ProcessId;
  readonly f: string;
  readonly node: string;
}

/** A request that an operation of a witness sent, and its response. */
export interface WitnessExchange extends OpExchange {
  /** History index of the invocation. */
  readonly op: number;
  readonly process: ProcessId;
  readonly f: string;
}

/** A period, in nanoseconds of the run. */
export interface TimeSpan {
  readonly fromNs: number;
  readonly untilNs: number;
}

/** A write that took effect another number of times than its outcome allows. */
export interface MisappliedWrite {
  /** History index of the invocation. */
  readonly op: number;
  /** `lost`: the read lacks it, though a later read may have it. `despite-failure`: it failed, yet counts. */
  readonly effect: 'lost' | 'repeated' | 'despite-failure';
  /** How many times the read counts a repeated write, if that is more than twice. */
  readonly times?: number;
}

/** The writes that account for a wrong total. */
export interface Misapplied {
  /** `exact`: all of `writes` are the only simplest explanation. `one-of`: any one of them suffices. */
  readonly certainty: 'exact' | 'one-of';
  readonly writes: readonly MisappliedWrite[];
}

/** A violation with a witness that a person can verify by hand. */
export interface Anomaly extends AnomalyTraits {
  /** Its standard name, such as `nonlinearizable`, `lost-update` or `unavailable`. */
  readonly type: string;
  /** One sentence that states the contradiction, with the values. */
  readonly message: string;
  /** The report's title for the anomaly, if the checker knows more than `type` says. */
  readonly headline?: string;
  /** What was expected and what was observed. Without it, the outputs show only the message. */
  readonly mismatch?: Mismatch;
  /** If many anomalies share this one's pattern, a sentence on how far they reach. `explain` repeats it. */
  readonly extent?: string;
  /** The argument, step by step; each entry is a sentence, which lines of quoted output may follow. */
  readonly steps?: readonly string[];
  /** Those of `steps` that say how to accept the anomaly if it is intended. `explain` repeats them. */
  readonly advice?: readonly string[];
  /** History indices of the invocations that contradict each other: the minimal set. */
  readonly ops: readonly number[];
  /** Invocations outside the witness that were reported as failed, but whose effect would explain it. */
  readonly failedOps?: readonly number[];
  /** The write among `ops` whose effect is missing, if the checker knows it. Conclusions are about it. */
  readonly missedOp?: number;
  /** The writes that account for a wrong total, if the history identifies any. They need not be in `ops`. */
  readonly misapplied?: Misapplied;
  /**
   * The nodes that served the last 30 of `ops`, where known. Added by faultline; a checker need not set it.
   */
  readonly servedBy?: readonly ServedOp[];
  /**
   * The requests of the last 12 of `ops` and `failedOps`, where known. Added by faultline; a checker need not
   * set it.
   */
  readonly exchanges?: readonly WitnessExchange[];
  /** It is the first anomaly inside a node, and precedes the one that clients saw. Added by faultline. */
  readonly isLikelyCause?: boolean;
  /** When it happened, in nanoseconds of the run, if no operation shows that. */
  readonly atNs?: number;
  /** Set if the system was too slow: the period in question. CPU starvation in that period excuses it. */
  readonly span?: TimeSpan;
  /** The checker cannot tell a wrong result from an error, so an earlier blocked connection excuses it. */
  readonly mayBeError?: boolean;
  /** The independent key that the anomaly concerns. */
  readonly key?: Key;
  /** The edges of the cycle, or of the argument. */
  readonly edges?: readonly AnomalyEdge[];
  /** The weakest consistency models that forbid it, such as `read-committed`. */
  readonly rulesOut?: readonly string[];
  /** Set if a node has exited. Suites and shrinking tell crashes apart by it. */
  readonly crash?: Crash;
  /** Set if an assertion has failed: the message by which the program names it. */
  readonly assertion?: string;
  /**
   * Checker-specific data, such as states or bounds. Must be JSON-serializable. For a `hang`, it is `{ stack
   * }`. For an invariant, its `invariantText` is the monitor's own message, and `isEventual` marks a failed
   * `eventually`.
   */
  readonly detail?: unknown;
}

/** A time series for the report. */
export interface Plot {
  /** What is shown, in a few words. */
  readonly title: string;
  /** The unit of the values, such as `permits/s`. */
  readonly unit: string;
  readonly lines: readonly PlotLine[];
}

/** One line of a plot: a step function, in time order. */
export interface PlotLine {
  readonly name: string;
  /** Milliseconds of the run, and the value until the next point; null for a gap. */
  readonly points: readonly (readonly [atMs: number, value: number | null])[];
}

/** How much a checker examined. A check that examined nothing is unknown, never valid. */
export interface Examined {
  /** How many things could have failed the check. A write that nothing observed does not count. */
  readonly count: number;
  /** What was counted, in the plural: `reads`. */
  readonly unit: string;
  /** Replaces the summary if the count is 0. Default: `the history has no UNIT`. */
  readonly ifNone?: string;
  /**
   * The checker needs a situation that a correct run may lack, such as a request in flight during a stop.
   * If the count is 0, another seed of a soak can make up for it.
   */
  readonly isSituational?: boolean;
}

export type ExcuseCode =
  'held-up' | 'blocked-connection' | 'starvation' | 'warm-up' | 'missed-recovery' | 'unconfirmed-reads';

/** Anomalies that prove nothing against the system, because a circumstance of the run explains them. */
export interface Excused {
  /** Only `missed-recovery` can leave other anomalies of the result standing. */
  readonly by: ExcuseCode;
  readonly anomalies: readonly Anomaly[];
}

/** What one checker found. */
export interface CheckResult {
  readonly checker: string;
  /** Shown in place of `checker`, if an option has changed the property that this name states. */
  readonly label?: string;
  readonly valid: Verdict;
  /** One sentence: what was found, or why it is unknown. */
  readonly summary: string;
  readonly anomalies: readonly Anomaly[];
  /** The result is unknown, and not invalid, because the system was as slow before any fault. */
  readonly excuse?: 'slow-start';
  /** The anomalies that an excuse has removed from the result. Added by faultline. */
  readonly excused?: Excused;
  /** Every bundled checker reports it with a valid or an invalid verdict. */
  readonly examined?: Examined;
  /** Sentences that limit what a valid verdict means. They are shown beside the verdict. */
  readonly warnings?: readonly string[];
  /** The same warnings with their codes. The bundled checkers set it; a user's checker need not. */
  readonly warningDetails?: readonly Warning[];
  /** Statistics of the check. Must be JSON-serializable. */
  readonly stats?: Readonly<Record<string, unknown>>;
  readonly plots?: readonly Plot[];
  /** Every assertion that the system reported; set by the checker `assertions`. */
  readonly assertions?: readonly AssertionSummary[];
}

/** Combines verdicts; an empty list is unknown. */
export function mergeVerdicts(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.length === 0) return 'unknown';
  if (verdicts.includes(false)) return false;
  return verdicts.includes('unknown') ? 'unknown' : true;
}

/** Exit codes: 0 valid, 1 invalid, 2 unknown, 254 bad arguments, 255 the harness itself failed. */
export const EXIT = { valid: 0, invalid: 1, unknown: 2, badArguments: 254, harnessFailed: 255 } as const;

/** The exit code of a command that ends with this verdict. */
export function exitCodeOf(verdict: Verdict): number {
  if (verdict === 'unknown') return EXIT.unknown;
  return verdict ? EXIT.valid : EXIT.invalid;
}
