/**
 * The outcome of a suite: a matrix of verdicts and the distinct failures. It is stored as `outcome.json`,
 * rendered as a page, and serves as the baseline of the next suite run; see docs/reference/suites.md.
 */

import type { Crash } from '../core/crash.ts';
import type { FailoverSummary } from '../core/failover/summary.ts';
import type { KeptBound, SlowRecovery } from '../core/liveness/declared-bounds.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import type { Warning } from '../core/warnings/warning.ts';
import type { NemesisCoverage, NemesisPair, UnreachedSite } from './coverage.ts';
import type { MetricChange, Metrics } from './metrics.ts';
import type { FailureNeeds, SuiteHistory, TrackedFailure } from './suite-history.ts';

/** The version of the results of a suite. Raised by any change that could break a reader of the JSON. */
export const SUITE_VERSION = 1;

/** A cell of the matrix: many seeds of one target and workload under one kind of fault. */
export interface SuiteCell {
  /** Stable across suite runs. */
  readonly id: string;
  /** Target and workload; for a regression, its file or command. */
  readonly row: string;
  /** Faults and deployment. */
  readonly column: string;
  /** True for an entry of `regressions` in the suite file. */
  readonly isRegression: boolean;
  /** The required number of seeds; null: as many as the budget allows. */
  readonly seeds: number | null;
  /** Its faults are sampled per seed. */
  readonly drawsFaults?: boolean;
  /** In an outcome: the command that shows why it is not valid, or null. */
  readonly reproduce?: string | null;
}

/** A cell with its result. */
export interface CellOutcome extends SuiteCell {
  readonly valid: Verdict;
  /** Why it is not valid. */
  readonly reason: string | null;
  /** What limits the meaning of its verdict; omitted if nothing does. */
  readonly warnings?: readonly string[];
  readonly warningDetails?: readonly Warning[];
  /** The slowest recovery that was excused. One of the warnings describes it. */
  readonly slowestRecovery?: SlowRecovery;
  /** The declared bounds that its seeds tested and kept. */
  readonly keptBounds?: readonly KeptBound[];
  /** Omitted if its seeds had no failover. */
  readonly failoverSummary?: FailoverSummary;
  /** Seeds that were run, up to the first with a failure that was not known. */
  readonly ran: number;
  /** The number of invalid seeds among `ran`. Outcomes of earlier versions lack this field. */
  readonly failing?: number;
  /** Total length of those runs; virtual time in the simulator. */
  readonly ownMs: number;
  /** The `id` of the failure that ended it. */
  readonly failure: string | null;
  /** Path of the report of the run behind `reason`, relative to the suite directory. */
  readonly report?: string | null;
  /** It has a failure that it did not have before. */
  readonly isNew?: boolean;
  /** All of its failures are acknowledged, so it does not fail the suite. */
  readonly isAcknowledged?: boolean;
  /** For a regression: what its variants did. */
  readonly variants?: string;
  /** Medians over its seeds, for the previous suite runs and this one. */
  readonly trend: readonly Metrics[];
}

/** A metric of a cell that is an outlier among the previous suite runs. */
export type CellChange = MetricChange & { readonly cell: string };

/** Cells as a table; null if a row has no cell in a column. */
export interface SuiteMatrix {
  readonly columns: readonly string[];
  readonly rows: readonly { readonly name: string; readonly cells: readonly (CellOutcome | null)[] }[];
}

/** The cells to report. A shard omits the cells whose seeds all belong to other shards. */
export function ownCells({ cells, shard }: SuiteOutcome): readonly CellOutcome[] {
  return shard ? cells.filter(({ ran, valid }) => ran > 0 || valid !== true) : cells;
}

/** The matrix of all cells but the regressions, in suite order. */
export function matrixOf(outcomes: readonly CellOutcome[]): SuiteMatrix {
  const cells = outcomes.filter(({ isRegression }) => !isRegression);
  const columns = [...new Set(cells.map(({ column }) => column))];
  const names = [...new Set(cells.map(({ row }) => row))];
  const rows = names.map((name) => {
    const own = new Map(cells.filter(({ row }) => row === name).map((cell) => [cell.column, cell]));
    return { name, cells: columns.map((column) => own.get(column) ?? null) };
  });
  return { columns, rows };
}

/** The smallest run that fails in the same way. */
export interface ShrunkFailure {
  /** Its size: `1 fault, 3 operations, 3 nodes, 0.52 s`. */
  readonly size: string;
  /** Its operations and faults, one per line. */
  readonly steps: readonly string[];
  /** Paths of its `shrunk.json` and its report, relative to the suite directory. */
  readonly file: string;
  readonly report: string | null;
}

/** A distinct failure: an anomaly type of one target and workload, and what its shrunk run needs. */
export interface SuiteFailure {
  /** Stable across suite runs, and usable as a file name. */
  readonly id: string;
  /** The target and the workload. */
  readonly subject: string;
  readonly checker: string;
  readonly type: string;
  /** The message of the anomaly. */
  readonly reason: string;
  /** This field and `assertion` are as in `Anomaly`. Releases up to 0.4.0 stored neither. */
  readonly crash?: Crash;
  readonly assertion?: string;
  /** The headline of its report. Omitted, like `conclusion`, if its run was not investigated. */
  readonly headline?: string;
  /** The sentences that tell what happened in the shrunk run, or else in the first run. */
  readonly conclusion?: readonly string[];
  /** A digest of the diagnosis of its shrunk run, without the faults. Omitted if there is no diagnosis. */
  readonly mechanism?: string;
  /**
   * The `id` of an earlier entry with the same bug. This entry is another way to reproduce that one. To count
   * bugs, skip such entries; see docs/reference/suites.md#one-bug-with-several-signatures.
   */
  readonly sameAs?: string;
  /** The command that reproduces the first run with this failure. */
  readonly reproduce: string;
  /** The `id` of each cell in which a seed found it. Empty if only its retry did. */
  readonly cells: readonly string[];
  /** Path of its report, relative to the suite directory; null if it was not rerun. */
  readonly report: string | null;
  /** Null if it was not shrunk; `note` says why. */
  readonly shrunk: ShrunkFailure | null;
  readonly note: string | null;
  /** The suite run in which it was last new. */
  readonly since: string;
  /** It was never seen before, or has relapsed. */
  readonly isNew: boolean;
  /**
   * The commit of the latest earlier suite run on which its variants pass, if known. See
   * docs/reference/suites.md#the-last-green-commit.
   */
  readonly lastGreen?: string | null;
  /** Without `lastGreen`: a commit at which its cell was valid, but which could not be tested for it. */
  readonly lastPassed?: string | null;
  /** Why there is no `lastGreen`. */
  readonly greenNote?: string | null;
  /** The command that finds the commit which introduced it, starting from `lastGreen` or `lastPassed`. */
  readonly bisect?: string | null;
  /**
   * The same in every suite. A suite file acknowledges the failure by it. See
   * docs/reference/suites.md#signatures.
   */
  readonly signature?: string;
  /** Null if it was not shrunk completely. */
  readonly needs?: FailureNeeds | null;
  readonly isRelapse?: boolean;
  /** The suite run that called it fixed, if this one shows that its commit had the failure. */
  readonly wronglyFixedIn?: string;
  /** The failure has the signature of a fixed failure whose variants still pass. */
  readonly mayBeAnotherBug?: true;
  /** Those of `cells` that did not have it before. */
  readonly newCells?: readonly string[];
  /** The reason that the suite file gives for accepting it. */
  readonly acknowledged?: string | null;
}

/** The arguments of `bisect` for a failure; the run is relative to the suite directory. */
export function bisectableOf({
  lastGreen,
  lastPassed,
  report,
  shrunk,
}: SuiteFailure): { run: string; good: string } | null {
  const good = lastGreen ?? lastPassed ?? null;
  if (good === null || report === null || shrunk === null) return null;
  // The shrunk run has only the faults of this failure, so another one of the same type cannot mislead.
  const page = shrunk.report ?? report;
  return { run: page.slice(0, page.lastIndexOf('/')), good };
}

/** It needs attention: it is new, was thought to be fixed, or has turned another cell red. */
export function isNews({ isNew, wronglyFixedIn, newCells = [], acknowledged = null }: SuiteFailure): boolean {
  return acknowledged === null && (isNew || wronglyFixedIn !== undefined || newCells.length > 0);
}

/** One list for each bug, with the ways to reproduce it. The first way stands for the bug. */
export function groupedByBug<T extends Pick<SuiteFailure, 'id' | 'sameAs'>>(
  failures: readonly T[],
): [T, ...T[]][] {
  return failures
    .filter(({ sameAs }) => sameAs === undefined)
    .map((first) => [first, ...failures.filter(({ sameAs }) => sameAs === first.id)]);
}

/** The cells that are not valid, unless a failure already shows their run. */
export function cellsWithOwnRun({ cells, failures }: SuiteOutcome): CellOutcome[] {
  const isShown = (cell: CellOutcome) =>
    failures.some(({ id, reproduce }) => id === cell.failure && reproduce === cell.reproduce);
  return cells.filter((cell) => cell.valid !== true && !isShown(cell));
}

export function trackedIn({ history }: SuiteOutcome, id: string): TrackedFailure | undefined {
  return history?.failures.find((each) => each.id === id);
}

/** An error that kept a seed or shard from running. It says nothing about the system. */
export interface SuiteError {
  /** Cell, or `shard 2 of 4`. */
  readonly where: string;
  /** The error message. */
  readonly sentence: string;
  readonly reproduce: string | null;
  /** A shard is missing or incomplete, which is no failure of faultline. */
  readonly isShard?: true;
}

/** A failure that was open, and did not recur. */
export interface GoneFailure {
  readonly id: string;
  readonly subject: string;
  /** As in `SuiteFailure`. */
  readonly sameAs?: string;
  /** The title under which it was shown. Outcomes of earlier versions do not have it. */
  readonly title?: string;
  /** The checker that found it. Outcomes of earlier versions do not have it. */
  readonly checker?: string;
  readonly reason: string;
  /** Its variants pass, so it is fixed. Otherwise it stays open. */
  readonly wasTested: boolean;
  /** The result of that experiment, or why there is none. */
  readonly evidence?: string;
}

/** What the seeds of one target and workload covered. */
export interface SuiteCoverage {
  readonly subject: string;
  readonly nemeses: readonly NemesisCoverage[];
  /** Pairs of nemeses that were never active at the same time. */
  readonly missedPairs: readonly NemesisPair[];
  readonly isMostlyDown: boolean;
}

/** The functions or the `catch` blocks of the simulated Node programs. */
export interface SuiteCodeCoverage {
  readonly kind: 'function' | 'catch';
  readonly total: number;
  readonly reached: number;
  /** The first of the others. */
  readonly neverRan: readonly UnreachedSite[];
}

/** The content of `outcome.json`. Paths are relative to the suite directory. */
export interface SuiteOutcome {
  readonly version: typeof SUITE_VERSION;
  readonly name: string;
  /** The path of the suite file, as it was given. */
  readonly file?: string;
  /** The seconds of `--budget`, if that option replaced the budget of the suite file. */
  readonly givenBudgetS?: number;
  /** The id from which the seeds derive. */
  readonly night: string;
  /** Set if this is the outcome of one shard only. */
  readonly shard?: { readonly number: number; readonly count: number } | null;
  /** Commit, as in the provenance of a run. */
  readonly git: string | null;
  /** ISO 8601. */
  readonly startedAt: string;
  /** Over all cells and retries, ignoring acknowledged failures. */
  readonly valid: Verdict;
  readonly cells: readonly CellOutcome[];
  /** New ones first. */
  readonly failures: readonly SuiteFailure[];
  readonly troubles: readonly SuiteError[];
  /**
   * Likely mistakes in the suite file, such as a pattern without a match, and the warnings of the cells. They
   * do not change the verdict.
   */
  readonly warnings?: readonly string[];
  readonly warningDetails?: readonly Warning[];
  /** The slowest recovery that was excused. One of the warnings describes it. */
  readonly slowestRecovery?: SlowRecovery;
  /** The earlier night with which this one is compared, if any. */
  readonly previous: string | null;
  /** The open failures that did not recur. */
  readonly gone: readonly GoneFailure[];
  /** The metrics that are outliers among the previous nights, regressions first. */
  readonly changes: readonly CellChange[];
  readonly totals: SuiteTotals;
  readonly coverage?: {
    readonly faults: readonly SuiteCoverage[];
    readonly code: readonly SuiteCodeCoverage[];
  };
  /** What the suite remembers for the next night. It includes this one. */
  readonly history?: SuiteHistory;
}

/** Sums over all seeds. */
export interface SuiteTotals {
  readonly seeds: number;
  /** Client operations. */
  readonly operations: number;
  /** Set if the only load of every seed was probes of Compose services. */
  readonly probes?: number;
  readonly faults: number;
  /** Total length of all runs; virtual time in the simulator. */
  readonly ownMs: number;
}

/** @deprecated Use `SuiteError`. */
export type SuiteTrouble = SuiteError;
