/** CPU and memory limits set through agents. */
import type { ResourceFaults } from '../../core/cluster.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentNode } from './agent-node.ts';
import { ContainerResourceFaults } from './resource-faults.ts';

export function agentResourceFaults(nodes: ReadonlyMap<NodeId, AgentNode>): ResourceFaults {
  return new ContainerResourceFaults((id) => {
    const { agent } = nodes.get(id)!;
    return {
      throttle: (cpus) => agent.call('throttle', cpus),
      unthrottle: () => agent.call('unthrottle', undefined),
      limitMemory: (limit) => agent.call('limitMemory', limit),
      unlimitMemory: () => agent.call('unlimitMemory', undefined),
    };
  });
}
