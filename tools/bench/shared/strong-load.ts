/** Batched reads and writes of the strong part of `kv`, each sent to the shard of its key. */
import type { Env, NodeId } from '../../../src/index.ts';
import type { Message } from '../../../targets/kv/messages.ts';
import { shardCount, shardEnv, shardOf } from '../../../targets/kv/strong/shards.ts';
import type { Issue } from './closed-loop.ts';
import { keyOf } from './put-load.ts';
import { BatchedLoad } from './raft-load.ts';

export class StrongLoad {
  readonly #byShard: readonly BatchedLoad[];

  constructor(env: Env<Message>) {
    this.#byShard = Array.from(
      { length: shardCount(env) },
      (_, shard) => new BatchedLoad(shardEnv(env, shard), env.nodes[shard % env.nodes.length]!),
    );
  }

  readonly get: Issue = (number, done) => this.#shardOf(number).get(number, done);
  readonly put: Issue = (number, done) => this.#shardOf(number).put(number, done);

  #shardOf(number: number): BatchedLoad {
    return this.#byShard[shardOf(keyOf(number), this.#byShard.length)]!;
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'strong') this.#byShard[message.shard]!.onMessage(from, message.message);
  }
}
