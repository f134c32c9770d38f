/**
 * A background client that writes bursts of records to the scratch topic, with every kind of producer, and
 * reads them back. The workloads send one small record at a time, always with `acks: all`. It asserts
 * that it reads each durable record at its offset, and no aborted one.
 */
import { assert, type ClientFactory, type Env, type NodeId } from '../../../src/index.ts';
import { Timers } from '../../shared/timers.ts';
import { BrokerClient, type NewTopic } from '../client/broker-client.ts';
import { Consumer, type Polled } from '../client/consumer.ts';
import { Producer } from '../client/producer.ts';
import type { Message } from '../messages.ts';
import { SCRATCH, topicSettings } from '../scratch-topic.ts';
import { settingsOf } from '../settings.ts';
import { jsonOf, messageOf } from './json.ts';
import { type BackgroundClient, WithBackground } from './with-background.ts';

const PAUSES_MS = [10, 10, 100, 500, 3000] as const;
const BURSTS = [1, 2, 12] as const;
const RECORD_BYTES = [0, 0, 0, 0, 200, 200, 5000] as const;
const ACKS = ['all', 'all', 'leader', 'none'] as const;
/** Starts the records of a transaction that will abort. */
const ABORTED = 'aborted ';

/** The text of acknowledged records, by offset. */
type Acknowledged = Map<number, string>;

/** If the settings ask for it, adds a scratch client to the clients of the first node. */
export function withScratch(create: ClientFactory<Message>): ClientFactory<Message> {
  return (env, node) => {
    const client = create(env, node);
    if ((settingsOf(env).scratch ?? 'none') === 'none' || node !== env.nodes[0]) return client;
    return new WithBackground(client, new ScratchClient(env, node));
  };
}

class ScratchClient implements BackgroundClient<Message> {
  readonly #link: BrokerClient;
  readonly #consumer: Consumer;
  readonly #timers: Timers;
  readonly #topics: NewTopic;
  /** The records that only retention may remove, until they are read. */
  readonly #unread: Acknowledged = new Map();
  #offset = 0;
  #sent = 0;

  constructor(env: Env<Message>, node: NodeId) {
    this.#link = new BrokerClient(env, node);
    this.#consumer = new Consumer(this.#link, { waitMs: 0, skipsScanned: true });
    this.#timers = new Timers(env);
    this.#topics = { partitions: 1, replicationFactor: settingsOf(env).replicas, cleanup: 'delete' };
  }

  start(): void {
    this.#timers.after(this.#link.env.random.pick(PAUSES_MS), () =>
      this.#link.open([SCRATCH], this.#topics, ([topic]) => this.#write(topic!.partitions[0]!.partition)),
    );
  }

  #write(partition: number): void {
    const { env } = this.#link;
    const topics = this.#topics;
    const read = (durable?: Acknowledged) => this.#read(partition, durable);
    const isSynced = topicSettings(settingsOf(env), SCRATCH).flush === 'before-ack';
    // Without syncs, a transaction whose marker is lost would stay open.
    if (!isSynced || env.random.chance(0.6)) {
      const acks = env.random.pick(ACKS);
      const producer = new Producer(this.#link, { name: '', topics, acks });
      const done = (sent: Acknowledged) => read(isSynced && acks === 'all' ? sent : undefined);
      producer.start(() => this.#sendBurst(producer, { partition, prefix: '' }, done));
      return;
    }
    const producer = new Producer(this.#link, { name: `scratch ${env.id}`, topics });
    const commits = env.random.chance(0.3);
    const end = (sent: Acknowledged) =>
      producer.end(commits, (outcome) => read(commits && outcome === 'ended' ? sent : undefined));
    producer.start(() =>
      producer.enlist([partition], (isEnlisted) =>
        isEnlisted ? this.#sendBurst(producer, { partition, prefix: commits ? '' : ABORTED }, end) : read(),
      ),
    );
  }

  #sendBurst(
    producer: Producer,
    { partition, prefix }: { readonly partition: number; readonly prefix: string },
    done: (sent: Acknowledged) => void,
  ): void {
    const { id, random } = this.#link.env;
    const texts = Array.from({ length: random.pick(BURSTS) }, () =>
      `${prefix}${id} ${this.#sent++}`.padEnd(random.pick(RECORD_BYTES)),
    );
    const sent: Acknowledged = new Map();
    let left = texts.length;
    for (const text of texts)
      producer.send(partition, messageOf(text), (offset) => {
        if (typeof offset === 'number') sent.set(offset, text);
        if (--left === 0) done(sent);
      });
  }

  #read(partition: number, durable: Acknowledged | undefined): void {
    for (const [offset, text] of durable ?? []) {
      assert(offset >= this.#offset && !this.#unread.has(offset), 'a new record has a new offset');
      this.#unread.set(offset, text);
    }
    this.#consumer.poll([{ partition, offset: this.#offset }], ([polled]) => {
      if (polled !== undefined) this.#onPolled(polled);
      this.start();
    });
  }

  #onPolled({ records, next }: Polled): void {
    const texts = new Map(records.map((record) => [record.offset, String(jsonOf(record))]));
    for (const text of texts.values()) assert(!text.startsWith(ABORTED), 'an aborted record is not read');
    for (const [offset, text] of this.#unread) {
      if (offset >= next) continue;
      this.#unread.delete(offset);
      // Retention may have dropped the records before the first.
      assert(offset < records[0]!.offset || texts.get(offset) === text, 'a record is read at its offset');
    }
    this.#offset = next;
  }

  onMessage(_from: NodeId, message: Message): void {
    this.#link.onMessage(message);
  }

  close(): void {
    this.#timers.cancelAll();
    this.#link.close();
  }
}
