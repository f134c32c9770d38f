/**
 * The client for the `queue` workload: one partition, consumed by a group. A dequeue holds a `PartitionLock`,
 * so that no two clients take the same value.
 */

import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { BrokerClient, type NewTopic } from '../client/broker-client.ts';
import { Consumer } from '../client/consumer.ts';
import { PartitionLock } from '../client/partition-lock.ts';
import { Producer } from '../client/producer.ts';
import type { Message } from '../messages.ts';
import type { GroupOffset } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import { FENCED } from './aborted.ts';
import { jsonOf, messageOf } from './json.ts';
import { lockTimeoutMs } from './lock-timeout.ts';

const QUEUE = 'queue';

type Done = (completion: Completion) => void;

export class QueueClient implements ClientProgram<Message> {
  readonly #link: BrokerClient;
  readonly #topics: NewTopic;
  readonly #producer: Producer;
  readonly #consumer: Consumer;
  readonly #lock: PartitionLock;

  constructor(env: Env<Message>, node: NodeId) {
    this.#topics = { partitions: 1, replicationFactor: settingsOf(env).replicas, cleanup: 'delete' };
    this.#link = new BrokerClient(env, node);
    this.#producer = new Producer(this.#link, { name: '', topics: this.#topics });
    this.#consumer = new Consumer(this.#link, { waitMs: 0 });
    const timeoutMs = lockTimeoutMs(env);
    this.#lock = new PartitionLock(this.#link, { group: QUEUE, topics: this.#topics, timeoutMs });
  }

  onMessage(_from: NodeId, message: Message): void {
    this.#link.onMessage(message);
  }

  close(): void {
    this.#lock.close();
    this.#link.close();
  }

  invoke({ f, value }: Invocation, done: Done): void {
    this.#link.open([QUEUE], this.#topics, ([topic]) => {
      const { partition } = topic!.partitions[0]!;
      if (f === 'enqueue') this.#enqueue(partition, value, done);
      else if (f === 'dequeue') this.#lock.acquire(partition, (offset) => this.#dequeue(offset, done));
      else done({ type: 'fail', error: 'not-supported' });
    });
  }

  #enqueue(partition: number, value: unknown, done: Done): void {
    const send = () =>
      this.#producer.send(partition, messageOf(value), (outcome) =>
        done(typeof outcome === 'number' ? { type: 'ok' } : { type: 'info', error: outcome }),
      );
    if (this.#producer.hasStarted) send();
    else this.#producer.start(send);
  }

  #dequeue(at: GroupOffset | null, done: Done): void {
    if (at === null) {
      done({ type: 'fail', error: 'unavailable' });
      return;
    }
    const end = (completion: Completion) => this.#lock.release(() => done(completion));
    this.#consumer.poll([at], ([polled]) => {
      const first = polled?.records[0];
      if (first === undefined) {
        end({ type: 'fail', error: 'empty' });
        return;
      }
      this.#lock.commit({ ...at, offset: first.offset + 1 }, (outcome) => {
        if (outcome === 'committed') end({ type: 'ok', value: jsonOf(first) });
        else end(outcome === 'fenced' ? FENCED : { type: 'info', error: 'fenced' });
      });
    });
  }
}
