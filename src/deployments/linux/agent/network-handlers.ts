/** The agent's handlers for network faults. */
import { lookup } from 'node:dns/promises';
import { CLIENTS } from '../../../core/cluster.ts';
import { sumOfCounts } from '../../../core/faults/shape-counts.ts';
import { type NodeNetwork, networkHandlers } from '../network/node-network.ts';
import type { Flow, NetworkCalls, NetworkSetup, SocketCalls } from '../network/protocol.ts';
import type { AgentSetup, Handlers } from '../protocol.ts';
import type { Shaper } from './shaper.ts';

export interface NodeWithNetwork {
  readonly network: NodeNetwork;
  /** Set for a program on `Env`. It shapes whole links to other nodes, message by message if need be. */
  readonly shaper: Shaper | null;
}

export async function networkSetupOf(setup: AgentSetup): Promise<NetworkSetup> {
  const { node, needs, hosts, port, serverPorts } = setup;
  const others = Object.entries(hosts).filter(([other]) => other !== node);
  const peers = await Promise.all(others.map(async ([id, host]) => [id, [await addressOf(host)]] as const));
  return {
    needs,
    peers: Object.fromEntries(peers),
    id: port,
    clientPorts: serverPorts ?? [port],
    ...(serverPorts === undefined && { envPort: port }),
  };
}

/** A name that does not resolve matters only to a network fault, and iptables then reports it. */
function addressOf(host: string): Promise<string> {
  return lookup(host, { family: 4 }).then(
    ({ address }) => address,
    () => host,
  );
}

export function agentNetworkHandlers(node: () => NodeWithNetwork): Handlers<NetworkCalls & SocketCalls> {
  const handlers = networkHandlers(() => node().network);
  const isWholeLink = ({ peer, port }: Flow): boolean => peer !== CLIENTS && port === undefined;
  return {
    ...handlers,
    async shape({ flows, shape }) {
      const { shaper } = node();
      if (shaper === null) return handlers.shape({ flows, shape });
      const to = flows
        .filter((flow) => isWholeLink(flow) && flow.direction === 'out')
        .map(({ peer }) => peer);
      const own = to.length === 0 ? [] : [await shaper.shape(to, shape)];
      const { via, unsupported } = await handlers.shape({
        flows: flows.filter((flow) => !isWholeLink(flow)),
        shape,
      });
      return { via: [...own, ...via], unsupported };
    },
    async unshape() {
      const { shaper } = node();
      return sumOfCounts([
        await handlers.unshape(undefined),
        ...(shaper === null ? [] : [await shaper.unshape()]),
      ]);
    },
  };
}
