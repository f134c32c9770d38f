/** Load for `log`: batches of small messages to one partition, and a consumer for them. */
import type { Env, NodeId, Settings } from '../../../src/index.ts';
import log, {
  BrokerClient,
  Consumer,
  encodeBatch,
  type LogMessage,
  type LogRecord,
  type NewTopic,
  type ProducerId,
} from '../../../targets/log/index.ts';
import type { Issue } from './closed-loop.ts';
import { chosen, Nodes } from './nodes.ts';

const MESSAGE: LogRecord = { key: null, value: new Uint8Array(100).fill(120) };

interface LogLoadOptions {
  readonly topic: NewTopic;
  readonly acks: 'leader' | 'all';
  readonly batch: number;
}

export class LogLoad {
  readonly #link: BrokerClient;
  readonly #options: LogLoadOptions;
  readonly #messages: readonly LogRecord[];
  #partition = 0;
  #producer: ProducerId = { id: 0, epoch: 0 };
  #sequence = 0;

  constructor(env: Env<LogMessage>, options: LogLoadOptions) {
    this.#link = new BrokerClient(env, env.nodes[0]!);
    this.#options = options;
    this.#messages = Array.from({ length: options.batch }, () => MESSAGE);
  }

  onMessage(_from: string, message: LogMessage): void {
    this.#link.onMessage(message);
  }

  /** Call first. Creates the topic and registers an idempotent producer. */
  ready(topic: string): Promise<void> {
    return new Promise((resolve) => {
      this.#link.open([topic], this.#options.topic, ([state]) => {
        this.#partition = state!.partitions[0]!.partition;
        this.#link.request(
          () => 1,
          { kind: 'claim', name: '' },
          (reply) => {
            if (reply.kind === 'producer') this.#producer = reply.producer;
            resolve();
          },
        );
      });
    });
  }

  /** One batch, encoded as a producer would. */
  readonly send: Issue = (_number, done) => {
    const { acks } = this.#options;
    const origin = {
      kind: 'data',
      producer: this.#producer,
      sequence: this.#sequence,
      timeMs: Date.now(),
    } as const;
    this.#sequence += this.#messages.length;
    const batch = encodeBatch(origin, this.#messages);
    const partition = this.#partition;
    this.#link.request(
      this.#link.leaderOf(partition),
      { kind: 'produce', partition, acks, batch },
      (reply) => {
        if (reply.kind !== 'produced') throw new Error(`the log answered ${JSON.stringify(reply)}`);
        done();
      },
    );
  };

  get leader(): NodeId {
    return this.#link.env.nodes[this.#link.leaderOf(this.#partition)() - 1]!;
  }

  /** Reads the whole partition, and returns the number of messages. */
  readAll(): Promise<number> {
    const consumer = new Consumer(this.#link, { waitMs: 0 });
    return new Promise((resolve) => {
      const next = (offset: number, count: number): void => {
        consumer.poll([{ partition: this.#partition, offset }], ([polled]) => {
          if (polled === undefined) resolve(count);
          else next(polled.next, count + polled.records.length);
        });
      };
      next(0, 0);
    });
  }
}

/** A cluster with one partition replicated on all nodes, and its producer. */
export async function oneTopic({
  count,
  batch,
  settings,
}: {
  count: number;
  batch: number;
  settings: Settings;
}) {
  const nodes = await Nodes.start({
    target: log,
    targetPath: 'dist/targets/log/index.js',
    count,
    settings: chosen(settings),
  });
  const topic = { partitions: 1, replicationFactor: count, cleanup: 'delete' } as const;
  const load = nodes.client((env) => new LogLoad(env, { topic, acks: 'all', batch }));
  await load.ready('bench');
  return { nodes, load };
}
