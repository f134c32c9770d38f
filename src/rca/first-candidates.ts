/** The runs with which shrinking may begin. The stored history suggests them, so they need no replay. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { Reproduction, Trial } from '../core/reproduction.ts';
import { onlyWitness } from './fewer-operations.ts';
import { truncations } from './focus-on-witness.ts';
import { withoutRecovery } from './recovery-period.ts';

/** The cheapest comes first, and the original last. */
export function firstCandidates(
  original: Reproduction,
  proof: Pick<Trial, 'witness' | 'provenNs'>,
  areReplaysSlow: boolean,
  pairs: readonly FaultPair[],
): Reproduction[] {
  const truncated = truncations(original, proof.provenNs, pairs).slice(0, 1);
  const run = truncated[0] ?? original;
  const short = withoutRecovery(run, proof);
  const sparse = onlyWitness(run, proof);
  const witness = proof.witness.map((index) => sparse.plan.ops.indexOf(run.plan.ops[index]!));
  const cheapest = areReplaysSlow && short.length > 0 ? withoutRecovery(sparse, { witness }).slice(0, 1) : [];
  return [...cheapest, ...short, ...truncated, original];
}
