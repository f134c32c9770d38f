/**
 * The operator's admin connection to a database. Each `AdminTask` runs as a separate client for as long as it
 * makes progress.
 */
import type { ClientFactory, Env, Invocation, NodeId } from '../../../src/index.ts';
import type { RaftMessage } from '../../raft/system.ts';
import { cancellableEnv } from '../cancellable-env.ts';
import { keysIn } from '../keys.ts';
import { leaderOf } from '../members.ts';
import type { Message, PodMessage } from '../messages.ts';
import { clientEnv, endpointName, nodeOf, toSlots } from '../pod-network.ts';
import type { Observed } from './steps.ts';

/** A task is abandoned after this long without a reply, and the caller must reconcile again. */
const IDLE_TIMEOUT_MS = 4000;
/** Client ids are random because a database keeps sessions by id, including those from before a restart. */
const ID_RANGE = 0x1_0000_0000_0000;

/** Starts talking to `node`, and returns the handler for replies. */
export type AdminTask<T> = (
  env: Env<RaftMessage>,
  node: NodeId,
  end: (outcome: T | undefined) => void,
) => (from: NodeId, message: RaftMessage) => void;

/** Wraps one client operation. The outcome is the operation's value. */
export function taskOf<T>(factory: ClientFactory<RaftMessage>, op: Invocation): AdminTask<T> {
  return (env, node, end) => {
    const client = factory(env, node);
    client.invoke(op, ({ type, value }) => end(type === 'ok' ? (value as T) : undefined));
    return (from, message) => client.onMessage(from, message);
  };
}

export interface AdminOptions {
  /** An environment whose nodes are the address slots of that database's members. */
  networkOf(database: string): Env<Message>;
  isLeading(): boolean;
}

export class Admin {
  readonly #options: AdminOptions;
  readonly #running = new Map<string, (sent: PodMessage) => void>();

  constructor(options: AdminOptions) {
    this.#options = options;
  }

  /** If `done` gets no outcome, the task may or may not have taken effect. */
  run<T>(
    { cluster, members, secret }: Pick<Observed, 'cluster' | 'members' | 'secret'>,
    task: AdminTask<T>,
    done: (outcome?: T) => void,
  ): void {
    const { networkOf, isLeading } = this.#options;
    const network = networkOf(cluster.metadata.name);
    const id = endpointName(network.id, network.random.int(ID_RANGE));
    const key = keysIn(secret)?.shown ?? '';
    const scope = cancellableEnv(
      clientEnv(network, cluster.metadata.name, { id, keyFor: () => key }),
      isLeading,
    );
    const { nodes } = scope.env;
    let replies = 0;
    const end = (outcome?: T) => {
      scope.end();
      if (this.#running.delete(id)) done(outcome);
    };
    const watch = (before: number): unknown =>
      scope.env.after(IDLE_TIMEOUT_MS, () => (replies > before ? watch(replies) : end()));
    this.#running.set(id, (sent) => {
      if (sent.message.kind === 'reply' && sent.message.status === 'ok') replies++;
      take(...toSlots(sent, nodes));
    });
    // The first reply shows only who is reachable, so it does not count as progress.
    watch(1);
    const take = task(scope.env, nodeOf(leaderOf(members)?.name ?? nodes[0]!, nodes), end);
  }

  onMessage(sent: PodMessage): void {
    this.#running.get(sent.to)?.(sent);
  }
}
