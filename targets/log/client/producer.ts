/**
 * An idempotent producer: a record is appended once, however often it is retried. Records sent while batches
 * are in flight are batched together. With a transactional id (`name`), it supports transactions and fences
 * the id's previous producer.
 */
import { encodeBatch, type LogRecord, NO_PRODUCER, type Producer as ProducerId } from '../batch.ts';
import { TRANSACTIONS } from '../coordinators/coordinator.ts';
import type { Acks, GroupOffset, Reply, Request } from '../requests.ts';
import type { BrokerClient, Destination, NewTopic } from './broker-client.ts';

const IN_FLIGHT_MAX = 5;
const BATCH_RECORDS = 10_000;

/** Receives the record's offset (-1 with `acks: none`), or the reason for the failure. */
export type Sent = (outcome: number | 'refused' | 'unknown') => void;

interface Message extends LogRecord {
  readonly done: Sent;
}

interface PartitionQueue {
  readonly partition: number;
  waiting: Message[];
  /** The numbers of the batches in flight, in order, and that of the next one. */
  readonly inFlight: Set<number>;
  nextBatch: number;
  sequence: number;
}

export interface ProducerOptions {
  /** The transactional id; empty for a non-transactional producer. */
  readonly name: string;
  readonly topics: NewTopic;
  /** `none` sends once, without acknowledgement. It cannot be used with transactions. */
  readonly acks?: Acks;
}

export class Producer {
  readonly #link: BrokerClient;
  readonly #options: ProducerOptions;
  #id: ProducerId = NO_PRODUCER;
  readonly #queues = new Map<number, PartitionQueue>();
  /** The partitions in the current transaction. */
  readonly #enlisted = new Set<number>();
  #coordinator: Destination = () => 0;

  constructor(link: BrokerClient, options: ProducerOptions) {
    this.#link = link;
    this.#options = options;
  }

  /** Call first. Obtains a producer id, and fences any earlier producer with the same name. */
  start(done: () => void): void {
    const { name, topics } = this.#options;
    this.#resetEpochState();
    const { env } = this.#link;
    const claim = (destination: Destination) =>
      this.#link.request(destination, { kind: 'claim', name }, (reply) => {
        if (reply.kind === 'producer') this.#id = reply.producer;
        done();
      });
    if (name === '') {
      claim(() => 1 + env.random.int(env.nodes.length));
      return;
    }
    this.#link.open([TRANSACTIONS], { ...topics, cleanup: 'compact' }, () => {
      this.#coordinator = this.#link.leaderOf(this.#link.partitionOf(TRANSACTIONS, name));
      claim(this.#coordinator);
    });
  }

  /** The current producer id and epoch. Each transaction has its own epoch. */
  get identity(): ProducerId {
    return this.#id;
  }

  /** Discards the state of the previous epoch. */
  #resetEpochState(): void {
    this.#enlisted.clear();
    this.#queues.clear();
  }

  get hasStarted(): boolean {
    return this.#id !== NO_PRODUCER;
  }

  /** Appends a record to the partition, after all records sent before it. */
  send(partition: number, record: LogRecord, done: Sent): void {
    const queue = this.#queueOf(partition);
    queue.waiting.push({ key: record.key, value: record.value, done });
    this.#pump(queue);
  }

  #queueOf(partition: number): PartitionQueue {
    const known = this.#queues.get(partition);
    if (known !== undefined) return known;
    const queue: PartitionQueue = { partition, waiting: [], inFlight: new Set(), nextBatch: 0, sequence: 0 };
    this.#queues.set(partition, queue);
    return queue;
  }

  #pump(queue: PartitionQueue): void {
    // A broker recognizes retries of its latest batches only, so the oldest in flight limits the window.
    const [oldest = queue.nextBatch] = queue.inFlight;
    if (queue.waiting.length === 0 || queue.nextBatch - oldest >= IN_FLIGHT_MAX) return;
    const messages = queue.waiting.slice(0, BATCH_RECORDS);
    queue.waiting = queue.waiting.slice(messages.length);
    const { acks = 'all', name } = this.#options;
    if (acks === 'none') {
      this.#sendWithoutAck(queue.partition, messages);
      return;
    }
    const origin = {
      kind: name === '' ? 'data' : 'transactional',
      producer: this.#id,
      sequence: queue.sequence,
      timeMs: this.#link.env.now(),
    } as const;
    queue.sequence += messages.length;
    const number = queue.nextBatch++;
    queue.inFlight.add(number);
    const batch = encodeBatch(origin, messages);
    const { partition } = queue;
    this.#sendBatch(
      { kind: 'produce', partition, acks, batch },
      () => Math.min(...queue.inFlight) < number,
      (reply) => {
        queue.inFlight.delete(number);
        for (const [i, { done }] of messages.entries()) {
          done(reply.kind === 'produced' ? reply.offset + i : 'refused');
        }
        this.#pump(queue);
      },
    );
  }

  /** Sends without sequence numbers, so a lost batch leaves no gap. */
  #sendWithoutAck(partition: number, messages: readonly Message[]): void {
    const { env } = this.#link;
    const batch = encodeBatch(
      { kind: 'data', producer: NO_PRODUCER, sequence: 0, timeMs: env.now() },
      messages,
    );
    this.#link.sendOnce(this.#link.leaderOf(partition), { kind: 'produce', partition, acks: 'none', batch });
    for (const { done } of messages) done(-1);
  }

  /** A batch that overtakes its predecessor is rejected as out of order, and is resent. */
  #sendBatch(
    request: Extract<Request, { kind: 'produce' }>,
    hasPredecessor: () => boolean,
    done: (reply: Reply) => void,
  ): void {
    const isEarly = hasPredecessor();
    this.#link.request(this.#link.leaderOf(request.partition), request, (reply) => {
      if (reply.kind === 'refused' && reply.why === 'out-of-order' && isEarly)
        this.#sendBatch(request, hasPredecessor, done);
      else done(reply);
    });
  }

  // ---- transactions -----------------------------------------------------------------------------

  /**
   * Adds partitions to the transaction, before the first send to them. False if the transaction has ended.
   */
  enlist(partitions: readonly number[], done: (isEnlisted: boolean) => void): void {
    const { name } = this.#options;
    if (partitions.every((partition) => this.#enlisted.has(partition))) {
      done(true);
      return;
    }
    this.#link.request(
      this.#coordinator,
      { kind: 'enlist', name, producer: this.#id, partitions },
      (reply) => {
        if (reply.kind === 'done') for (const partition of partitions) this.#enlisted.add(partition);
        done(reply.kind === 'done');
      },
    );
  }

  /** Commits a group's offsets as part of the transaction. */
  commitOffsets(
    { group, member, offsets, destination }: OffsetsOf,
    done: (isWritten: boolean) => void,
  ): void {
    const request = { kind: 'commit', group, member, offsets, producer: this.#id } as const;
    this.#link.request(destination, request, (reply) => done(reply.kind === 'done'));
  }

  /** Aborts any open transaction, so that consumers need not wait for its timeout. */
  close(): void {
    const { name } = this.#options;
    if (this.#enlisted.size > 0)
      this.#link.sendOnce(this.#coordinator, { kind: 'end', name, producer: this.#id, commits: false });
  }

  /**
   * `ended`: committed or aborted as requested. `refused`: aborted. `unknown`: fenced, with an unknown
   * outcome.
   */
  end(commits: boolean, done: (outcome: 'ended' | 'refused' | 'unknown') => void): void {
    const { name } = this.#options;
    this.#link.request(
      this.#coordinator,
      { kind: 'end', name, producer: this.#id, commits },
      (reply, isCertain) => {
        this.#resetEpochState();
        if (reply.kind === 'producer') this.#id = reply.producer;
        else this.#id = NO_PRODUCER;
        if (reply.kind === 'producer') done('ended');
        else done(isCertain ? 'refused' : 'unknown');
      },
    );
  }
}

export interface OffsetsOf {
  readonly group: string;
  readonly member: string;
  readonly offsets: readonly GroupOffset[];
  readonly destination: Destination;
}
