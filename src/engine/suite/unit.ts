/**
 * A unit is one seed of one cell. Regressions run first; after that the cells take turns, so that all have
 * had their share whenever the budget ends.
 */

import path from 'node:path';
import { messageOf } from '../../core/errors.ts';
import type { Plan } from '../../core/plan.ts';
import type { Failure } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { FaultCoverage, SeedCoverage } from '../../views/coverage.ts';
import type { SeedResult } from '../../views/seed.ts';
import type { SuiteCell } from '../../views/suite.ts';
import type { Choice } from '../search/recipe.ts';
import { branchOf } from '../search/search.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import type { SeedOutcome } from '../seeds/seed-loop.ts';
import { isRecoveryOpen } from '../seeds/slow-recovery.ts';
import { countOf, isOf, type Shard } from './shard.ts';

const REASONS_MAX = 5;

/** Sampled seeds, or a regression that is known in full. */
export type CellWork =
  | { readonly input: ScenarioInput; readonly firstSeed: number }
  | { readonly scenario: Scenario; readonly plan?: Plan };

export interface Cell extends SuiteCell {
  readonly work: CellWork;
}

/** What was given for the cell; it always names the deployment. */
export function inputOf({ work }: Cell): ScenarioInput | Scenario {
  return 'input' in work ? work.input : work.scenario;
}

export interface Unit {
  /** The `id` of its cell. */
  readonly cell: string;
  /** Its index in the cell, from 0. The name is that of the stored field. */
  readonly place: number;
  readonly work: CellWork;
  /** Set if it is run again after an error or an interrupt. */
  readonly spec?: SeedSpec;
}

/** Unlike `asFailure`, this keeps the output of a crash, from which its legacy signature is computed. */
export function identityOf({ checker, type, crash, assertion }: Failure): Failure {
  return { checker, type, ...(crash && { crash }), ...(assertion !== undefined && { assertion }) };
}

/** What is stored of a seed; of its anomalies, only the identity of the first of each type. */
export type UnitResult = Omit<SeedResult, 'anomalies'> & {
  readonly anomalies: readonly Failure[];
  readonly wallMs: number;
  /** See `SeedSuccess.sharedMs`. */
  readonly sharedMs?: number;
  /** Name of its run directory, if it was stored as it ran. */
  readonly run?: string;
  readonly checkers?: readonly string[];
  readonly faultCoverage?: FaultCoverage;
  readonly sites?: readonly CodeSite[];
};

/** A function or a `catch` block of a simulated Node program. */
export interface CodeSite {
  readonly file: string;
  readonly line: number;
  readonly kind: 'function' | 'catch';
  readonly name: string;
  readonly ran: boolean;
}

/** Why a seed could not be run. */
export interface UnitError {
  /** The error message. The name is that of the stored field. */
  readonly trouble: string;
  /** The command that runs it alone, if known. */
  readonly reproduce: string | null;
  /** How the search chose it, so that `--resume` runs the same scenario again. */
  readonly choice?: Choice;
  /** For a branch: the seed that it repeats, and until when. */
  readonly branch?: { readonly seed: number; readonly atNs: number };
}

/** A line of `results.jsonl`. */
export type UnitLine = { readonly cell: string; readonly place: number } & (UnitResult | UnitError);

export function isError(line: UnitLine): line is UnitLine & UnitError {
  return 'trouble' in line;
}

/** The suite was stopped while a longer run of this seed was in flight. */
export function isUnconfirmed(line: UnitLine): boolean {
  return !isError(line) && line.causes?.some(({ code }) => code === 'unconfirmed') === true;
}

/** `--resume` runs such a seed again, and the new line replaces this one. */
export function needsRetry(line: UnitLine): boolean {
  return isError(line) || isUnconfirmed(line);
}

/** Witnesses are omitted: a rerun reproduces them. */
export function lineOf({ cell, place }: Unit, spec: SeedSpec, outcome: SeedOutcome): UnitLine {
  if ('error' in outcome)
    return {
      cell,
      place,
      trouble: messageOf(outcome.error),
      reproduce: outcome.reproduce,
      ...originOf(spec),
    };
  const { wallMs, sharedMs, run } = outcome;
  const { coverage, ...result } = outcome.result;
  const firsts = result.anomalies.filter(
    (each, i, all) =>
      i === all.findIndex(({ checker, type }) => checker === each.checker && type === each.type),
  );
  return {
    cell,
    place,
    ...result,
    reasons: result.reasons.slice(0, REASONS_MAX),
    anomalies: firsts.map(identityOf),
    wallMs: Math.round(wallMs),
    ...(sharedMs !== undefined && { sharedMs: Math.round(sharedMs) }),
    ...(coverage && storedCoverage(coverage)),
    ...(run && { run: path.basename(run.dir) }),
  };
}

function storedCoverage(coverage: SeedCoverage) {
  const { code: _code, nodeFacts: _facts, writes: _writes, checkers = [], ...faultCoverage } = coverage;
  return { checkers, ...(faultCoverage.nemeses.length > 0 && { faultCoverage }) };
}

function originOf(spec: SeedSpec): Pick<UnitError, 'choice' | 'branch'> {
  if ('input' in spec) return typeof spec.open === 'object' ? { choice: spec.open } : {};
  const { forks = [], seed } = spec.scenario;
  return spec.seed === undefined || forks.length === 0
    ? {}
    : { branch: { seed: forks.at(-2)?.seed ?? seed, atNs: forks.at(-1)!.atNs } };
}

/** The unit of a seed that needs a retry, with the scenario that it had then. */
export function retryOf(line: UnitLine, work: CellWork, lines: readonly UnitLine[]): Unit {
  const { cell, place } = line;
  const unit = { cell, place, work };
  if (!('input' in work)) return unit;
  const seed = work.firstSeed + place;
  if (!isError(line))
    return { ...unit, spec: { scenario: line.scenario, seed, isRecoveryOpen: isRecoveryOpen(work.input) } };
  const { choice, branch } = line;
  if (choice !== undefined) return { ...unit, spec: { input: work.input, seed, open: choice } };
  const parent = lines.find((each) => each.cell === cell && !isError(each) && each.seed === branch?.seed);
  if (parent === undefined || isError(parent)) return unit;
  return { ...unit, spec: branchOf(work.input, parent.scenario, { atNs: branch!.atNs, seed }) };
}

export function keyOf(cell: string, place: number): string {
  return `${place} ${cell}`;
}

/** The number of seeds of each cell that the shard is to run; null: as many as the budget allows. */
export function plannedSeeds(cells: readonly SuiteCell[], shard: Shard | null): Map<string, number | null> {
  const planned = groupsOf(cells).flatMap((group) =>
    group.map(({ id, seeds }, index) => [id, seeds === null ? null : countOf(shard, index, seeds)] as const),
  );
  return new Map(planned);
}

function groupsOf<C extends SuiteCell>(cells: readonly C[]): C[][] {
  return [cells.filter((cell) => cell.isRegression), cells.filter((cell) => !cell.isRegression)];
}

export interface UnitSequence {
  readonly cells: readonly Cell[];
  readonly shard: Shard | null;
  isDone(cell: string, place: number): boolean;
  /** The cell needs no more seeds. */
  isOver(cell: string): boolean;
}

export function* unitsOf({ cells, shard, isDone, isOver }: UnitSequence): Generator<Unit> {
  for (const group of groupsOf(cells)) {
    const hasMore = (cell: Cell, place: number) => !isOver(cell.id) && (cell.seeds ?? Infinity) > place;
    for (let place = 0; group.some((cell) => hasMore(cell, place)); place++) {
      for (const [index, cell] of group.entries())
        if (hasMore(cell, place) && isOf(shard, index, place) && !isDone(cell.id, place))
          yield { cell: cell.id, place, work: cell.work };
    }
  }
}
