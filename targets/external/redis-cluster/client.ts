/**
 * A Redis Cluster client that follows redirects. It resends a command only after MOVED, which guarantees that
 * the command was not executed; the cluster client of ioredis also retries other errors.
 */
import type { AsyncClient, Completion, Invocation, NodeId, ServerNode } from '../../../src/index.ts';
import { messageOf } from '../../../src/server-sdk.ts';
import { type Operation, RedisClient } from '../redis/client.ts';
import { connect } from '../redis/connection.ts';
import { nodeAt } from '../shared/node-at.ts';

export class ClusterClient implements AsyncClient {
  servingNode: NodeId | undefined;
  readonly #home: ServerNode;
  readonly #operation: Operation;
  readonly #clients = new Map<string, Promise<RedisClient>>();
  /** The last redirect for each key. */
  readonly #hosts = new Map<Invocation['key'], string>();

  constructor(home: ServerNode, operation: Operation) {
    this.#home = home;
    this.#operation = operation;
  }

  async invoke(op: Invocation): Promise<Completion> {
    try {
      return await this.#send(this.#hosts.get(op.key) ?? this.#home.host, op);
    } catch (error) {
      const host = /^MOVED \d+ (.+):\d+$/.exec(messageOf(error))?.[1];
      if (host === undefined) throw error;
      this.#hosts.set(op.key, host);
      return this.#send(host, op);
    }
  }

  async close(): Promise<void> {
    await Promise.allSettled([...this.#clients.values()].map(async (client) => (await client).close()));
  }

  async #send(host: string, op: Invocation): Promise<Completion> {
    this.servingNode = nodeAt(this.#home, host);
    const client = this.#clients.get(host) ?? this.#open(host);
    this.#clients.set(host, client);
    return (await client).invoke(op);
  }

  async #open(host: string): Promise<RedisClient> {
    const redis = await connect(host).catch((cause: unknown) => {
      throw Object.assign(new Error(`cannot connect to ${host}`, { cause }), { code: 'NOPRIMARY' });
    });
    return new RedisClient(redis, this.#operation);
  }
}
