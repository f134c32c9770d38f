/** Invariants of the replicas' version vectors. */
import type { InvariantMonitor, ObservedCluster } from '../../src/index.ts';
import type { CrdtNode } from './node.ts';

/**
 * An update must be durable at its origin before any other replica has it. Otherwise the origin would use its
 * dot again after a restart, and replicas would take two different updates for the same one.
 */
export function invariants(cluster: ObservedCluster<CrdtNode>): InvariantMonitor<CrdtNode> {
  /** By origin, the highest sequence number that another replica has applied, and that replica. */
  const spread = cluster.nodes.map(({ id }) => ({ seq: 0, to: id }));
  return {
    afterTurn({ id, diskLosses, program: { state } }) {
      if (!state.isRunning) return;
      const { seen, me } = state;
      for (let origin = 0; origin < seen.length; origin++)
        if (origin !== me && seen[origin]! > spread[origin]!.seq)
          spread[origin] = { seq: seen[origin]!, to: id };
      const { seq, to } = spread[me]!;
      // A replica with a new disk learns its own updates from its peers.
      if (diskLosses > 0 || seen[me]! >= seq) return;
      const message = `${id} knows only ${seen[me]} of its own updates, but ${to} has applied ${seq}`;
      cluster.fail({ invariant: 'durable-updates', message, nodes: [id, to] });
    },
  };
}
