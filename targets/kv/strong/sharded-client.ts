/**
 * One `raft` client per shard; each operation is routed by its key. Transactions cannot span shards, so all
 * of a workload's transactions go to the same one.
 */
import type {
  ClientFactory,
  ClientProgram,
  Completion,
  Env,
  Invocation,
  NodeId,
} from '../../../src/index.ts';
import type { RaftMessage } from '../../raft/system.ts';
import type { Message } from '../messages.ts';
import { shardCount, shardEnv, shardOf } from './shards.ts';

export class ShardedClient implements ClientProgram<Message> {
  readonly #byShard: readonly ClientProgram<RaftMessage>[];

  constructor(env: Env<Message>, node: NodeId, client: ClientFactory<RaftMessage>) {
    this.#byShard = Array.from({ length: shardCount(env) }, (_, shard) => client(shardEnv(env, shard), node));
  }

  invoke(op: Invocation, done: (completion: Completion) => void): void {
    this.#byShard[shardOf(String(op.key ?? ''), this.#byShard.length)]!.invoke(op, done);
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'strong') this.#byShard[message.shard]?.onMessage(from, message.message);
  }

  close(): void {
    for (const each of this.#byShard) each.close();
  }
}
