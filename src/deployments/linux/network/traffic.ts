/**
 * Decides which traffic of this machine belongs to a flow: as iptables rules, and for a given connection.
 * A client is whatever connects to the node and is not a node, because its address may be translated.
 * In a pod, the clients have a known address, so that the kubelet's probes are not taken for them.
 */
import { isIPv6 } from 'node:net';
import { CLIENTS } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import type { Connection, Direction, Flow, NetworkSetup, Peers } from './protocol.ts';
import type { Rules } from './rule-set.ts';

const SSH_PORT = 22;
const PROTOCOLS = ['tcp', 'udp'] as const;
/** IPv6 finds neighbors with these packets. IPv4 uses ARP, which no fault affects either. */
const NEIGHBOR_DISCOVERY = ['neighbor-solicitation', 'neighbor-advertisement'].map(
  (type) => `-p ipv6-icmp --icmpv6-type ${type} -j RETURN`,
);
const FLAGS = {
  in: { remote: '-s', device: '-i', localPort: '--dport', tracked: 'ORIGINAL' },
  out: { remote: '-d', device: '-o', localPort: '--sport', tracked: 'REPLY' },
} as const;

/** In an action, stands for the address of the node at the flow's other end. */
export const PEER_ADDRESS = '{peer}';

/** What to do with the packets of a flow. */
export interface FlowRule {
  readonly flow: Flow;
  /** The end of an iptables rule, such as `-j DROP`. */
  readonly action: string;
}

export class Traffic {
  readonly isPod: boolean;
  readonly #setup: NetworkSetup;
  #peers: Peers = {};
  #ipv6Peers: Peers = {};
  #nodeAt: ReadonlyMap<string, NodeId> = new Map();
  /** SSH may carry the agent's own connection, even from a node: its host may be the jump host. */
  readonly sparedPorts: readonly number[];

  constructor(setup: NetworkSetup, sshConnection: string = process.env.SSH_CONNECTION ?? '') {
    this.#setup = setup;
    this.peers = setup.peers;
    this.isPod = setup.isPod ?? false;
    const sshPorts = [...new Set([SSH_PORT, Number(/ (\d+)$/.exec(sshConnection)?.[1] ?? SSH_PORT)])];
    this.sparedPorts = this.isPod ? [] : sshPorts;
  }

  /** Without the addresses that only `ipv6Rules` covers. */
  get peers(): Peers {
    return this.#peers;
  }

  /** The rules that were made for the earlier peers must be written again. */
  set peers(peers: Peers) {
    const isOfIpv6 = (address: string): boolean => this.#setup.coversIpv6 === true && isIPv6(address);
    this.#peers = filtered(peers, (address) => !isOfIpv6(address));
    this.#ipv6Peers = filtered(peers, isOfIpv6);
    this.#nodeAt = new Map(
      Object.entries(this.#peers).flatMap(([node, all]) => all.map((address) => [address, node] as const)),
    );
  }

  /** Both directions, to every node and to the clients. */
  get allFlows(): Flow[] {
    return [...Object.keys(this.peers), CLIENTS].flatMap((peer): Flow[] => [
      { peer, direction: 'in' },
      { peer, direction: 'out' },
    ]);
  }

  peerOf({ remote }: Connection): NodeId {
    return this.#nodeAt.get(remote.address) ?? CLIENTS;
  }

  /** Ignores the direction. `isAccepted`: this node is the end that accepted the connection. */
  includes({ peer, port }: Flow, connection: Connection, isAccepted: boolean): boolean {
    const { envPort, clientPorts } = this.#setup;
    const { local, remote } = connection;
    const has = (wanted: number): boolean => local.port === wanted || remote.port === wanted;
    if (peer !== this.peerOf(connection) || this.sparedPorts.some(has)) return false;
    if (![port, envPort].every((wanted) => wanted === undefined || has(wanted))) return false;
    if (this.#hasAddresses(peer)) return this.#nodeAt.has(remote.address);
    const isLoopback = remote.address.startsWith('127.') || remote.address === local.address;
    return (envPort !== undefined || !isLoopback) && (clientPorts?.includes(local.port) ?? isAccepted);
  }

  rules(all: readonly FlowRule[]): Rules {
    return { in: this.#rules('in', all), out: this.#rules('out', all) };
  }

  /** For ip6tables. Clients connect over IPv4, so only the flows between nodes have such rules. */
  ipv6Rules(all: readonly FlowRule[]): Rules {
    const rules = (direction: Direction): string[] => {
      const own = all.filter(({ flow }) => flow.direction === direction);
      const ofNodes = this.#addressRules(own, this.#ipv6Peers);
      return ofNodes.length === 0 ? [] : [...NEIGHBOR_DISCOVERY, ...this.#sparingRules, ...ofNodes];
    };
    return { in: rules('in'), out: rules('out') };
  }

  #rules(direction: Direction, all: readonly FlowRule[]): string[] {
    const own = all.filter(({ flow }) => flow.direction === direction);
    if (own.length === 0) return [];
    const { remote } = FLAGS[direction];
    const ofClients = own.flatMap(({ flow, action }) =>
      this.#hasAddresses(flow.peer) ? [] : this.#clientMatches(flow).map((match) => `${match} ${action}`),
    );
    const notClients = [...this.#nodeAt.keys()].map((address) => `${remote} ${address} -j RETURN`);
    return [
      ...this.#sparingRules,
      ...this.#addressRules(own, this.#peers),
      ...(ofClients.length === 0 ? [] : [...notClients, ...ofClients]),
    ];
  }

  get #sparingRules(): string[] {
    const spared = this.sparedPorts.join(',');
    return spared === '' ? [] : [`-p tcp -m multiport --ports ${spared} -j RETURN`];
  }

  #addressRules(all: readonly FlowRule[], peers: Peers): string[] {
    return all.flatMap(({ flow, action }) => {
      const { remote, device } = FLAGS[flow.direction];
      return (this.#hasAddresses(flow.peer) ? (peers[flow.peer] ?? []) : []).flatMap((address) =>
        this.#portMatches(flow).map(
          (ports) => `! ${device} lo ${remote} ${address} ${ports} ${action.replace(PEER_ADDRESS, address)}`,
        ),
      );
    });
  }

  #hasAddresses(peer: NodeId): boolean {
    return peer !== CLIENTS || this.isPod;
  }

  #portMatches({ port }: Flow): string[] {
    const ports = [port, this.#setup.envPort].filter((each) => each !== undefined);
    if (ports.length === 0) return [''];
    const matches = [...new Set(ports)].map((each) => `-m multiport --ports ${each}`).join(' ');
    return PROTOCOLS.map((protocol) => `-p ${protocol} ${matches}`);
  }

  #clientMatches(flow: Flow): string[] {
    const { envPort, clientPorts } = this.#setup;
    const { device, localPort, tracked } = FLAGS[flow.direction];
    // A server may talk to itself. A program on `Env` does not, and its clients may use a tunnel.
    const outside = envPort === undefined ? `! ${device} lo` : '';
    if (clientPorts === undefined)
      return this.#portMatches(flow).map((ports) => `${outside} ${ports} -m conntrack --ctdir ${tracked}`);
    return clientPorts
      .filter((port) => port === (flow.port ?? port))
      .flatMap((port) => PROTOCOLS.map((protocol) => `${outside} -p ${protocol} ${localPort} ${port}`));
  }
}

function filtered(peers: Peers, isKept: (address: string) => boolean): Peers {
  return Object.fromEntries(
    Object.entries(peers).map(([node, addresses]) => [node, addresses.filter(isKept)]),
  );
}
