/**
 * Batching job submitter. Jobs that arrive while requests are in flight share the next request, so a busy
 * tenant costs the cluster little more than a quiet one.
 */
import { type Env, type NodeId, Reader, scopedEnv } from '../../../src/index.ts';
import { Caller, laneOf, type RaftMessage } from '../../raft/system.ts';
import type { Message } from '../messages.ts';
import { command, rejections } from '../rules/commands.ts';
import type { JobSpec } from '../state/records.ts';
import { encoded } from './rpc-client.ts';

/** Maximum requests in flight: one can be in transit while the other is being written to disk. */
const LANES = 2;
const JOBS_MAX = 512;

interface Waiting {
  readonly job: JobSpec;
  /**
   * Receives the rejection reason, empty on success. Null means an unknown outcome; it is safe to resubmit.
   */
  readonly done: (rejection: string | null) => void;
}

export class Submitter {
  readonly #callers: readonly Caller[];
  readonly #idle: Caller[];
  #waiting: Waiting[] = [];

  constructor(env: Env<Message>, node: NodeId) {
    const wrap = (message: RaftMessage): Message => ({ kind: 'raft', message });
    const scoped = scopedEnv(env, { files: '', wrap });
    this.#callers = Array.from({ length: LANES }, (_, lane) => new Caller(scoped, node, lane));
    this.#idle = [...this.#callers];
  }

  submit(job: JobSpec, done: Waiting['done']): void {
    this.#waiting.push({ job, done });
    this.#send();
  }

  #send(): void {
    const caller = this.#idle.at(-1);
    if (caller === undefined || this.#waiting.length === 0) return;
    this.#idle.pop();
    const sent = this.#waiting.splice(0, JOBS_MAX);
    const body = encoded(command, { kind: 'submit', jobs: sent.map(({ job }) => job) });
    caller.command(body, (result) => {
      this.#idle.push(caller);
      const each = result === null ? null : rejections.decode(new Reader(result));
      sent.forEach(({ done }, i) => {
        done(each === null ? null : each[i]!);
      });
      this.#send();
    });
  }

  onMessage(from: NodeId, message: Message): void {
    if (message.kind === 'raft' && message.message.kind === 'reply')
      this.#callers[laneOf(message.message.session)]!.onReply(from, message.message);
  }

  /** Stops retrying. Jobs that were already sent may still be accepted. */
  close(): void {
    for (const caller of this.#callers) caller.cancel();
  }
}
