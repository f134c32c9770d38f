/**
 * Finds who calls whom from the nodes' TCP sockets. One look after the load suffices, because a closed
 * connection stays in the table of one of its ends for a minute (`TIME_WAIT`).
 */
import type { NodeId } from '../../../core/node.ts';
import type { PeerSockets, Peers } from './protocol.ts';
import type { SocketTable } from './sockets.ts';

export function peerSockets({ listeningPorts, sockets }: SocketTable, peers: Peers): PeerSockets {
  const callers: NodeId[] = [];
  const remotePorts: Record<NodeId, number[]> = {};
  for (const [peer, addresses] of Object.entries(peers)) {
    const shared = sockets.filter(({ remote }) => addresses.includes(remote.address));
    if (shared.some(({ isAccepted }) => isAccepted)) callers.push(peer);
    remotePorts[peer] = [
      ...new Set(shared.flatMap(({ isAccepted, remote }) => (isAccepted ? [] : remote.port))),
    ];
  }
  return { listeningPorts: [...listeningPorts], callers, remotePorts };
}

/** The leftover sockets of a server that is down look outgoing, so the other end must be listening. */
export function calleesByNode(tables: ReadonlyMap<NodeId, PeerSockets>): Map<NodeId, NodeId[]> {
  const calls = (caller: NodeId, callee: NodeId): boolean => {
    const { callers, listeningPorts } = tables.get(callee)!;
    const ports = tables.get(caller)!.remotePorts[callee] ?? [];
    return callers.includes(caller) || ports.some((port) => listeningPorts.includes(port));
  };
  const nodes = [...tables.keys()];
  return new Map(nodes.map((caller) => [caller, nodes.filter((callee) => calls(caller, callee))]));
}
