/**
 * The client for the `log` workload. Each key is a partition, and each topic has two. With `assign`, the
 * client tracks its own positions. With `subscribe`, it joins the consumer group and commits offsets with
 * each poll, or within the transaction that polls.
 */

import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { BrokerClient, type NewTopic } from '../client/broker-client.ts';
import { Consumer, type Polled } from '../client/consumer.ts';
import { GroupMember } from '../client/group-member.ts';
import { Producer } from '../client/producer.ts';
import type { Message } from '../messages.ts';
import type { GroupOffset, Position } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import { ABORTED, FENCED } from './aborted.ts';
import { jsonOf, messageOf } from './json.ts';

const KEYS_PER_TOPIC = 2;
const GROUP = 'consumers';
const WAIT_MS = 20;

type Done = (completion: Completion) => void;

export class LogClient implements ClientProgram<Message> {
  readonly #link: BrokerClient;
  readonly #topics: NewTopic;
  readonly #single: Producer;
  readonly #transactional: Producer;
  readonly #consumer: Consumer;
  readonly #member: GroupMember;
  /** The partition of each known key. */
  readonly #partitions = new Map<number, number>();
  /** This process's position in each manually assigned partition. */
  #assigned = new Map<number, number>();
  #isSubscribed = false;

  constructor(env: Env<Message>, node: NodeId) {
    this.#topics = {
      partitions: KEYS_PER_TOPIC,
      replicationFactor: settingsOf(env).replicas,
      cleanup: 'delete',
    };
    this.#link = new BrokerClient(env, node);
    this.#single = new Producer(this.#link, { name: '', topics: this.#topics });
    this.#transactional = new Producer(this.#link, { name: env.id, topics: this.#topics });
    this.#consumer = new Consumer(this.#link, { waitMs: WAIT_MS, bytesMax: Number(env.settings.pollBytes) });
    this.#member = new GroupMember(this.#link, { group: GROUP, topics: this.#topics });
  }

  onMessage(_from: NodeId, message: Message): void {
    this.#link.onMessage(message);
  }

  close(): void {
    this.#member.leave();
    this.#transactional.close();
    this.#link.close();
  }

  invoke({ f, value }: Invocation, done: Done): void {
    switch (f) {
      case 'assign':
      case 'subscribe': {
        const { keys, seek } = Array.isArray(value) ? { keys: value, seek: '' } : (value as Assignment);
        this.#open(keys, (partitions) => {
          if (f === 'assign') this.#assign(partitions, seek === 'beginning', done);
          else this.#subscribe(partitions, done);
        });
        return;
      }
      case 'send':
      case 'poll':
      case 'txn': {
        const micros = value as readonly Micro[];
        const keys = micros.flatMap(([g, key]) => (g === 'send' ? [key as number] : []));
        this.#open(keys, () => {
          if (f === 'send') this.#send(micros, done);
          else if (f === 'poll') this.#poll(done);
          else this.#transact(micros, done);
        });
        return;
      }
      default:
        done({ type: 'fail', error: 'not-supported' });
    }
  }

  /** Resolves the partitions of these keys. */
  #open(keys: readonly number[], done: (partitions: readonly number[]) => void): void {
    const topics = [...new Set(keys.map((key) => Math.floor(key / KEYS_PER_TOPIC)))];
    this.#link.open(
      topics.map((topic) => `keys-${topic}`),
      this.#topics,
      (states) => {
        states.forEach(({ partitions }, i) => {
          partitions.forEach(({ partition }, j) => {
            this.#partitions.set(topics[i]! * KEYS_PER_TOPIC + j, partition);
          });
        });
        done(keys.map((key) => this.#partitions.get(key)!));
      },
    );
  }

  // ---- assignment -------------------------------------------------------------------------------

  #assign(partitions: readonly number[], isFromBeginning: boolean, done: Done): void {
    const offsetOf = (partition: number) => (isFromBeginning ? 0 : (this.#assigned.get(partition) ?? 0));
    this.#assigned = new Map(partitions.map((partition) => [partition, offsetOf(partition)]));
    this.#isSubscribed = false;
    done({ type: 'ok' });
  }

  #subscribe(partitions: readonly number[], done: Done): void {
    this.#isSubscribed = true;
    this.#member.subscribe(partitions, () => done({ type: 'ok' }));
  }

  get #positions(): readonly Position[] {
    if (this.#isSubscribed) return [...this.#member.has.values()];
    return [...this.#assigned].map(([partition, offset]) => ({ partition, offset }));
  }

  /** Starts an operation, which keeps the same assignment until it ends. */
  #begin(): readonly number[] {
    if (!this.#isSubscribed) return [];
    this.#member.isBusy = true;
    return this.#member.applyAssignment();
  }

  #end(completion: Completion, done: Done): void {
    this.#member.isBusy = false;
    done(completion);
  }

  #moveTo({ offset, partition }: Position): void {
    if (this.#isSubscribed) this.#member.moveTo(partition, offset);
    else this.#assigned.set(partition, offset);
  }

  // ---- non-transactional operations -------------------------------------------------------------

  #send(micros: readonly Micro[], done: Done): void {
    this.#ready(this.#single, () =>
      this.#sendAll(this.#single, micros, (sent) => {
        done(sent === null ? { type: 'info', error: 'refused' } : { type: 'ok', value: sent });
      }),
    );
  }

  #ready(producer: Producer, then: () => void): void {
    if (producer.hasStarted) then();
    else producer.start(then);
  }

  /** Calls back with the operations and their offsets, or with null if one was rejected. */
  #sendAll(
    producer: Producer,
    micros: readonly Micro[],
    done: (sent: readonly Micro[] | null) => void,
  ): void {
    const sent: Micro[] = [];
    let left = micros.length;
    if (left === 0) done([]);
    micros.forEach((micro, i) => {
      const [, key, value] = micro as readonly ['send', number, unknown];
      producer.send(this.#partitions.get(key)!, messageOf(value), (outcome) => {
        sent[i] = ['send', key, typeof outcome === 'number' ? [outcome, value] : value];
        if (--left > 0) return;
        done(sent.every((each) => Array.isArray(each[2])) ? sent : null);
      });
    });
  }

  #poll(done: Done): void {
    const changed = this.#begin();
    this.#consumer.poll(this.#positions, (polled) => {
      const value = [...this.#rebalance(changed), polledMicro(this.#byKey(polled))];
      const moved = this.#moved(polled);
      const finish = (failure: Completion | null) => {
        if (failure === null) for (const position of moved) this.#moveTo(position);
        this.#end(failure ?? { type: 'ok', value }, done);
      };
      if (!this.#isSubscribed || moved.length === 0) finish(null);
      else this.#commit(moved, finish);
    });
  }

  #moved(polled: readonly Polled[]): GroupOffset[] {
    return polled.map(({ next, partition }) => ({
      partition,
      offset: next,
      generation: this.#member.has.get(partition)?.generation ?? 0,
    }));
  }

  /** A rejection is definite only if no earlier attempt timed out. */
  #commit(offsets: readonly GroupOffset[], done: (failure: Completion | null) => void): void {
    const { env } = this.#link;
    const request = {
      kind: 'commit',
      group: GROUP,
      member: env.id,
      offsets,
      producer: { id: 0, epoch: 0 },
    } as const;
    this.#link.request(this.#member.coordinator, request, (reply, isCertain) => {
      if (reply.kind === 'done') done(null);
      else done(isCertain ? FENCED : { type: 'info', error: 'fenced' });
    });
  }

  #rebalance(partitions: readonly number[]): Micro[] {
    return partitions.length === 0 ? [] : [['rebalance', partitions.map((each) => this.#keyOf(each))]];
  }

  #keyOf(partition: number): number {
    for (const [key, each] of this.#partitions) if (each === partition) return key;
    return -1;
  }

  #byKey(polled: readonly Polled[]): readonly (readonly [number, Polled])[] {
    return polled.map((each) => [this.#keyOf(each.partition), each]);
  }

  // ---- transactions -----------------------------------------------------------------------------

  #transact(micros: readonly Micro[], done: Done): void {
    const changed = this.#begin();
    const producer = this.#transactional;
    const sends = micros.filter(([f]) => f === 'send');
    const finish = (completion: Completion) => this.#end(completion, done);
    this.#ready(producer, () => {
      const partitions = sends.map((micro) => this.#partitions.get(micro[1] as number)!);
      if (this.#isSubscribed) partitions.push(this.#member.coordinatorPartition);
      this.#enlist(producer, partitions, (isEnlisted) => {
        if (!isEnlisted) this.#abort(producer, finish);
        else this.#work(producer, { micros, changed }, finish);
      });
    });
  }

  #enlist(producer: Producer, partitions: readonly number[], done: (isEnlisted: boolean) => void): void {
    if (partitions.length === 0) done(true);
    else producer.enlist(partitions, done);
  }

  #abort(producer: Producer, finish: Done): void {
    producer.end(false, () => finish(ABORTED));
  }

  /** Runs the micro-operations in order. Positions advance only when the transaction commits. */
  #work(
    producer: Producer,
    { changed, micros }: { micros: readonly Micro[]; changed: readonly number[] },
    finish: Done,
  ): void {
    const value: Micro[] = [...this.#rebalance(changed)];
    const at = new Map(this.#positions.map((position) => [position.partition, position.offset]));
    const next = (i: number): void => {
      const micro = micros[i];
      if (micro === undefined) this.#finish(producer, { value, at }, finish);
      else if (micro[0] === 'send')
        this.#sendAll(producer, [micro], (sent) => {
          if (sent === null) {
            this.#abort(producer, finish);
            return;
          }
          value.push(...sent);
          next(i + 1);
        });
      else {
        const positions = [...at].map(([partition, offset]) => ({ partition, offset }));
        this.#consumer.poll(positions, (polled) => {
          for (const each of polled) at.set(each.partition, each.next);
          value.push(polledMicro(this.#byKey(polled)));
          next(i + 1);
        });
      }
    };
    next(0);
  }

  #finish(
    producer: Producer,
    { at, value }: { value: readonly Micro[]; at: ReadonlyMap<number, number> },
    finish: Done,
  ): void {
    const before = new Map(this.#positions.map((position) => [position.partition, position.offset]));
    const moved = [...at]
      .filter(([partition, offset]) => before.get(partition) !== offset)
      .map(([partition, offset]) => ({
        partition,
        offset,
        generation: this.#member.has.get(partition)?.generation ?? 0,
      }));
    const commit = () =>
      producer.end(true, (outcome) => {
        if (outcome === 'ended') for (const position of moved) this.#moveTo(position);
        if (outcome === 'ended') finish({ type: 'ok', value });
        else finish(outcome === 'refused' ? ABORTED : { type: 'info', error: 'fenced' });
      });
    if (!this.#isSubscribed || moved.length === 0) {
      commit();
      return;
    }
    const { coordinator: destination } = this.#member;
    producer.commitOffsets(
      { group: GROUP, member: this.#link.env.id, offsets: moved, destination },
      (isWritten) => {
        if (isWritten) commit();
        else this.#abort(producer, finish);
      },
    );
  }
}

interface Assignment {
  readonly keys: readonly number[];
  readonly seek: string;
}

type Micro = readonly [f: string, first?: unknown, second?: unknown];

/** A poll's result: for each key, pairs of offset and value. */
function polledMicro(polled: readonly (readonly [number, Polled])[]): Micro {
  const found = polled
    .filter(([, { records }]) => records.length > 0)
    .map(([key, { records }]) => [key, records.map((record) => [record.offset, jsonOf(record)])]);
  return ['poll', Object.fromEntries(found)];
}
