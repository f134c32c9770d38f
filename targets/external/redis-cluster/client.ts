/**
 * A Redis Cluster client that follows redirects. It resends a command only after MOVED, which guarantees that
 * the command was not executed; the cluster client of ioredis also retries other errors.
 */
import { type AsyncClient, type Completion, type Invocation, messageOf } from '../../../src/index.ts';
import { type Operation, RedisClient } from '../redis/client.ts';
import { connect } from '../redis/connection.ts';

export class ClusterClient implements AsyncClient {
  readonly #home: string;
  readonly #operation: Operation;
  readonly #clients = new Map<string, Promise<RedisClient>>();
  /** The last redirect for each key. */
  readonly #hosts = new Map<Invocation['key'], string>();

  constructor(home: string, operation: Operation) {
    this.#home = home;
    this.#operation = operation;
  }

  async invoke(op: Invocation): Promise<Completion> {
    try {
      return await this.#send(this.#hosts.get(op.key) ?? this.#home, op);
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
