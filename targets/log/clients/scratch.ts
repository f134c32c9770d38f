/**
 * A background client that writes bursts of records to the scratch topic, with every kind of producer, and
 * reads them back. The workloads send one small record at a time, always with `acks: all`.
 */
import type { ClientFactory, Env, NodeId } from '../../../src/index.ts';
import { Timers } from '../../shared/timers.ts';
import { BrokerClient, type NewTopic } from '../client/broker-client.ts';
import { Consumer } from '../client/consumer.ts';
import { Producer, type ProducerOptions } from '../client/producer.ts';
import type { Message } from '../messages.ts';
import { SCRATCH, topicSettings } from '../scratch-topic.ts';
import { settingsOf } from '../settings.ts';
import { messageOf } from './json.ts';
import { type BackgroundClient, WithBackground } from './with-background.ts';

const PAUSES_MS = [10, 10, 100, 500, 3000] as const;
const BURSTS = [1, 2, 12] as const;
const RECORD_BYTES = [0, 0, 0, 0, 200, 200, 5000] as const;
const ACKS = ['all', 'all', 'leader', 'none'] as const;

/** If the settings ask for it, adds a scratch client to the clients of the first node. */
export function withScratch(create: ClientFactory<Message>): ClientFactory<Message> {
  return (env, node) => {
    const client = create(env, node);
    if ((settingsOf(env).scratch ?? 'none') === 'none' || node !== env.nodes[0]) return client;
    return new WithBackground(client, new ScratchClient(env, node));
  };
}

export class ScratchClient implements BackgroundClient<Message> {
  readonly link: BrokerClient;
  readonly consumer: Consumer;
  isPausing = false;
  readonly #timers: Timers;
  readonly #topics: NewTopic;
  #offset = 0;
  #sent = 0;

  constructor(env: Env<Message>, node: NodeId) {
    this.link = new BrokerClient(env, node);
    this.consumer = new Consumer(this.link, { waitMs: 0, skipsScanned: true });
    this.#timers = new Timers(env);
    this.#topics = { partitions: 1, replicationFactor: settingsOf(env).replicas, cleanup: 'delete' };
  }

  start(): void {
    this.isPausing = true;
    this.#timers.after(this.link.env.random.pick(PAUSES_MS), () => {
      this.isPausing = false;
      this.link.open([SCRATCH], this.#topics, ([topic]) => this.#write(topic!.partitions[0]!.partition));
    });
  }

  newProducer(options: ProducerOptions): Producer {
    return new Producer(this.link, options);
  }

  #write(partition: number): void {
    const { env } = this.link;
    const topics = this.#topics;
    const read = () => this.#read(partition);
    // A transaction whose marker is lost would stay open.
    if (topicSettings(settingsOf(env), SCRATCH).flush === 'background' || env.random.chance(0.6)) {
      const producer = this.newProducer({ name: '', topics, acks: env.random.pick(ACKS) });
      producer.start(() => this.#sendBurst(producer, partition, read));
      return;
    }
    const producer = this.newProducer({ name: `scratch ${env.id}`, topics });
    const end = () => producer.end(env.random.chance(0.3), read);
    producer.start(() =>
      producer.enlist([partition], (isEnlisted) =>
        isEnlisted ? this.#sendBurst(producer, partition, end) : read(),
      ),
    );
  }

  #sendBurst(producer: Producer, partition: number, done: () => void): void {
    const { id, random } = this.link.env;
    const records = Array.from({ length: random.pick(BURSTS) }, () =>
      messageOf(`${id} ${this.#sent++}`.padEnd(random.pick(RECORD_BYTES))),
    );
    let left = records.length;
    for (const record of records)
      producer.send(partition, record, () => {
        if (--left === 0) done();
      });
  }

  #read(partition: number): void {
    this.consumer.poll([{ partition, offset: this.#offset }], ([polled]) => {
      this.#offset = polled?.next ?? this.#offset;
      this.start();
    });
  }

  onMessage(_from: NodeId, message: Message): void {
    this.link.onMessage(message);
  }

  close(): void {
    this.#timers.cancelAll();
    this.link.close();
  }
}
