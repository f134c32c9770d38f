/** The calls for network faults, which the agent of a node and that of a Compose sidecar share. */
import type { Capability, DnsFailure, LinkShape } from '../../../core/cluster.ts';
import type { ShapeCounts } from '../../../core/faults/shape-counts.ts';
import type { NodeId } from '../../../core/node.ts';

/** What an agent can do to any traffic, besides partitions and DNS faults. */
export const NETWORK_CAPABILITIES: readonly Capability[] = [
  'net.shape',
  'net.reset',
  'net.drop',
  'net.clients',
  'net.ports',
];

/** The faults that act on single packets or connections between nodes, and only on those of IPv4. */
export const IPV4_CAPABILITIES: readonly Capability[] = [
  'net.shape',
  'net.reset',
  'net.drop',
  'net.steps',
  'net.proxy',
];

/** The addresses of the other nodes. They are of IPv4, unless `NetworkSetup.coversIpv6` is set. */
export type Peers = Readonly<Record<NodeId, readonly string[]>>;

export interface NetworkSetup {
  readonly needs: readonly Capability[];
  readonly peers: Peers;
  /** Names the chains and the qdisc, and numbers the queues. No other run on the machine has it. */
  readonly id: number;
  /** Set for a program on `Env`, whose traffic all has this port at one end. */
  readonly envPort?: number;
  /** The ports that clients connect to. Default: any, which needs connection tracking. */
  readonly clientPorts?: readonly number[];
  /**
   * Set in a pod of a user's Kubernetes manifests. Its peers change, and include `CLIENTS`. A connection may
   * be opened to a Service's address, so only the end that has accepted it is sure to see its peer's address.
   */
  readonly isPod?: boolean;
  /**
   * Set in a sidecar, whose rules vanish with its network namespace. Partitions and power failures then also
   * cover the IPv6 addresses among the peers. The other faults parse IPv4 packets, and ignore them.
   */
  readonly coversIpv6?: boolean;
}

export type Direction = 'in' | 'out';

/** A link as the node at one of its ends sees it. */
export interface Flow {
  /** A node, or `CLIENTS`. */
  readonly peer: NodeId;
  readonly direction: Direction;
  readonly port?: number;
}

export interface Endpoint {
  readonly address: string;
  readonly port: number;
}

/** One end of a TCP connection. */
export interface Connection {
  readonly local: Endpoint;
  readonly remote: Endpoint;
}

export interface PeerConnection extends Connection {
  readonly peer: NodeId;
}

/** A summary of a node's TCP sockets, in any state. */
export interface PeerSockets {
  readonly listeningPorts: readonly number[];
  /** The peers whose connections the node has accepted. */
  readonly callers: readonly NodeId[];
  /** The remote ports of its other connections, by peer. */
  readonly remotePorts: Readonly<Record<NodeId, readonly number[]>>;
}

export interface ShapeRequest {
  readonly flows: readonly Flow[];
  readonly shape: LinkShape;
}

export interface ShapeOutcome {
  readonly via: readonly string[];
  /** Parts of the shape that this machine cannot apply. */
  readonly unsupported: readonly string[];
}

/** The calls that an agent has besides those for faults. */
export interface SocketCalls {
  peerSockets(): PeerSockets;
}

export interface NetworkCalls {
  /** Drops the traffic of these flows, in addition to existing cuts. */
  cut(flows: readonly Flow[]): null;
  /** Heals all cuts and returns the number of packets dropped. */
  restore(): number;
  /** Shapes these flows, replacing any earlier shape. */
  shape(request: ShapeRequest): ShapeOutcome;
  unshape(): ShapeCounts;
  /** The established connections of these flows, in either direction. */
  connections(flows: readonly Flow[]): readonly PeerConnection[];
  /** Returns those that were reset. The others had ended. */
  reset(connections: readonly Connection[]): readonly Connection[];
  resetResponses(flows: readonly Flow[]): null;
  /** Returns the number of connections that were reset. */
  stopResets(): number;
  drop(connections: readonly Connection[]): null;
  stopDrops(): null;
  failDns(failure: DnsFailure): null;
  /** Returns the number of queries that failed. */
  healDns(): number;
}

export function keyOf({ local, remote }: Connection): string {
  return `${local.address}:${local.port} ${remote.address}:${remote.port}`;
}

/** The connection as its other end sees it. */
export function reversed({ local, remote }: Connection): Connection {
  return { local: remote, remote: local };
}

/** The destination of a new connection. `protocol` is the IP protocol's number. */
export interface Contact extends Endpoint {
  readonly protocol: number;
}

export interface EgressRules {
  /** Connections to these addresses need no decision. */
  readonly inside: readonly string[];
  /** False if the other connections are only listed. */
  readonly mayBlock: boolean;
}
