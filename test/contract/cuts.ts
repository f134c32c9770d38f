/**
 * Shrinking removes operations from a run, so a correct program must pass with any subset of them; otherwise
 * a shrunk run would prove nothing. The typical trap is an operation that refers to the result of an earlier
 * one.
 */
import type { Plan } from '../../src/core/plan.ts';
import { KeyedRandom } from '../../src/core/random.ts';
import type { Scenario } from '../../src/index.ts';

/** The fraction of the load to keep, and its start as a fraction of the time limit. */
export const CUTS = [
  { keptRatio: 0.8, fromRatio: 0 },
  { keptRatio: 0.5, fromRatio: 0 },
  { keptRatio: 0.2, fromRatio: 0 },
  { keptRatio: 0.03, fromRatio: 0 },
  { keptRatio: 1, fromRatio: 0.3 },
  { keptRatio: 1, fromRatio: 0.9 },
] as const;

/** The plan with all of its faults, but only some of its client operations. */
export function cutPlan(plan: Plan, scenario: Scenario, cut: (typeof CUTS)[number]): Plan {
  const random = new KeyedRandom(scenario.seed, `cut ${CUTS.indexOf(cut)}`).at(0);
  const fromNs = cut.fromRatio * scenario.timeLimitS * 1e9;
  const ops = plan.ops.filter(
    ({ thread, timeNs }) => thread < 0 || (timeNs >= fromNs && random.chance(cut.keptRatio)),
  );
  return { ...plan, ops };
}
