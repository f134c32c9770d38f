/**
 * The pod network. An environment's nodes are the members' address slots (`members.ts`). Any other endpoint
 * is a client or an operator, and addresses members only by slot.
 */
import { type Env, type NodeId, scopedEnv } from '../../src/index.ts';
import type { RaftMessage } from '../raft/system.ts';
import { isMemberName, memberNames, slotOf } from './members.ts';
import type { Message, PodMessage } from './messages.ts';

/** Separates the node name from a suffix that distinguishes the endpoints on one node. */
const ENDPOINT_SEPARATOR = '~';
const NOTHING = new Uint8Array(0);

/** A name for a non-member endpoint on this node. */
export function endpointName(node: string, number: number): string {
  return `${node}${ENDPOINT_SEPARATOR}${number}`;
}

/** The node that hosts an endpoint. */
export function nodeOf(name: string, nodes: readonly NodeId[]): NodeId {
  return isMemberName(name) ? nodes[slotOf(name, nodes.length)]! : name.split(ENDPOINT_SEPARATOR)[0]!;
}

export interface Endpoint {
  readonly id: string;
  /** The key to present to each recipient. By default there is none. */
  keyFor?(to: string): string;
}

/** The `Env` of an endpoint on the pod network. */
export function podEnv(env: Env<Message>, { id, keyFor }: Endpoint): Env<RaftMessage> {
  const wrap = (message: RaftMessage, to = ''): Message => ({
    kind: 'pod',
    from: id,
    to,
    key: keyFor?.(to) ?? '',
    message,
  });
  return {
    ...scopedEnv(env, { files: '', wrap }),
    id,
    send: (to, message) => env.send(nodeOf(to, env.nodes), wrap(message, to)),
  };
}

/** The `Env` of a database client, whose nodes are the address slots. */
export function clientEnv(env: Env<Message>, database: string, endpoint: Endpoint): Env<RaftMessage> {
  const nodes = memberNames(database, env.nodes.length);
  return { ...podEnv(env, endpoint), nodes, peers: nodes };
}

/** Translates the sender and the leader hint of a reply into address slots, for such a client. */
export function toSlots({ from, message }: PodMessage, slots: readonly NodeId[]): [NodeId, RaftMessage] {
  const isHint = message.kind === 'reply' && message.leader !== '';
  return [nodeOf(from, slots), isHint ? { ...message, leader: nodeOf(message.leader, slots) } : message];
}

/** Rejects a request with `not-leader`, so that the client can try another member immediately. */
export function rejectRequest(env: Env<Message>, { from, to, message }: PodMessage, leader: string): void {
  if (message.kind !== 'request') return;
  const { session, sequence, attempt, startIndex } = message;
  const reply: RaftMessage = {
    kind: 'reply',
    status: 'not-leader',
    leader,
    index: 0,
    body: NOTHING,
    session,
    sequence,
    attempt,
    startIndex,
  };
  env.send(nodeOf(from, env.nodes), { kind: 'pod', from: to, to: from, key: '', message: reply });
}
