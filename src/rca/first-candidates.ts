/** The runs with which shrinking may begin. The stored history suggests them, so they need no replay. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { truncations } from './focus-on-witness.ts';
import { withoutRecovery } from './recovery-period.ts';
import { type Proof, proofEndNs, type ShortWaits, withShortWaits } from './short-waits.ts';
import { slicedRuns, withoutIdleTime } from './slices.ts';

/** In both lists, the cheapest candidate comes first. */
export interface FirstCandidates {
  /** These have only what has touched the anomaly. */
  readonly slices: readonly Reproduction[];
  /** These run exactly as the original does until its anomaly or its last heal. The original is the last. */
  readonly prefixes: readonly Reproduction[];
}

export function firstCandidates(
  original: Reproduction,
  proof: Proof,
  pairs: readonly FaultPair[],
  waits?: ShortWaits,
): FirstCandidates {
  const truncated = (run: Reproduction): Reproduction =>
    truncations(run, proofEndNs(run, proof), pairs)[0] ?? run;
  // An outage is proven within the recovery period, so that period must stay.
  const shortened = (run: Reproduction): Reproduction[] =>
    proof.leads?.outage === undefined ? withoutRecovery(run, proof) : [];
  const full = truncated(original);
  const quick = waits === undefined ? full : truncated(withShortWaits(full, waits));
  const readyNs = original.plan.ops[0]?.timeNs ?? 0;
  const quickPrefix = shortened(quick)[0] ?? quick;
  return {
    slices: distinct(
      slicedRuns(quick, proof.leads, pairs).map((run) => withoutIdleTime(run, readyNs, pairs)),
    ),
    prefixes: distinct([quickPrefix, ...shortened(full), full, original]),
  };
}

function distinct(runs: readonly Reproduction[]): Reproduction[] {
  return [...new Map(runs.map((run) => [JSON.stringify(run), run])).values()];
}
