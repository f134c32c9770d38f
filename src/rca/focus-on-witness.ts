/**
 * Candidates that keep only the seconds around the operations of the witness. They are cheap to replay, and
 * one that fails saves dozens of replays of the whole run.
 */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { Reproduction, Trial } from '../core/reproduction.ts';
import { loadMsOf } from '../core/scenario.ts';
import { isFault, missingEnds, missingStepHeal, withoutFaults } from './planned-faults.ts';
import { STARTUP_NS, withoutPeriod } from './shorten-pauses.ts';

/** Seconds to keep before and after each operation, the most aggressive first. */
const MARGINS_S = [1, 2.5, 5];
/** A candidate must save this share of the run. */
const SAVING_MIN = 0.4;
/** Seconds to keep after the witness, because some checkers need more than the operations that they name. */
const AFTER_PROOF_S = [0, 0.1, 0.5, 2, 5, 10];
/** Less idle time than this at the end is not worth a replay. */
const IDLE_NS_MIN = 20e6;

type Period = readonly [fromNs: number, untilNs: number];

/** Candidates without what follows the proof of the anomaly, the shortest first. */
export function truncations(
  run: Reproduction,
  provenNs: number,
  pairs: readonly FaultPair[],
): Reproduction[] {
  const { ops, endNs = 0 } = run.plan;
  return AFTER_PROOF_S.map((s) => provenNs + s * 1e9)
    .filter((ns) => ns < Math.max(endNs - IDLE_NS_MIN, ops.at(-1)?.timeNs ?? 0))
    .map((ns) => {
      const kept = ops.filter(({ timeNs }) => timeNs <= ns);
      // Only their heal records which step faults have taken effect.
      return {
        ...run,
        plan: { ...run.plan, ops: [...kept, ...missingStepHeal(kept, pairs, ns)], endNs: ns },
      };
    });
}

export function* focusedOnWitness(
  run: Reproduction,
  { witness, provenNs }: Pick<Trial, 'witness' | 'provenNs'>,
  pairs: readonly FaultPair[],
): Generator<Reproduction> {
  const { ops, endNs = 0 } = run.plan;
  const times = [...witness.map((index) => ops[index]!.timeNs), provenNs];
  // The final reads may depend on each other, as the polls of a consumer do.
  const finalReads: Period = [1e6 * loadMsOf(run.scenario), endNs];
  for (const marginS of MARGINS_S) {
    const kept = times.map((ns): Period => [ns - 1e9 * marginS, ns + 1e9 * marginS]);
    const gaps = gapsBetween(finalReads[0] < endNs ? [...kept, finalReads] : kept);
    // A final read may wait beyond the end of the plan.
    const cuts = gaps.filter(([fromNs]) => fromNs < endNs);
    const savedNs = cuts.reduce((sum, [fromNs, untilNs]) => sum + untilNs - fromNs, 0);
    if (savedNs < SAVING_MIN * endNs) return;
    yield cuts.reduceRight((shorter, cut) => withoutPeriodAndFaults(shorter, cut, pairs), run);
  }
}

function gapsBetween(periods: readonly Period[]): Period[] {
  const gaps: Period[] = [];
  let coveredNs = STARTUP_NS;
  for (const [fromNs, untilNs] of periods.toSorted((a, b) => a[0] - b[0])) {
    if (fromNs > coveredNs) gaps.push([coveredNs, fromNs]);
    coveredNs = Math.max(coveredNs, untilNs);
  }
  return gaps;
}

/** Faults that start and are healed within the period go with it. */
function withoutPeriodAndFaults(
  run: Reproduction,
  [fromNs, untilNs]: Period,
  pairs: readonly FaultPair[],
): Reproduction {
  const inside = run.plan.ops.filter((op) => op.thread < 0 && op.timeNs >= fromNs && op.timeNs < untilNs);
  const healed = inside.filter((fault, i) => {
    const later = inside.slice(i + 1).filter((op) => !isFault(op, pairs));
    return isFault(fault, pairs) && missingEnds([fault, ...later], pairs, untilNs).length === 0;
  });
  const ops = withoutFaults(run.plan.ops, new Set(healed), pairs);
  return withoutPeriod({ ...run, plan: { ...run.plan, ops } }, fromNs, untilNs - fromNs);
}
