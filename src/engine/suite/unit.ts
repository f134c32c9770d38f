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
import { isOf, type Shard } from './shard.ts';

const REASONS_MAX = 5;

/** Sampled seeds, or a regression that is known in full. */
export type CellWork =
  | { readonly input: ScenarioInput; readonly firstSeed: number }
  | { readonly scenario: Scenario; readonly plan?: Plan };

export interface Cell extends SuiteCell {
  readonly work: CellWork;
}

export interface Unit {
  /** The `id` of its cell. */
  readonly cell: string;
  /** Its index in the cell, from 0. The name is that of the stored field. */
  readonly place: number;
  readonly work: CellWork;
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
}

/** A line of `results.jsonl`. */
export type UnitLine = { readonly cell: string; readonly place: number } & (UnitResult | UnitError);

export function isError(line: UnitLine): line is UnitLine & UnitError {
  return 'trouble' in line;
}

/** Witnesses are omitted: a rerun reproduces them. */
export function lineOf({ cell, place }: Unit, outcome: SeedOutcome): UnitLine {
  if ('error' in outcome)
    return { cell, place, trouble: messageOf(outcome.error), reproduce: outcome.reproduce };
  const { result, wallMs, states, run } = outcome;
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
export function specOf({ work, place }: Unit, isGuided = false): SeedSpec {
  if ('scenario' in work) return work;
  return { input: work.input, seed: work.firstSeed + place, open: isGuided ? 'guided' : 'sampled' };
}

export function keyOf(cell: string, place: number): string {
  return `${place} ${cell}`;
}

export interface UnitSequence {
  readonly cells: readonly Cell[];
  readonly shard: Shard | null;
  isDone(cell: string, place: number): boolean;
  /** The cell needs no more seeds. */
  isOver(cell: string): boolean;
}

export function* unitsOf({ cells, shard, isDone, isOver }: UnitSequence): Generator<Unit> {
  const groups = [cells.filter((cell) => cell.isRegression), cells.filter((cell) => !cell.isRegression)];
  for (const group of groups) {
    const hasMore = (cell: Cell, place: number) => !isOver(cell.id) && (cell.seeds ?? Infinity) > place;
    for (let place = 0; group.some((cell) => hasMore(cell, place)); place++) {
      for (const [index, cell] of group.entries())
        if (hasMore(cell, place) && isOf(shard, index, place) && !isDone(cell.id, place))
          yield { cell: cell.id, place, work: cell.work };
    }
  }
}
