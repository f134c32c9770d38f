/** The client for the `bank` workload. It reads the balances of the `bank` job as of one checkpoint. */
import { assert, type Env, type Invocation, type NodeId } from '../../../src/index.ts';
import { bank, INITIAL_BALANCE, type Transfer } from '../jobs/bank.ts';
import type { Message } from '../messages.ts';
import type { OutputEvent } from '../runtime/topics.ts';
import { type Done, JobClient } from './job-client.ts';

const ACCOUNTS = 8;

export class BankClient extends JobClient {
  readonly #balances = Array.from({ length: ACCOUNTS }, () => INITIAL_BALANCE);
  /** Output of checkpoints that was not yet visible in all partitions. */
  #later: readonly OutputEvent[] = [];
  #transfers = 0;

  constructor(env: Env<Message>, node: NodeId) {
    super(env, node, bank);
  }

  invoke({ f, value }: Invocation, done: Done): void {
    if (f === 'transfer') this.#transfer(value as Omit<Transfer, 'id'>, done);
    else if (f === 'read') this.#catchUp(() => done({ type: 'ok', value: { ...this.#balances } }));
    else done({ type: 'fail', error: 'not-supported' });
  }

  #transfer(transfer: Omit<Transfer, 'id'>, done: Done): void {
    const id = `${this.env.id}/${++this.#transfers}`;
    this.put([{ ...transfer, id }, this.env.now()], 0, (isVisible) => {
      if (!isVisible) {
        done({ type: 'info', error: 'unknown' });
        return;
      }
      this.#catchUp((events) => {
        const decision = events.find(({ key }) => key === id);
        assert(decision !== undefined, 'a checkpoint that has consumed a transfer outputs its decision');
        done(decision.value === true ? { type: 'ok' } : { type: 'fail', error: 'precondition-failed' });
      });
    });
  }

  #catchUp(done: (events: readonly OutputEvent[]) => void): void {
    this.output((events, upTo) => {
      const all = [...this.#later, ...events];
      this.#later = all.filter(({ checkpoint }) => checkpoint > upTo);
      for (const { checkpoint, key, value } of all)
        if (checkpoint <= upTo && typeof value === 'number') this.#balances[Number(key)] = value;
      done(all);
    });
  }
}
