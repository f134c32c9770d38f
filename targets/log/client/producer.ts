/**
 * Sends messages, each of which counts once however often it has to be sent. What comes while batches are
 * under way goes out together in the next one. With a name, a producer can also send in transactions, and
 * takes over from whoever had the name before.
 */
import { encodeBatch, type LogRecord, NOBODY, type Producer as ProducerId } from '../batch.ts';
import { TRANSACTIONS } from '../coordinators/coordinator.ts';
import type { Acks, GroupOffset, Reply, Request } from '../requests.ts';
import type { Link, NewTopic, Whom } from './link.ts';

const UNDER_WAY_MAX = 5;
const BATCH_RECORDS = 10_000;

/** The offset, -1 where nobody was asked for it (`acks: none`); or why the message was refused. */
export type Sent = (outcome: number | 'refused' | 'unknown') => void;

interface Message extends LogRecord {
  readonly done: Sent;
}

interface Lane {
  readonly partition: number;
  waiting: Message[];
  underWay: number;
  sequence: number;
}

export interface ProducerOptions {
  /** Of its transactions; empty: it has none. */
  readonly name: string;
  readonly topics: NewTopic;
  /** `none`: sent once, and whether it arrives nobody knows. Not for transactions. */
  readonly acks?: Acks;
}

export class Producer {
  readonly #link: Link;
  readonly #options: ProducerOptions;
  #id: ProducerId = NOBODY;
  readonly #lanes = new Map<number, Lane>();
  /** Partitions that take part in the transaction. */
  readonly #enlisted = new Set<number>();
  #coordinator: Whom = () => 0;

  constructor(link: Link, options: ProducerOptions) {
    this.#link = link;
    this.#options = options;
  }

  /** First of all. Whoever had the name before cannot send or commit any more. */
  start(done: () => void): void {
    const { name, topics } = this.#options;
    this.#forget();
    const { env } = this.#link;
    const claim = (whom: Whom) =>
      this.#link.ask(whom, { kind: 'claim', name }, (reply) => {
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

  /** As which it writes now; each transaction has an epoch of its own. */
  get identity(): ProducerId {
    return this.#id;
  }

  /** What belonged to an epoch that is over. */
  #forget(): void {
    this.#enlisted.clear();
    this.#lanes.clear();
  }

  get hasStarted(): boolean {
    return this.#id !== NOBODY;
  }

  /** At the end of the partition, after all that was sent before. */
  send(partition: number, record: LogRecord, done: Sent): void {
    const lane = this.#laneOf(partition);
    lane.waiting.push({ key: record.key, value: record.value, done });
    this.#pump(lane);
  }

  #laneOf(partition: number): Lane {
    const known = this.#lanes.get(partition);
    if (known !== undefined) return known;
    const lane: Lane = { partition, waiting: [], underWay: 0, sequence: 0 };
    this.#lanes.set(partition, lane);
    return lane;
  }

  #pump(lane: Lane): void {
    if (lane.waiting.length === 0 || lane.underWay >= UNDER_WAY_MAX) return;
    const messages = lane.waiting.slice(0, BATCH_RECORDS);
    lane.waiting = lane.waiting.slice(messages.length);
    const { acks = 'all', name } = this.#options;
    if (acks === 'none') {
      this.#tell(lane.partition, messages);
      return;
    }
    const origin = {
      kind: name === '' ? 'data' : 'transactional',
      producer: this.#id,
      sequence: lane.sequence,
      timeMs: this.#link.env.now(),
    } as const;
    lane.sequence += messages.length;
    lane.underWay++;
    const batch = encodeBatch(origin, messages);
    const { partition } = lane;
    this.#sendBatch({ kind: 'produce', partition, acks, batch }, (reply) => {
      lane.underWay--;
      for (const [i, { done }] of messages.entries()) {
        done(reply.kind === 'produced' ? reply.offset + i : 'refused');
      }
      this.#pump(lane);
    });
  }

  /** Without an order that could show that one is missing. */
  #tell(partition: number, messages: readonly Message[]): void {
    const { env } = this.#link;
    const batch = encodeBatch({ kind: 'data', producer: NOBODY, sequence: 0, timeMs: env.now() }, messages);
    this.#link.tell(this.#link.leaderOf(partition), { kind: 'produce', partition, acks: 'none', batch });
    for (const { done } of messages) done(-1);
  }

  /** One that comes before the one that it follows is refused, and comes again. */
  #sendBatch(request: Extract<Request, { kind: 'produce' }>, done: (reply: Reply) => void): void {
    this.#link.ask(this.#link.leaderOf(request.partition), request, (reply) => {
      const isEarly = reply.kind === 'refused' && reply.why === 'out-of-order';
      if (isEarly && this.#laneOf(request.partition).underWay > 1) this.#sendBatch(request, done);
      else done(reply);
    });
  }

  // ---- transactions -----------------------------------------------------------------------------

  /** These partitions take part: before the first message to them. False: the transaction is over. */
  enlist(partitions: readonly number[], done: (isEnlisted: boolean) => void): void {
    const { name } = this.#options;
    if (partitions.every((partition) => this.#enlisted.has(partition))) {
      done(true);
      return;
    }
    this.#link.ask(this.#coordinator, { kind: 'enlist', name, producer: this.#id, partitions }, (reply) => {
      if (reply.kind === 'done') for (const partition of partitions) this.#enlisted.add(partition);
      done(reply.kind === 'done');
    });
  }

  /** How far a group has consumed, as a part of the transaction. */
  commitOffsets({ group, member, offsets, whom }: OffsetsOf, done: (isWritten: boolean) => void): void {
    const request = { kind: 'commit', group, member, offsets, producer: this.#id } as const;
    this.#link.ask(whom, request, (reply) => done(reply.kind === 'done'));
  }

  /** Gives up a transaction that is open, so that nobody has to wait until its time is over. */
  close(): void {
    const { name } = this.#options;
    if (this.#enlisted.size > 0)
      this.#link.tell(this.#coordinator, { kind: 'end', name, producer: this.#id, commits: false });
  }

  /** `ended`: as was wanted; `refused`: it was aborted; `unknown`: another one has the name. */
  end(commits: boolean, done: (outcome: 'ended' | 'refused' | 'unknown') => void): void {
    const { name } = this.#options;
    this.#link.ask(
      this.#coordinator,
      { kind: 'end', name, producer: this.#id, commits },
      (reply, isCertain) => {
        this.#forget();
        if (reply.kind === 'producer') this.#id = reply.producer;
        else this.#id = NOBODY;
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
  readonly whom: Whom;
}
