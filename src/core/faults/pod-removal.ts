/** What the nemeses that delete and evict pods have in common. */
import type { StopOptions } from '../cluster.ts';
import { gracefulStops } from './graceful-stops.ts';
import type { FaultPair, FaultValue, Nemesis } from './nemesis.ts';
import type { FaultParameter } from './parameters.ts';
import { ROLLOUT_PARAMETERS } from './rollout.ts';

const PARAMETERS: Readonly<Record<string, FaultParameter>> = {
  graceMs: {
    ...ROLLOUT_PARAMETERS.graceMs!,
    doc: "the grace period, rounded up to seconds; by default the pod's terminationGracePeriodSeconds",
    // A grace period of 0 forces the deletion, and the old container may then run beside the new one.
    min: 1000,
  },
  holdMs: ROLLOUT_PARAMETERS.holdMs!,
};

/** The parts of a nemesis whose first operation removes pods, and whose second waits for their successors. */
export function podRemoval(
  how: 'delete' | 'evict',
  pair: FaultPair,
): Omit<Nemesis, 'name' | 'summary' | 'needs'> {
  return {
    ...gracefulStops(pair),
    parameters: PARAMETERS,
    invoke(op, { faults: { pods } }) {
      const { nodes, graceMs } = op.value as FaultValue & StopOptions;
      return op.f === pair.begin ? pods![how](nodes, graceMs) : pods!.replace(nodes);
    },
  };
}
