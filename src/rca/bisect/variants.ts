/**
 * Runs that may show a failure on other code. A stored plan depends on exact timing, which any commit may
 * change, so there are two endless families of variants: cheap ones near the shrunk run, and whole scenarios,
 * which assume nothing about timing.
 */
import type { Plan } from '../../core/plan.ts';
import { KeyedRandom } from '../../core/random.ts';
import type { Reproduction } from '../../core/reproduction.ts';
import type { Scenario } from '../../core/scenario.ts';

export interface Variant {
  readonly scenario: Scenario;
  /** Without a plan, the generators decide. */
  readonly plan?: Plan;
}

export interface Family {
  /** Its failures that make a sample large enough. */
  readonly failuresWanted: number;
  variant(index: number): Variant;
}

/** Apart from the seeds that shrinking selected for failing. */
const FIRST_SEED = 2_000_000;
/** Factors for all times of the plan, for commits with other timeouts. */
const STRETCHES = [1, 1, 1, 1.25, 1, 1, 0.8, 2];
const JITTER_MS = 100;

export function familiesOf(shrunk: Reproduction, original: Reproduction): Family[] {
  const { forks: _, ...scenario } = original.scenario;
  return [
    { failuresWanted: 7, variant: (index) => nearby(shrunk, index) },
    { failuresWanted: 2, variant: (index) => ({ scenario: { ...scenario, seed: FIRST_SEED + index } }) },
  ];
}

/** The plan with other randomness; some variants also start later, or run at another pace. */
function nearby({ scenario, plan }: Reproduction, index: number): Variant {
  const stretch = STRETCHES[index % STRETCHES.length]!;
  const delayNs = index % 2 === 0 ? 0 : new KeyedRandom(index, 'bisect').int(JITTER_MS * 1e6);
  const moved = (timeNs: number) => Math.round(timeNs * stretch) + delayNs;
  const ops = plan.ops.map((op) => ({ ...op, timeNs: moved(op.timeNs) }));
  return {
    scenario: { ...scenario, forks: [{ atNs: 0, seed: FIRST_SEED + index }] },
    plan: { ...plan, ops, endNs: moved(plan.endNs ?? 0) },
  };
}
