/** What nemeses and recipes know of a cluster's declaration. */
import type { DeclaredOperations } from '../core/faults/nemesis.ts';
import { clusterOf, membersOf } from '../target/cluster-declaration.ts';
import { isServer, type LoadedTarget } from '../target/kinds.ts';
import type { NodeLayout } from '../target/server-target.ts';

export function declaredOperations(
  target: LoadedTarget,
  layout: readonly NodeLayout[],
): DeclaredOperations | undefined {
  const cluster = clusterOf(target);
  if (!isServer(target) || cluster === undefined) return undefined;
  const members = membersOf(target, layout).map(({ id }) => id);
  return {
    members,
    keepsDisks: cluster.rejoinWith === 'old-disk',
    tasks: Object.keys(cluster.maintenance ?? {}),
  };
}
