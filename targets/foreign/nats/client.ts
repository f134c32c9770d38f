/** Adds elements as messages that JetStream acknowledges, and reads all that the stream has. */
import type { NatsConnection } from 'nats';
import type { AsyncClient, Completion, Invocation, ServerNode } from '../../../src/index.ts';

export const CLIENT_PORT = 4222;
const STREAM = 'main';
const CONNECT_MS_MAX = 2000;
/** Copies of a stream that NATS allows at the most. */
const REPLICAS_MAX = 5;

/** One that does not try anything again by itself, and stays with its node. */
async function connected({ host }: ServerNode): Promise<NatsConnection> {
  const { connect } = await import('nats');
  const servers = `${host}:${CLIENT_PORT}`;
  return connect({ servers, reconnect: false, timeout: CONNECT_MS_MAX, ignoreClusterUpdates: true });
}

/** Resolves when the stream is there. */
export async function makeStream(nodes: readonly ServerNode[]): Promise<void> {
  const connection = await connected(nodes[0]!);
  try {
    const manager = await connection.jetstreamManager();
    const replicas = Math.min(nodes.length, REPLICAS_MAX);
    await manager.streams.add({ name: STREAM, subjects: ['set.*'], num_replicas: replicas });
  } finally {
    await connection.close();
  }
}

export class SetClient implements AsyncClient {
  readonly #connection: NatsConnection;

  private constructor(connection: NatsConnection) {
    this.#connection = connection;
  }

  static async open(node: ServerNode): Promise<SetClient> {
    return new SetClient(await connected(node));
  }

  async invoke({ f, key, value }: Invocation): Promise<Completion> {
    const subject = `set.${key}`;
    if (f === 'read') return { type: 'ok', value: [...new Set(await this.#messages(subject))] };
    await this.#connection.jetstream().publish(subject, String(value));
    return { type: 'ok' };
  }

  async close(): Promise<void> {
    await this.#connection.close();
  }

  /** All messages of the subject that the stream has now. One that is not there any more has none. */
  async #messages(subject: string): Promise<number[]> {
    const { consumerOpts } = await import('nats');
    const manager = await this.#connection.jetstreamManager({ checkAPI: false });
    const count = await manager.streams
      .info(STREAM, { subjects_filter: subject })
      .then(({ state }) => state.subjects?.[subject] ?? 0, noneWhereGone);
    if (count === 0) return [];
    const options = consumerOpts().orderedConsumer().deliverAll();
    const subscription = await this.#connection.jetstream().subscribe(subject, options);
    const found: number[] = [];
    for await (const message of subscription) {
      found.push(Number(message.string()));
      // The consumer may live on a follower, which has nothing pending of what it has not applied yet.
      if (message.info.pending === 0 && found.length >= count) break;
    }
    return found;
  }
}

function noneWhereGone(error: unknown): number {
  if (error instanceof Error && error.message === 'stream not found') return 0;
  throw error;
}
