/** The connections between nodes, and how each of them ended. */
import type { ProgramAction } from '../../../core/program-action.ts';
import { type Call, NEVER } from './calls.ts';
import type { ConnectionEnding } from './diagnosis.ts';

export interface Connection {
  readonly connection: number;
  /** The node that opened it. */
  readonly node: string;
  readonly peer: string;
  readonly opened: number;
  /** The calls of `node`. */
  readonly calls: Call[];
  /** The node has received data on it. */
  isAnswered: boolean;
  /** When the node's end was closed, or else the peer's. */
  ended: number;
  ending?: ConnectionEnding;
}

const ERRORS: Readonly<Record<string, ConnectionEnding>> = {
  ECONNREFUSED: 'refused',
  ETIMEDOUT: 'timed-out',
};

export function connectionsById(
  actions: readonly ProgramAction[],
  calls: readonly Call[],
  nodes: readonly string[],
): Map<number | undefined, Connection> {
  const connections = new Map<number | undefined, Connection>();
  const closedByNode = new Set<Connection>();
  actions.forEach((action, at) => {
    if (action.kind === 'connect' && nodes.includes(action.node) && nodes.includes(action.peer)) {
      const { connection, node, peer } = action;
      connections.set(connection, {
        connection,
        node,
        peer,
        opened: at,
        calls: [],
        isAnswered: false,
        ended: NEVER,
      });
    }
    if (action.kind !== 'receive' && action.kind !== 'close') return;
    const connection = connections.get(action.connection);
    if (connection === undefined || closedByNode.has(connection)) return;
    if (action.kind === 'receive') connection.isAnswered ||= action.isOpener;
    else {
      connection.ended = at;
      connection.ending = action.isOpener ? endingBy(action) : 'closed';
      if (action.isOpener) closedByNode.add(connection);
    }
  });
  for (const call of calls) {
    const connection = connections.get(call.connection);
    if (connection?.node === call.node) connection.calls.push(call);
  }
  return connections;
}

function endingBy({ error, followsPeer }: Extract<ProgramAction, { kind: 'close' }>): ConnectionEnding {
  if (error !== undefined) return ERRORS[error] ?? 'reset';
  return followsPeer ? 'closed' : 'abandoned';
}
