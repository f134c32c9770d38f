/**
 * Nodes that exit on their own. A correct program does so only if its disk is full or corrupt, where
 * crashing is safer than continuing. The nemesis responsible restarts the node when it heals the disk.
 */
import type { Cluster, Effect, NodeExit } from './cluster.ts';
import type { FaultRecord } from './faults/faults.ts';
import type { Nemesis } from './faults/nemesis.ts';
import { type MaybePromise, whenDone } from './maybe-promise.ts';
import type { NodeId } from './node.ts';

/** Restarts those of the nodes that are down because they exited, and adds the reasons to the evidence. */
export function restartExited(
  nodes: readonly NodeId[],
  cluster: Cluster,
  healed: Effect,
): MaybePromise<Effect> {
  const down = cluster.view.nodes.filter((node) => node.state === 'down').map((node) => node.id);
  const reasons = new Map<NodeId, string>();
  for (const { node, reason } of cluster.exits)
    if (nodes.includes(node) && down.includes(node)) reasons.set(node, reason);
  if (reasons.size === 0) return healed;
  return whenDone(cluster.faults.process!.start([...reasons.keys()]), () => ({
    ...healed,
    evidence: { ...healed.evidence, endedThemselves: Object.fromEntries(reasons) },
  }));
}

/** @deprecated Use `restartExited`. */
export const startEnded: typeof restartExited = restartExited;

/** The exits that no active fault justifies. */
export function unexcused(
  exits: readonly NodeExit[],
  faults: readonly FaultRecord[],
  nemeses: readonly Pick<Nemesis, 'name' | 'nodesMayExit' | 'nodesMayEnd'>[],
): readonly NodeExit[] {
  const lenient = nemeses
    .filter((nemesis) => nemesis.nodesMayExit ?? nemesis.nodesMayEnd)
    .map((nemesis) => nemesis.name);
  const excuses = faults.filter((fault) => lenient.includes(fault.nemesis));
  return exits.filter(({ node, timeNs }) => {
    const atMs = timeNs / 1e6;
    return !excuses.some(
      (fault) =>
        fault.nodes.includes(node) &&
        fault.atMs <= atMs &&
        atMs <= (fault.untilMs ?? Number.POSITIVE_INFINITY),
    );
  });
}
