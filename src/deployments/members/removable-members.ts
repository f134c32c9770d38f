/** The nodes that a deployment must be prepared to see leave their cluster. */
import type { NodeId } from '../../core/node.ts';
import { membersOf } from '../../target/cluster-declaration.ts';
import { layoutOf, serverTarget } from '../../target/server-target.ts';
import type { ClusterSpec } from '../deployment.ts';

export function removableMembers({
  needs,
  target,
  nodes,
  selectedNodes,
}: Pick<ClusterSpec, 'needs' | 'target' | 'nodes' | 'selectedNodes'>): NodeId[] {
  if (!needs.includes('membership')) return [];
  const members = membersOf(serverTarget(target), layoutOf(target, nodes.length));
  return members.map(({ id }) => id).filter((id) => selectedNodes?.includes(id) ?? true);
}
