/** Which pods of a project can reach each other, and which addresses are the project's own. */
import { BlockList, isIPv6 } from 'node:net';
import type { Capability } from '../../core/cluster.ts';
import { BadInputError } from '../../core/errors.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentClient } from '../linux/agent-client.ts';
import { IPV4_CAPABILITIES, type Peers } from '../linux/network/protocol.ts';
import type { Destination } from '../project/egress.ts';
import type { SidecarCalls } from '../project/sidecar/protocol.ts';

export type SidecarAgent = AgentClient<SidecarCalls>;

/** A pod's address on each of its networks. */
export type Addresses = ReadonlyMap<string, string>;

/** `families` has the addresses of the pods for each version of IP. */
export function peersOf(id: NodeId, ...families: readonly ReadonlyMap<NodeId, Addresses>[]): Peers {
  const peers = new Map<NodeId, string[]>();
  for (const pods of families)
    for (const [other, addresses] of pods)
      for (const [network, address] of addresses)
        if (other !== id && pods.get(id)!.has(network))
          peers.set(other, [...(peers.get(other) ?? []), address]);
  return Object.fromEntries(peers);
}

/** Rejects the faults that would count as effective while the pods talk past them over IPv6. */
export function checkIpv4Faults(needs: readonly Capability[], ipv6: ReadonlyMap<NodeId, Addresses>): void {
  if (!needs.some((need) => IPV4_CAPABILITIES.includes(need))) return;
  const networks = [...ipv6.values()].flatMap((addresses) => [...addresses.keys()]);
  const shared = networks.find((network, i) => networks.indexOf(network) < i);
  if (shared === undefined) return;
  throw new BadInputError(
    'no-ipv6-faults',
    `the services have IPv6 addresses on the network "${shared}", but the nemeses packet, reset, drop, step ` +
      'and proxy cover only IPv4; use a network with "enable_ipv6: false", or the nemesis partition',
  );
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
