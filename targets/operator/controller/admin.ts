/**
 * How an operator speaks with a database itself: each errand is a client of its own, for as long as it gets
 * on.
 */
import type { ClientFactory, Env, Invocation, NodeId } from '../../../src/index.ts';
import type { RaftMessage } from '../../raft/index.ts';
import { endableEnv } from '../endable-env.ts';
import { keysIn } from '../keys.ts';
import { leaderOf } from '../members.ts';
import type { Message, PodMessage } from '../messages.ts';
import { byPlaces, clientEnv, nodeOf, partOf } from '../pod-network.ts';
import type { Observed } from './steps.ts';

/** Without an answer for so long somebody has to look anew. */
const PATIENCE_MS = 4000;
/** A database remembers its clients by their names, also those of an earlier life of this node. */
const NAMES = 0x1_0000_0000_0000;

/** Begins to speak with `node`, and gives what takes the replies. */
export type Errand<T> = (
  env: Env<RaftMessage>,
  node: NodeId,
  end: (outcome: T | undefined) => void,
) => (from: NodeId, message: RaftMessage) => void;

/** One operation of a client; its outcome is the value. */
export function errandOf<T>(factory: ClientFactory<RaftMessage>, op: Invocation): Errand<T> {
  return (env, node, end) => {
    const client = factory(env, node);
    client.invoke(op, ({ type, value }) => end(type === 'ok' ? (value as T) : undefined));
    return (from, message) => client.onMessage(from, message);
  };
}

export interface AdminOptions {
  /** Its nodes are the places of that database's members. */
  networkOf(database: string): Env<Message>;
  isLeading(): boolean;
}

export class Admin {
  readonly #options: AdminOptions;
  readonly #running = new Map<string, (sent: PodMessage) => void>();

  constructor(options: AdminOptions) {
    this.#options = options;
  }

  /** Without an outcome it may have been done, or not. */
  run<T>(
    { cluster, members, secret }: Pick<Observed, 'cluster' | 'members' | 'secret'>,
    errand: Errand<T>,
    done: (outcome?: T) => void,
  ): void {
    const { networkOf, isLeading } = this.#options;
    const network = networkOf(cluster.metadata.name);
    const id = partOf(network.id, network.random.int(NAMES));
    const key = keysIn(secret)?.shown ?? '';
    const life = endableEnv(clientEnv(network, cluster.metadata.name, { id, keyFor: () => key }), isLeading);
    const { nodes } = life.env;
    let answers = 0;
    const end = (outcome?: T) => {
      life.end();
      if (this.#running.delete(id)) done(outcome);
    };
    const watch = (before: number): unknown =>
      life.env.after(PATIENCE_MS, () => (answers > before ? watch(answers) : end()));
    this.#running.set(id, (sent) => {
      if (sent.message.kind === 'reply' && sent.message.status === 'ok') answers++;
      take(...byPlaces(sent, nodes));
    });
    // The first answer only says who is there.
    watch(1);
    const take = errand(life.env, nodeOf(leaderOf(members)?.name ?? nodes[0]!, nodes), end);
  }

  onMessage(sent: PodMessage): void {
    this.#running.get(sent.to)?.(sent);
  }
}
