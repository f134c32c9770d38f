/**
 * The client for the `bank` workload. Balance changes are records in two partitions, and a transfer writes to
 * both in one transaction. A client holds a `PartitionLock` while it works, and commits the lock's offset in
 * the same transaction. A client that has lost the lock is fenced, so no transfer is based on stale balances.
 */

import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { BrokerClient, type NewTopic } from '../client/broker-client.ts';
import { Consumer } from '../client/consumer.ts';
import { PartitionLock } from '../client/partition-lock.ts';
import { Producer } from '../client/producer.ts';
import type { Message } from '../messages.ts';
import type { GroupOffset } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import { ABORTED, FENCED } from './aborted.ts';
import { messageOf } from './json.ts';
import { lockTimeoutMs } from './lock-timeout.ts';
import { readAll } from './read-all.ts';

const ACCOUNTS = 8;
const INITIAL_BALANCE = 10;
const BANK = 'bank';
const ACCOUNT_PARTITIONS = 2;
/** The last partition is the lock. */
const PARTITIONS = ACCOUNT_PARTITIONS + 1;

type Done = (completion: Completion) => void;

interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** A transfer and the state that it is based on. */
interface Job extends Transfer {
  readonly lockOffset: GroupOffset;
  readonly accounts: readonly number[];
  readonly balances: readonly number[];
}

/** The balances as of these offsets. */
interface Ledger {
  readonly balances: readonly number[];
  readonly ends: readonly { readonly partition: number; readonly offset: number }[];
}

export class BankClient implements ClientProgram<Message> {
  readonly #link: BrokerClient;
  readonly #topics: NewTopic;
  readonly #producer: Producer;
  readonly #consumer: Consumer;
  readonly #lock: PartitionLock;
  #ledger: Ledger | null = null;

  constructor(env: Env<Message>, node: NodeId) {
    this.#topics = { partitions: PARTITIONS, replicationFactor: settingsOf(env).replicas, cleanup: 'delete' };
    this.#link = new BrokerClient(env, node);
    this.#producer = new Producer(this.#link, { name: env.id, topics: this.#topics });
    this.#consumer = new Consumer(this.#link, { waitMs: 0 });
    const timeoutMs = lockTimeoutMs(env);
    this.#lock = new PartitionLock(this.#link, { group: BANK, topics: this.#topics, timeoutMs });
  }

  onMessage(_from: NodeId, message: Message): void {
    this.#link.onMessage(message);
  }

  close(): void {
    this.#producer.close();
    this.#lock.close();
    this.#link.close();
  }

  invoke({ f, value }: Invocation, done: Done): void {
    this.#link.open([BANK], this.#topics, ([topic]) => {
      const partitions = topic!.partitions.map(({ partition }) => partition);
      const lockPartition = partitions[ACCOUNT_PARTITIONS]!;
      const accounts = partitions.slice(0, ACCOUNT_PARTITIONS);
      this.#ledger ??= {
        balances: Array.from({ length: ACCOUNTS }, () => INITIAL_BALANCE),
        ends: accounts.map((partition) => ({ partition, offset: 0 })),
      };
      this.#lock.acquire(lockPartition, (lockOffset) => {
        if (lockOffset === null) {
          done({ type: 'fail', error: 'unavailable' });
          return;
        }
        const end = (completion: Completion) => this.#lock.release(() => done(completion));
        this.#catchUp((balances) => {
          if (f === 'read') this.#confirm(lockOffset, { type: 'ok', value: { ...balances } }, end);
          else this.#transfer({ ...(value as Transfer), lockOffset, accounts, balances }, end);
        });
      });
    });
  }

  /** No other client can commit while this one holds the lock, so this reads the complete state. */
  #catchUp(done: (balances: readonly number[]) => void): void {
    const { balances, ends } = this.#ledger!;
    readAll(this.#consumer, ends, (changes, next) => {
      const changed = balances.slice();
      for (const [account, amount] of changes as readonly [number, number][]) changed[account]! += amount;
      this.#ledger = { balances: changed, ends: next };
      done(changed);
    });
  }

  /** Confirms that the lock was still held. Otherwise the read could have seen half of a transfer. */
  #confirm(lockOffset: GroupOffset, completion: Completion, end: Done): void {
    this.#lock.commit(lockOffset, (outcome) => end(outcome === 'committed' ? completion : FENCED));
  }

  #transfer(job: Job, end: Done): void {
    if (job.balances[job.from]! < job.amount) {
      this.#confirm(job.lockOffset, { type: 'fail', error: 'precondition-failed' }, end);
      return;
    }
    const write = () => {
      const partitions = [...job.accounts, this.#lock.coordinatorPartition];
      this.#producer.enlist(partitions, (isEnlisted) => {
        if (isEnlisted) this.#write(job, end);
        else this.#abort(end);
      });
    };
    if (this.#producer.hasStarted) write();
    else this.#producer.start(write);
  }

  #write(job: Job, end: Done): void {
    const { accounts, amount, from, lockOffset, to } = job;
    const changes = [
      [from, -amount],
      [to, amount],
    ] as const;
    let left = changes.length;
    let allWritten = true;
    for (const change of changes)
      this.#producer.send(accounts[change[0] % ACCOUNT_PARTITIONS]!, messageOf(change), (outcome) => {
        allWritten &&= typeof outcome === 'number';
        if (--left > 0) return;
        if (allWritten) this.#commit(lockOffset, end);
        else this.#abort(end);
      });
  }

  #commit(lockOffset: GroupOffset, end: Done): void {
    const { coordinator: destination } = this.#lock;
    const of = { group: BANK, member: this.#link.env.id, offsets: [lockOffset], destination };
    this.#producer.commitOffsets(of, (isWritten) => {
      if (!isWritten) {
        this.#abort(end);
        return;
      }
      this.#producer.end(true, (outcome) => {
        if (outcome === 'ended') end({ type: 'ok' });
        else end(outcome === 'refused' ? ABORTED : { type: 'info', error: 'fenced' });
      });
    });
  }

  #abort(end: Done): void {
    this.#producer.end(false, () => end(ABORTED));
  }
}
