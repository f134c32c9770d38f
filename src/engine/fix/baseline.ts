/** Measures which variants show a failure, and how often, while the code still has it. */
import { VARIANTS_MAX } from '../../core/limits.ts';
import type { Baseline, FamilyName } from '../../core/reproduction.ts';
import { NO_RUNS, sumOf, type Tally, withOutcome } from '../../rca/tally.ts';
import type { Variant } from '../../rca/variants.ts';
import { type KnownFailure, type RunnerContext, VariantRunner } from './variant-runner.ts';

/** If this many failed before, a bug that is still there goes unnoticed about once in 1,000 checks. */
export const FAILURES_MIN = 7;
/** An edit may make the failure rarer, so a baseline aims for more. */
const FAILURES_WANTED = 14;
export const VARIANTS = 60;
/** What the check of a fix should cost, and what finding enough failures may; see `VariantRun.cost`. */
const CHECK_COST = 70_000;
const MEASUREMENT_COST_MAX = 6 * CHECK_COST;
/**
 * A family counts as having failed once per this much before it has run. Whole scenarios are the last resort.
 */
const PRIOR_COST: Readonly<Record<FamilyName, number>> = { retimed: 2000, loaded: 2000, reseeded: 10_000 };

export interface Measurement {
  readonly baseline: Baseline;
  /** Those that it counts, in the order in which they ran. */
  readonly variants: readonly Variant[];
}

interface Sample {
  readonly family: FamilyName;
  tally: Tally;
  cost: number;
}

/**
 * Runs variants, each time from the family that has shown the failure most cheaply so far. The result depends
 * only on the code and the failure, unless the signal cuts it short. Null if nothing fails, or if the exact
 * run passes and there is a baseline already. `isQuick`: stop as soon as enough variants have failed.
 */
export async function measureBaseline(
  known: KnownFailure,
  context: RunnerContext,
  { isQuick = false }: { readonly isQuick?: boolean } = {},
): Promise<Measurement | null> {
  return measureWith(await VariantRunner.start(known, context), known, isQuick);
}

export async function measureWith(
  runner: VariantRunner,
  known: KnownFailure,
  isQuick = false,
): Promise<Measurement | null> {
  const mayBeFixed = runner.exact.kind !== 'fails';
  if (mayBeFixed && known.baseline !== undefined) return null;
  const samples = runner.families.map((family): Sample => ({ family, tally: NO_RUNS, cost: 0 }));
  const ran: { readonly sample: Sample; readonly variant: Variant }[] = [];
  const isFixed = (): boolean => mayBeFixed && productive(samples).length === 0;
  while (!isEnough(samples, isQuick)) {
    if (isFixed() && costOf(samples) >= CHECK_COST) break;
    const sample = samples.reduce((best, each) => (promiseOf(each) > promiseOf(best) ? each : best));
    const run = await runner.runOnce({ family: sample.family, index: sample.tally.runs }, 0);
    if (run === null) break;
    sample.tally = withOutcome(sample.tally, run.kind === 'fails');
    sample.cost += run.cost;
    ran.push({ sample, variant: run.variant });
  }
  if (isFixed()) return null;
  const kept = productive(samples);
  const tallies = Object.fromEntries(kept.map(({ family, tally }) => [family, tally]));
  return {
    baseline: { readyNs: runner.readyNs, variants: tallies },
    variants: ran.filter(({ sample }) => kept.includes(sample)).map(({ variant }) => variant),
  };
}

/**
 * The square root keeps some runs for the lesser families, which an edit may leave as the only ones to fail.
 */
function promiseOf({ family, tally, cost }: Sample): number {
  return Math.sqrt(tally.failing + 1) / (cost + PRIOR_COST[family]);
}

function productive(samples: readonly Sample[]): Sample[] {
  return samples.filter(({ tally }) => tally.failing > 0);
}

function costOf(samples: readonly Sample[]): number {
  return samples.reduce((sum, { cost }) => sum + cost, 0);
}

function isEnough(samples: readonly Sample[], isQuick: boolean): boolean {
  const kept = productive(samples);
  const { failing, runs } = sumOf(kept.map(({ tally }) => tally));
  if (failing >= FAILURES_WANTED && (isQuick || runs >= VARIANTS)) return true;
  if (failing >= FAILURES_MIN && costOf(kept) >= CHECK_COST) return true;
  return (
    costOf(samples) >= MEASUREMENT_COST_MAX || sumOf(samples.map(({ tally }) => tally)).runs >= VARIANTS_MAX
  );
}

export function totalOf({ variants }: Baseline): Tally {
  return sumOf(Object.values(variants));
}
