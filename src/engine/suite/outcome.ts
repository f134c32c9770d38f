/**
 * Computes the outcome of a suite from its results. It is a pure function, so a suite that ran in one piece,
 * was resumed, or was merged from shards has the same outcome. In each cell, only the seeds up to the first
 * invalid one count.
 */

import { mergeVerdicts, type Verdict } from '../../core/verdict/verdict.ts';
import { changesIn, medians, trendWith } from '../../views/metrics.ts';
import { totalsOf } from '../../views/seed.ts';
import {
  type CellChange,
  type CellOutcome,
  type GoneFailure,
  SUITE_VERSION,
  type SuiteCell,
  type SuiteError,
  type SuiteFailure,
  type SuiteOutcome,
} from '../../views/suite.ts';
import { type SeedSet, verdictOf } from '../verdict.ts';
import { failureIdOf, isInvalid, kindsOf } from './failure-kind.ts';
import type { FailureRecord, SuiteHead } from './suite-store.ts';
import { isError, plannedSeeds, type UnitError, type UnitLine, type UnitResult } from './unit.ts';

export interface SuiteResults {
  readonly head: SuiteHead;
  readonly lines: readonly UnitLine[];
  /** Failures that were investigated. */
  readonly records: ReadonlyMap<string, FailureRecord>;
  /** What it is compared with. */
  readonly previous: SuiteOutcome | null;
  /** Errors that belong to no single seed. */
  readonly errors: readonly SuiteError[];
  readonly interrupted: boolean;
}

interface Counted {
  readonly cell: SuiteCell;
  readonly lines: readonly UnitLine[];
}

export function outcomeOf({
  head,
  lines,
  records,
  previous,
  errors,
  interrupted,
}: SuiteResults): SuiteOutcome {
  const counted = countedOf(head.cells, lines);
  const all = counted.flatMap((each) => each.lines);
  const results = all.filter((line): line is UnitLine & UnitResult => !isError(line));
  const kinds = kindsOf(all.filter(isInvalid));
  const failures = kinds.map(({ first, cells, ...kind }): SuiteFailure => {
    const before = previous?.failures.find(({ id }) => id === kind.id);
    const { reasons, reproduce } = first;
    const bare = { reason: reasons[0] ?? '', reproduce, report: null, shrunk: null, note: null };
    const record = records.get(kind.id) ?? { ...kind, ...bare };
    const lastGreen =
      before === undefined ? greenCommitOf(previous, cells, head) : (before.lastGreen ?? null);
    return { ...record, cells, since: before?.since ?? head.night, isNew: before === undefined, lastGreen };
  });
  const planned = plannedSeeds(head.cells, head.shard);
  const scope = { interrupted, campaign: results, isPartial: head.shard !== null };
  const cells = counted.map((each) =>
    cellOutcome(each, previous, { ...scope, planned: planned.get(each.cell.id) ?? null }),
  );
  const { counts, faults, ownMs } = totalsOf(results);
  return {
    version: SUITE_VERSION,
    name: head.name,
    night: head.night,
    shard: head.shard,
    git: head.provenance.git,
    startedAt: head.provenance.startedAt,
    valid: suiteVerdict(cells, errors),
    cells,
    failures: failures.toSorted((a, b) => Number(b.isNew) - Number(a.isNew)),
    troubles: [...errors, ...all.filter(isError).map(errorOf)],
    warnings: head.warnings ?? [],
    previous: previous?.night ?? null,
    gone: previous?.name === head.name ? goneOf(previous, { failures, cells }) : [],
    changes: changesOf(cells),
    totals: { seeds: all.length, operations: counts.ok + counts.fail + counts.info, faults, ownMs },
  };
}

/** Null unless these cells passed at another commit, which had no uncommitted changes. */
function greenCommitOf(
  previous: SuiteOutcome | null,
  cells: readonly string[],
  head: SuiteHead,
): string | null {
  const commit = previous?.git ?? '';
  const wasGreen = previous?.cells.some(({ id, valid }) => valid === true && cells.includes(id));
  return wasGreen && /^[0-9a-f]+$/.test(commit) && commit !== head.provenance.git ? commit : null;
}

function suiteVerdict(cells: readonly CellOutcome[], errors: readonly SuiteError[]): Verdict {
  return mergeVerdicts([...cells.map(({ valid }) => valid), errors.length > 0 ? 'unknown' : true]);
}

/** The results of each cell in seed order, up to the first invalid one. */
function countedOf(cells: readonly SuiteCell[], lines: readonly UnitLine[]): Counted[] {
  const byCell = new Map<string, UnitLine[]>(cells.map(({ id }) => [id, []]));
  for (const line of lines) byCell.get(line.cell)?.push(line);
  return cells.map((cell) => {
    const own = byCell.get(cell.id)!.toSorted((a, b) => a.place - b.place);
    const end = own.findIndex(isInvalid);
    return { cell, lines: end < 0 ? own : own.slice(0, end + 1) };
  });
}

/** The first invalid run of each cell that has one. */
export function invalidOf(cells: readonly SuiteCell[], lines: readonly UnitLine[]) {
  return countedOf(cells, lines).flatMap((each) => each.lines.filter(isInvalid));
}

function cellOutcome(
  { cell, lines }: Counted,
  previous: SuiteOutcome | null,
  { campaign, ...set }: Required<Pick<SeedSet, 'planned' | 'interrupted' | 'campaign' | 'isPartial'>>,
): CellOutcome {
  const results = lines.filter((line): line is UnitLine & UnitResult => !isError(line));
  const invalid = results.find(isInvalid);
  const before = previous?.cells.find(({ id }) => id === cell.id);
  const errors = lines.filter(isError).map(({ trouble }) => trouble);
  // A regression replays one stored run, which cannot be expected to meet every assertion.
  const scope = cell.isRegression ? {} : { campaign };
  const drawsFaults = cell.drawsFaults === true;
  const { valid, reasons, skippedSeeds } = verdictOf({ results, errors, drawsFaults, ...set, ...scope });
  // The seed behind the first reason. If only the seeds together lack something, any of them shows it.
  const witness =
    invalid ??
    lines.find(isError) ??
    results.find((each) => each.valid === 'unknown' && !skippedSeeds.includes(each.seed)) ??
    results[0];
  return {
    id: cell.id,
    row: cell.row,
    column: cell.column,
    isRegression: cell.isRegression,
    seeds: cell.seeds,
    valid,
    reason: reasons[0] ?? null,
    reproduce: valid === true ? null : (witness?.reproduce ?? cell.reproduce ?? null),
    ran: lines.length,
    ownMs: results.reduce((sum, { durationMs }) => sum + durationMs, 0),
    failure: invalid === undefined ? null : failureIdOf(invalid),
    trend: cell.isRegression
      ? []
      : trendWith(before?.trend ?? [], medians(results.map(({ figures }) => figures))),
  };
}

function errorOf({ cell, place, trouble, reproduce }: UnitLine & UnitError): SuiteError {
  return { where: `${cell}, seed number ${place + 1}`, sentence: trouble, reproduce };
}

function changesOf(cells: readonly CellOutcome[]): CellChange[] {
  const changes = cells.flatMap(({ id, trend }) =>
    changesIn(trend).map((change) => ({ ...change, cell: id })),
  );
  return changes.toSorted((a, b) => Number(b.isWorse) - Number(a.isWorse));
}

/** A failure is known to be gone only if one of its cells is valid now. */
function goneOf(
  previous: SuiteOutcome | null,
  { failures, cells }: Pick<SuiteOutcome, 'failures' | 'cells'>,
): GoneFailure[] {
  const now = new Set(failures.map(({ id }) => id));
  const tested = new Set(cells.filter(({ valid }) => valid === true).map(({ id }) => id));
  return (previous?.failures ?? [])
    .filter(({ id }) => !now.has(id))
    .map(({ id, subject, reason, cells: before }) => ({
      id,
      subject,
      reason,
      wasTested: before.some((cell) => tested.has(cell)),
    }));
}
