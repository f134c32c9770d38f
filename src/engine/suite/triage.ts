/** What a suite has found out beyond the results of its seeds. It is stored as `triage.json`. */
import type { AssertionSummary } from '../../core/assertion.ts';
import type { FixSummary } from '../../views/fix-check.ts';
import type { ShrunkFailure, SuiteFailure } from '../../views/suite.ts';
import type { StoredFailingRun } from '../../views/suite-history.ts';
import type { Identified } from './failure-kind.ts';

/** An investigated run. Paths are relative to the suite directory. */
export interface Finding extends Identified, Pick<SuiteFailure, 'headline' | 'conclusion' | 'mechanism'> {
  /** The index of its seed in the cell; null if the retry of an earlier failure found it. */
  readonly place: number | null;
  readonly reproduce: string;
  /** Set if `reproduce` runs this reproduction file, whose path changes when shards are merged. */
  readonly file?: string;
  readonly report: string | null;
  readonly shrunk: ShrunkFailure | null;
  readonly note: string | null;
  readonly run: StoredFailingRun | null;
  /** The kinds of all symptoms of the shrunk run. */
  readonly kinds: readonly string[];
  /** Those that were violated. */
  readonly assertions?: readonly AssertionSummary[];
}

/** What is known of a failure before it is shrunk. It counts until its seed or retry is investigated. */
export interface ProvisionalFinding extends Finding {
  /** The signature of the failure whose retry found it. */
  readonly retryOf?: string;
}

/** An invalid seed, attributed to failures. */
export interface ExaminedSeed {
  readonly cell: string;
  readonly place: number;
  readonly signatures: readonly string[];
  /** They all are open or acknowledged, so the later seeds of the cell count. */
  readonly isKnown: boolean;
}

/** The fix experiment on a failure of the history. */
export interface Retry {
  readonly signature: string;
  readonly status: FixSummary['status'];
  readonly evidence: string;
}

/** What was measured when a failure was new. */
export interface Origin {
  readonly signature: string;
  /** With the baseline of its variants. */
  readonly run: StoredFailingRun;
  readonly lastGreen: string | null;
  /** The oldest commit that was found to have the failure. */
  readonly oldestBad?: string | null;
  /** Why there is no `lastGreen`. */
  readonly note: string | null;
  /** No earlier commit could be tested. */
  readonly isUntested: boolean;
}

/** The stored run of a seed that leaves its cell unknown. */
export interface UnknownRun {
  readonly reproduce: string;
  readonly report: string | null;
}

export interface Triage {
  readonly findings: readonly Finding[];
  /** Missing in suites of earlier versions. */
  readonly provisional?: readonly ProvisionalFinding[];
  readonly examined: readonly ExaminedSeed[];
  readonly retries: readonly Retry[];
  readonly origins: readonly Origin[];
  readonly unknownRuns: readonly UnknownRun[];
}

export function mergeTriage(parts: readonly Partial<Triage>[]): Triage {
  return {
    findings: parts.flatMap(({ findings = [] }) => findings),
    provisional: parts.flatMap(({ provisional = [] }) => provisional),
    examined: parts.flatMap(({ examined = [] }) => examined),
    retries: parts.flatMap(({ retries = [] }) => retries),
    origins: parts.flatMap(({ origins = [] }) => origins),
    unknownRuns: parts.flatMap(({ unknownRuns = [] }) => unknownRuns),
  };
}
