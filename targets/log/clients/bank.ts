/**
 * A bank over topics: what an account gets and gives are messages, in one partition for some of the
 * accounts and another one for the rest, and a transfer writes to both in one transaction. Whoever works
 * with the accounts holds the partition `desk` of a group, and commits its offset as a part of the
 * transaction: so the transaction of somebody who has lost the desk fails, and nobody decides by balances
 * that are old.
 */
import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { Consumer } from '../client/consumer.ts';
import { Hold } from '../client/hold.ts';
import { Link, type NewTopic } from '../client/link.ts';
import { Producer } from '../client/producer.ts';
import type { Message } from '../messages.ts';
import type { GroupOffset } from '../requests.ts';
import { settingsOf } from '../settings.ts';
import { messageOf } from './json.ts';
import { readAll } from './read-all.ts';

const ACCOUNTS = 8;
const FIRST_BALANCE = 10;
const BANK = 'bank';
const ACCOUNT_PARTITIONS = 2;
/** The last partition is the desk. */
const PARTITIONS = ACCOUNT_PARTITIONS + 1;

type Done = (completion: Completion) => void;

interface Transfer {
  readonly from: number;
  readonly to: number;
  readonly amount: number;
}

/** A transfer, and what it is decided by. */
interface Job extends Transfer {
  readonly hold: GroupOffset;
  readonly accounts: readonly number[];
  readonly balances: readonly number[];
}

/** What is known of the accounts, and of which offsets. */
interface Books {
  readonly balances: readonly number[];
  readonly ends: readonly { readonly partition: number; readonly offset: number }[];
}

export class BankClient implements ClientProgram<Message> {
  readonly #link: Link;
  readonly #topics: NewTopic;
  readonly #producer: Producer;
  readonly #consumer: Consumer;
  readonly #desk: Hold;
  #books: Books | null = null;

  constructor(env: Env<Message>, node: NodeId) {
    this.#topics = { partitions: PARTITIONS, copies: settingsOf(env).copies, cleanup: 'delete' };
    this.#link = new Link(env, node);
    this.#producer = new Producer(this.#link, { name: env.id, topics: this.#topics });
    this.#consumer = new Consumer(this.#link, { waitMs: 0 });
    this.#desk = new Hold(this.#link, { group: BANK, topics: this.#topics });
  }

  onMessage(_from: NodeId, message: Message): void {
    this.#link.onMessage(message);
  }

  close(): void {
    this.#producer.close();
    this.#desk.close();
    this.#link.close();
  }

  invoke({ f, value }: Invocation, done: Done): void {
    this.#link.open([BANK], this.#topics, ([topic]) => {
      const partitions = topic!.partitions.map(({ partition }) => partition);
      const desk = partitions[ACCOUNT_PARTITIONS]!;
      const accounts = partitions.slice(0, ACCOUNT_PARTITIONS);
      this.#books ??= {
        balances: Array.from({ length: ACCOUNTS }, () => FIRST_BALANCE),
        ends: accounts.map((partition) => ({ partition, offset: 0 })),
      };
      this.#desk.take(desk, (hold) => {
        const end = (completion: Completion) => this.#desk.release(() => done(completion));
        this.#catchUp((balances) => {
          if (f === 'read') this.#confirm(hold, { type: 'ok', value: { ...balances } }, end);
          else this.#transfer({ ...(value as Transfer), hold, accounts, balances }, end);
        });
      });
    });
  }

  /** Nobody else writes while this client has the desk, so that what it reads is all there is. */
  #catchUp(done: (balances: readonly number[]) => void): void {
    const { balances, ends } = this.#books!;
    readAll(this.#consumer, ends, (changes, next) => {
      const changed = balances.slice();
      for (const [account, amount] of changes as readonly [number, number][]) changed[account]! += amount;
      this.#books = { balances: changed, ends: next };
      done(changed);
    });
  }

  /**
   * Still at the desk: otherwise somebody may have changed one partition before it was read, and not the
   * other.
   */
  #confirm(hold: GroupOffset, completion: Completion, end: Done): void {
    this.#desk.commit(hold, (outcome) =>
      end(outcome === 'committed' ? completion : { type: 'fail', error: 'fenced' }),
    );
  }

  #transfer(job: Job, end: Done): void {
    if (job.balances[job.from]! < job.amount) {
      this.#confirm(job.hold, { type: 'fail', error: 'precondition-failed' }, end);
      return;
    }
    const write = () => {
      const partitions = [...job.accounts, this.#desk.coordinatorPartition];
      this.#producer.enlist(partitions, (isEnlisted) => {
        if (isEnlisted) this.#write(job, end);
        else this.#abort(end);
      });
    };
    if (this.#producer.hasStarted) write();
    else this.#producer.start(write);
  }

  #write(job: Job, end: Done): void {
    const { accounts, amount, from, hold, to } = job;
    const changes = [
      [from, -amount],
      [to, amount],
    ] as const;
    let left = changes.length;
    let isWhole = true;
    for (const change of changes)
      this.#producer.send(accounts[change[0] % ACCOUNT_PARTITIONS]!, messageOf(change), (outcome) => {
        isWhole &&= typeof outcome === 'number';
        if (--left > 0) return;
        if (isWhole) this.#commit(hold, end);
        else this.#abort(end);
      });
  }

  #commit(hold: GroupOffset, end: Done): void {
    const { coordinator: whom } = this.#desk;
    const of = { group: BANK, member: this.#link.env.id, offsets: [hold], whom };
    this.#producer.commitOffsets(of, (isWritten) => {
      if (!isWritten) {
        this.#abort(end);
        return;
      }
      this.#producer.end(true, (outcome) => {
        if (outcome === 'ended') end({ type: 'ok' });
        else
          end(outcome === 'refused' ? { type: 'fail', error: 'aborted' } : { type: 'info', error: 'fenced' });
      });
    });
  }

  #abort(end: Done): void {
    this.#producer.end(false, () => end({ type: 'fail', error: 'aborted' }));
  }
}
