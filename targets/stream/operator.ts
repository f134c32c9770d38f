/**
 * The client behind the command `savepoint JOB NAME`, which requests a savepoint and returns once it
 * exists.
 */
import {
  BadInputError,
  type ClientProgram,
  type Env,
  type Invocation,
  type NodeId,
  scopedEnv,
} from '../../src/index.ts';
import { BrokerClient, type LogMessage } from '../log/system.ts';
import { Timers } from '../shared/timers.ts';
import type { Job } from './api/job.ts';
import type { Done } from './clients/job-client.ts';
import { JOBS } from './jobs/jobs.ts';
import { findSavepoint } from './manager/savepoints.ts';
import type { Message } from './messages.ts';

const POLL_MS = 100;

/** Not an error, because a caller that has lost the response repeats the command. */
const NAME_IN_USE = { warning: 'nothing was saved: this is the earlier savepoint of that name' } as const;

export class Operator implements ClientProgram<Message> {
  readonly #env: Env<Message>;
  readonly #link: BrokerClient;
  readonly #timers: Timers;
  readonly #jobs: readonly Job[];

  constructor(env: Env<Message>, node: NodeId, jobs: readonly Job[] = JOBS) {
    this.#env = env;
    this.#jobs = jobs;
    this.#timers = new Timers(env);
    const wrap = (message: LogMessage): Message => ({ kind: 'log', message });
    this.#link = new BrokerClient(scopedEnv(env, { files: '', wrap }), node);
  }

  onMessage(_from: NodeId, message: Message): void {
    if (message.kind === 'log') this.#link.onMessage(message.message);
  }

  close(): void {
    this.#timers.cancelAll();
    this.#link.close();
  }

  invoke({ f, value }: Invocation, done: Done): void {
    if (f !== 'savepoint')
      throw new BadInputError(
        'bad-argument',
        `unknown operation "${f}": stream supports "savepoint JOB NAME"`,
      );
    const [job, name] = value as readonly unknown[];
    const names = this.#jobs.map((each) => each.name);
    if (typeof job !== 'string' || !names.includes(job))
      throw new BadInputError('bad-argument', `unknown job "${job}"; the jobs are ${names.join(', ')}`);
    if (name === undefined || name === '')
      throw new BadInputError('bad-argument', 'a savepoint needs a name: "savepoint JOB NAME"');
    this.#await(job, String(name), NAME_IN_USE, done);
  }

  #await(job: string, name: string, remark: Partial<typeof NAME_IN_USE>, done: Done): void {
    const topics = {
      partitions: 1,
      replicationFactor: Number(this.#env.settings.replicas),
      cleanup: 'compact',
    } as const;
    findSavepoint({ link: this.#link, topics }, { job, name }, (found) => {
      if (found !== null) {
        done({ type: 'ok', value: { ...found, ...remark } });
        return;
      }
      for (const node of this.#env.nodes) this.#env.send(node, { kind: 'savepoint', job, name });
      this.#timers.after(POLL_MS, () => this.#await(job, name, {}, done));
    });
  }
}
