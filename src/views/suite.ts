/**
 * The outcome of a suite: a matrix of verdicts and the distinct failures. It is stored as `outcome.json`,
 * rendered as a page, and serves as the baseline of the next suite run; see docs/guides/ci.md.
 */

import type { Verdict } from '../core/verdict/verdict.ts';
import type { MetricChange, Metrics } from './metrics.ts';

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
  readonly isRegression: boolean;
  /** The required number of seeds; null: as many as the budget allows. */
  readonly seeds: number | null;
  /** Its faults are sampled per seed. */
  readonly drawsFaults?: boolean;
  /** The command of its first seed. In an outcome: the one that shows why it is not valid, or null. */
  readonly reproduce?: string | null;
}

/** A cell with its result. */
export interface CellOutcome extends SuiteCell {
  readonly valid: Verdict;
  /** Why it is not valid. */
  readonly reason: string | null;
  /** Seeds that were run, up to the first that is invalid. */
  readonly ran: number;
  /** Total length of those runs; virtual time in the simulator. */
  readonly ownMs: number;
  /** The `id` of the failure that ended it. */
  readonly failure: string | null;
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

/** A distinct failure: a checker and an anomaly type, for one target and workload. */
export interface SuiteFailure {
  /** Stable across suite runs, and usable as a file name. */
  readonly id: string;
  readonly subject: string;
  readonly checker: string;
  readonly type: string;
  /** The message of the anomaly. */
  readonly reason: string;
  /** The command that reproduces the first run with this failure. */
  readonly reproduce: string;
  /** The `id` of each cell that it ended. */
  readonly cells: readonly string[];
  /** Path of its report, relative to the suite directory; null if it was not rerun. */
  readonly report: string | null;
  /** Null if it was not shrunk; `note` says why. */
  readonly shrunk: ShrunkFailure | null;
  readonly note: string | null;
  /** The first of the consecutive suite runs in which it occurred. */
  readonly since: string;
  readonly isNew: boolean;
  /** The commit of the last run in which one of its cells was valid, if known; `bisect` starts there. */
  readonly lastGreen?: string | null;
}

/** The arguments of `bisect` for a failure; the run is relative to the suite directory. */
export function bisectableOf({
  lastGreen = null,
  report,
  shrunk,
}: SuiteFailure): { run: string; good: string } | null {
  if (lastGreen === null || report === null || shrunk === null) return null;
  return { run: report.slice(0, report.lastIndexOf('/')), good: lastGreen };
}

/** An error that kept a seed or shard from running. It says nothing about the system. */
export interface SuiteError {
  /** Cell, or `shard 2 of 4`. */
  readonly where: string;
  readonly sentence: string;
  readonly reproduce: string | null;
  /** A shard is missing or incomplete, which is no failure of faultline. */
  readonly isShard?: true;
}

/** A failure of the previous suite run that did not recur. */
export interface GoneFailure {
  readonly id: string;
  readonly subject: string;
  readonly reason: string;
  /** False if nothing ran that could have shown it. */
  readonly wasTested: boolean;
}

/** The content of `outcome.json`. Paths are relative to the suite directory. */
export interface SuiteOutcome {
  readonly version: typeof SUITE_VERSION;
  readonly name: string;
  /** What its seeds derive from. */
  readonly night: string;
  /** Set if this is the outcome of one shard only. */
  readonly shard?: { readonly number: number; readonly count: number } | null;
  /** Commit, as in the provenance of a run. */
  readonly git: string | null;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly valid: Verdict;
  readonly cells: readonly CellOutcome[];
  /** New ones first. */
  readonly failures: readonly SuiteFailure[];
  readonly troubles: readonly SuiteError[];
  /** Likely mistakes in the suite file, such as a pattern without a match. They do not change the verdict. */
  readonly warnings?: readonly string[];
  /** The baseline suite run, if any. */
  readonly previous: string | null;
  readonly gone: readonly GoneFailure[];
  /** Regressions first. */
  readonly changes: readonly CellChange[];
  readonly totals: SuiteTotals;
}

/** Sums over all seeds. */
export interface SuiteTotals {
  readonly seeds: number;
  /** Client operations. */
  readonly operations: number;
  readonly faults: number;
  /** Total length of all runs; virtual time in the simulator. */
  readonly ownMs: number;
}

/** @deprecated Use `SuiteError`. */
export type SuiteTrouble = SuiteError;
