/** Which pods of a project can reach each other, and which addresses are the project's own. */
import { BlockList, isIPv6 } from 'node:net';
import type { NodeId } from '../../core/node.ts';
import type { AgentClient } from '../linux/agent-client.ts';
import type { Peers } from '../linux/network/protocol.ts';
import type { Destination } from '../project/egress.ts';
import type { SidecarCalls } from '../project/sidecar/protocol.ts';

export type SidecarAgent = AgentClient<SidecarCalls>;

/** A pod's address on each of its networks. */
export type Addresses = ReadonlyMap<string, string>;

export function peersOf(id: NodeId, pods: ReadonlyMap<NodeId, Addresses>): Peers {
  const shared = (addresses: Addresses) =>
    [...addresses].flatMap(([network, address]) => (pods.get(id)!.has(network) ? [address] : []));
  const others = [...pods].filter(([other, addresses]) => other !== id && shared(addresses).length > 0);
  return Object.fromEntries(others.map(([other, addresses]) => [other, shared(addresses)]));
}

/** A subnet of a network that the run has created. */
export interface OwnSubnet {
  /** Any address in the subnet. */
  readonly member: string;
  readonly prefixBits: number;
  /** The address of the engine's machine. An internal network may have none. */
  readonly gateway: string;
}

/** A service may take further addresses in its subnet, such as a virtual IP. */
export function destinationAt(address: string, subnets: readonly OwnSubnet[]): Destination {
  if (subnets.some(({ gateway }) => gateway === address))
    return { kind: 'outside', owner: "the engine's machine" };
  const family = (each: string) => (isIPv6(each) ? 'ipv6' : 'ipv4');
  const own = new BlockList();
  for (const { member, prefixBits } of subnets) own.addSubnet(member, prefixBits, family(member));
  return { kind: own.check(address, family(address)) ? 'inside' : 'outside' };
}
