/**
 * Client for the `effects` workload. Each submission is a job, which takes effect asynchronously when it
 * completes.
 */

import type { ClientProgram, Completion, Env, Invocation, NodeId } from '../../../src/index.ts';
import { Timers } from '../../shared/timers.ts';
import { RpcClient } from '../client/rpc-client.ts';
import type { Message } from '../messages.ts';
import type { JobSpec } from '../state/records.ts';
import { DEFAULT_TENANT } from '../state/tables.ts';
import { completionOfValid } from './jobs.ts';
import { type Ledger, readLedger } from './ledger.ts';

const POLL_MS = 100;
/** Maximum job duration. Every `FLAKY`-th job fails its first attempt. */
const WORK_MS = 40;
const FLAKY = 7;

function jobOf(id: number): JobSpec {
  const failures = id % FLAKY === 0 ? 1 : 0;
  return {
    id: String(id),
    tenant: DEFAULT_TENANT,
    task: 'work',
    input: `${id % WORK_MS} ${failures}`,
    size: { cpu: 500, memory: 128, slots: 1 },
    priority: 0,
    after: [],
    attempts: 3,
  };
}

function effectsOf({ entries }: Ledger) {
  return entries
    .filter(({ ending }) => ending === 'done')
    .map(({ job, token }) => ({ id: Number(job), token }));
}

export class EffectsClient implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #timers: Timers;
  readonly #rpc: RpcClient;

  constructor(env: Env<Message>, node: NodeId) {
    this.#env = env;
    this.#timers = new Timers(env);
    this.#rpc = new RpcClient(env, node);
  }

  invoke({ f, value }: Invocation, done: (completion: Completion) => void): void {
    if (f === 'submit') this.#submit(value as number, done);
    else if (f === 'effects') this.#read(done);
    else done({ type: 'fail', error: 'not-supported' });
  }

  #submit(id: number, done: (completion: Completion) => void): void {
    this.#rpc.command({ kind: 'submit', jobs: [jobOf(id)] }, (rejections) =>
      done(completionOfValid(rejections)),
    );
  }

  /** Waits for all accepted jobs to finish before reading. */
  #read(done: (completion: Completion) => void): void {
    this.#rpc.query({ kind: 'shares' }, (result) => {
      const isOver = result?.kind === 'shares' && result.open === 0;
      if (isOver) readLedger({ env: this.#env, rpc: this.#rpc }, effectsOf, done);
      else this.#timers.after(POLL_MS, () => this.#read(done));
    });
  }

  onMessage(from: NodeId, message: Message): void {
    this.#rpc.onMessage(from, message);
  }

  close(): void {
    this.#timers.cancelAll();
    this.#rpc.close();
  }
}
