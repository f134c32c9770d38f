/**
 * A unit is one seed of one cell. Regressions run first; after that the cells take turns, so that all have
 * had their share whenever the budget ends.
 */
import path from 'node:path';
import { messageOf } from '../../core/errors.ts';
import type { Plan } from '../../core/plan.ts';
import type { Scenario } from '../../core/scenario.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import type { SeedResult } from '../../views/seed.ts';
import type { SuiteCell } from '../../views/suite.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import type { SeedOutcome } from '../seeds/seed-loop.ts';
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
  /** The `place` of the seed whose scenario it mutates. */
  readonly parent?: number;
}

/** What is stored of a seed; of its anomalies, only the kinds. */
export type UnitResult = Omit<SeedResult, 'anomalies'> & {
  readonly anomalies: readonly { readonly checker: string; readonly type: string }[];
  readonly wallMs: number;
  /** Hashes of the states that a simulated seed reached. */
  readonly states?: readonly number[];
  /** Name of its run directory, if it was stored as it ran. */
  readonly run?: string;
};

/** Why a seed could not be run. */
export interface UnitError {
  /** The error message. The name is that of the stored field. */
  readonly trouble: string;
  /** The command that runs it alone, if known. */
  readonly reproduce: string | null;
  /** As in `Unit`. */
  readonly parent?: number;
}

/** A line of `results.jsonl`. */
export type UnitLine = { readonly cell: string; readonly place: number } & (UnitResult | UnitError);

export function isError(line: UnitLine): line is UnitLine & UnitError {
  return 'trouble' in line;
}

/** Witnesses are omitted: a rerun reproduces them. */
export function lineOf({ cell, place, parent }: Unit, outcome: SeedOutcome): UnitLine {
  if ('error' in outcome)
    return {
      cell,
      place,
      trouble: messageOf(outcome.error),
      reproduce: outcome.reproduce,
      ...(parent !== undefined && { parent }),
    };
  const { wallMs, states, run } = outcome;
  const { coverage: _, ...result } = outcome.result;
  const kinds = result.anomalies.map(({ checker, type }) => JSON.stringify({ checker, type }));
  return {
    cell,
    place,
    ...result,
    reasons: result.reasons.slice(0, REASONS_MAX),
    anomalies: [...new Set(kinds)].map((kind) => JSON.parse(kind)),
    wallMs: Math.round(wallMs),
    ...(states && { states: states.map(([state]) => state) }),
    ...(run && { run: path.basename(run.dir) }),
  };
}

/** `isGuided`: sample as a guided soak does, with triggers. For simulated cells only. */
export function specOf({ work, place, parent }: Unit, isGuided = false): SeedSpec {
  if ('scenario' in work) return work;
  // A guided seed may be fault-free, and the first may be the only one that fits into the budget.
  const open = parent !== undefined ? 'default' : isGuided && place > 0 ? 'guided' : 'sampled';
  return { input: work.input, seed: work.firstSeed + place, open };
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
