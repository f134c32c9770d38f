/** Readiness probes, dashboards and the nemeses that aim at relays rely on what a node reports. */
import { isReady } from '../node.ts';
import type { Cluster, Monitor } from './observed-replica.ts';

export function nodeStatus(cluster: Cluster): Monitor {
  return {
    eventually() {
      // Until all nodes run, a region's relay need not be its first node.
      if (!cluster.nodes.every(({ program }) => program?.state.isRunning)) return;
      for (const { id, program } of cluster.nodes) {
        const { state, peers, membership } = program!.parts;
        const isFirst = peers.regions.members.some(([first]) => first === state.me);
        const role = !membership.isMember ? 'out' : isFirst ? 'relay' : 'replica';
        const status = program!.status();
        if (program!.role() === role && isReady(status) === membership.isMember) continue;
        const message = `${id} should be "${role}", but is "${program!.role()}" (ready: ${isReady(status)})`;
        cluster.fail({ invariant: 'node-status', message, nodes: [id] });
      }
    },
  };
}
