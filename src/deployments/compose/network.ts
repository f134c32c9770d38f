/** Which pods of a project can reach each other. */
import type { NodeId } from '../../core/node.ts';
import type { AgentClient } from '../linux/agent-client.ts';
import type { Peers } from '../linux/network/protocol.ts';
import type { SidecarCalls } from './sidecar-protocol.ts';

export type SidecarAgent = AgentClient<SidecarCalls>;

/** A pod's address on each of its networks. */
export type Addresses = ReadonlyMap<string, string>;

export function peersOf(id: NodeId, pods: ReadonlyMap<NodeId, Addresses>): Peers {
  const shared = (addresses: Addresses) =>
    [...addresses].flatMap(([network, address]) => (pods.get(id)!.has(network) ? [address] : []));
  const others = [...pods].filter(([other, addresses]) => other !== id && shared(addresses).length > 0);
  return Object.fromEntries(others.map(([other, addresses]) => [other, shared(addresses)]));
}
