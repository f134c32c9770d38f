/** The data of fault localization: instrumented sites, patches, and the runs that try them. */
import type { Reproduction } from '../../core/reproduction.ts';
import type { Variant } from '../variants.ts';

/**
 * `step`: a call or an assignment. `test`: a condition. `loop`: a loop condition.
 * `result`: a return value. `part`: an optional part of an expression, such as a filter. `bound`: the right
 * side of an inequality. `clock`: a read of the wall clock.
 */
export type SiteKind = 'step' | 'test' | 'loop' | 'result' | 'part' | 'bound' | 'clock';

/** An instrumented site in the program. */
export interface ProbeSite {
  /** Starts with `functionOf` it, and is the same in every process. */
  readonly id: string;
  readonly kind: SiteKind;
  readonly line: number;
  /** The code, truncated. */
  readonly text: string;
  /** The outermost function around it: a callback counts as the function that it is written in. */
  readonly within: {
    readonly name: string;
    readonly file: string;
    readonly line: number;
    readonly lastLine: number;
  };
}

export function functionOf({ within }: Pick<ProbeSite, 'within'>): string {
  return `${within.file}:${within.line} ${within.name}`;
}

/** What a patch does. `argument`: the function returns its first argument. `boundary`: `<` and `<=` swap. */
export type PatchKind =
  | 'skipped'
  | 'true'
  | 'false'
  | 'negated'
  | 'boundary'
  | 'zero'
  | 'half'
  | 'larger'
  | 'empty'
  | 'null'
  | 'argument'
  | 'true-time';

/** A patch of one site, on all nodes and for the whole run. */
export interface Patch {
  readonly site: ProbeSite;
  readonly kind: PatchKind;
}

/** How often a run took each branch, by its name: the id of a site, and `+` or `-`. */
export type Coverage = Readonly<Record<string, number>>;

/** A patch that would change a run, and the branches that it changes. */
export interface ApplicablePatch extends Patch {
  readonly branches: readonly string[];
  /** No node executed the site in this run. */
  readonly isInClient: boolean;
}

export interface Experiment {
  readonly run: Omit<Reproduction, 'plan'> & Variant;
  readonly patch?: Patch;
  /** A patch can cause an infinite loop; after this many steps the run is `BROKEN`. */
  readonly stepsMax?: number;
  /** `coverage` requests that of the run, and `patches` also those that would change it. */
  readonly detail?: 'coverage' | 'patches';
}

/** The number of client operations of each kind. */
export type OutcomeCounts = Readonly<Record<string, number>>;

/** What the clients saw. */
export interface ClientResults {
  /** A hash of all results. */
  readonly hash: number;
  /** The number and the size of the distinct results. */
  readonly results: number;
  readonly chars: number;
  /** The operations that count as responses, by their function. */
  readonly served: OutcomeCounts;
  /** The other operations, by their error. */
  readonly rejected: OutcomeCounts;
  readonly indeterminate: OutcomeCounts;
}

export interface Outcome {
  /** It fails in the same way. */
  readonly fails: boolean;
  /** No checker, assertion or invariant reports a violation. */
  readonly isClean: boolean;
  /** The checkers whose verdict is unknown. */
  readonly undecided: readonly string[];
  /** Client operations that succeeded, or whose precondition failed. */
  readonly responses: number;
  /** Instrumented sites that it executed. */
  readonly steps: number;
  /** With the coverage. */
  readonly observed?: ClientResults;
  readonly coverage?: Coverage;
  readonly patches?: readonly ApplicablePatch[];
}

/** A run that could not be completed. */
export const BROKEN: Outcome = { fails: false, isClean: false, undecided: [], responses: 0, steps: 0 };

/**
 * Runs experiments, and reports their outcomes in order until `onOutcome` returns true. Resolves to false if
 * this share of the remaining time ran out first.
 */
export type Probe = (
  experiments: readonly Experiment[],
  share: number,
  onOutcome: (outcome: Outcome, index: number) => boolean,
) => Promise<boolean>;
