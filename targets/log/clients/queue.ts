/**
 * A queue: one partition, which a group consumes. Whoever takes a value out holds the partition for a
 * moment, so that nobody else takes the same one.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { Consumer } from '../client/consumer.ts';
import { Hold } from '../client/hold.ts';
import { Link, type NewTopic } from '../client/link.ts';
import { Producer } from '../client/producer.ts';
import type { Message } from '../messages.ts';
import type { GroupOffset } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import { jsonOf, messageOf } from './json.ts';

const QUEUE = 'queue';

type Done = (completion: Completion) => void;

export class QueueClient implements ClientProgram<Message> {
  readonly #link: Link;
  readonly #topics: NewTopic;
  readonly #producer: Producer;
  readonly #consumer: Consumer;
  readonly #hold: Hold;

  constructor(env: Env<Message>, node: NodeId) {
    this.#topics = { partitions: 1, copies: settingsOf(env).copies, cleanup: 'delete' };
    this.#link = new Link(env, node);
    this.#producer = new Producer(this.#link, { name: '', topics: this.#topics });
    this.#consumer = new Consumer(this.#link, { waitMs: 0 });
    this.#hold = new Hold(this.#link, { group: QUEUE, topics: this.#topics });
  }

  onMessage(_from: NodeId, message: Message): void {
    this.#link.onMessage(message);
  }

  close(): void {
    this.#hold.close();
    this.#link.close();
  }

  invoke({ f, value }: Invocation, done: Done): void {
    this.#link.open([QUEUE], this.#topics, ([topic]) => {
      const { partition } = topic!.partitions[0]!;
      if (f === 'enqueue') this.#enqueue(partition, value, done);
      else if (f === 'dequeue') this.#hold.take(partition, (offset) => this.#dequeue(offset, done));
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

  #dequeue(at: GroupOffset, done: Done): void {
    const end = (completion: Completion) => this.#hold.release(() => done(completion));
    this.#consumer.poll([at], ([polled]) => {
      const first = polled?.records[0];
      if (first === undefined) {
        end({ type: 'fail', error: 'empty' });
        return;
      }
      this.#hold.commit({ ...at, offset: first.offset + 1 }, (outcome) => {
        if (outcome === 'committed') end({ type: 'ok', value: jsonOf(first) });
        else end({ type: outcome === 'fenced' ? 'fail' : 'info', error: 'fenced' });
      });
    });
  }
}
