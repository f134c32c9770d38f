/**
 * A long poll for a job returns as soon as the job has finished on that node, and otherwise on its timeout.
 */
import { type ObservedCluster, Reader } from '../../../src/index.ts';
import type { RaftMessage } from '../../raft/system.ts';
import { WAIT_MS } from '../coordinator/waiters.ts';
import type { SchedulerNode } from '../node.ts';
import { queryCodec } from '../rules/queries.ts';

interface Poll {
  readonly session: string;
  readonly sequence: number;
  /** Null for any other query, which does not wait. */
  readonly job: string | null;
  readonly dueMs: number;
  /** A snapshot finishes jobs without notice, so a poll from before one may wait for its timeout. */
  mayMissEnd?: true;
}

export class LongPolls {
  readonly #cluster: ObservedCluster<unknown>;
  readonly #node: SchedulerNode;
  #polls: Poll[] = [];
  readonly #sessions = new Map<string, number>();
  /** The polled jobs that were finished after a command of this turn. */
  readonly #finished = new Set<string>();

  constructor(cluster: ObservedCluster<unknown>, node: SchedulerNode) {
    this.#cluster = cluster;
    this.#node = node;
  }

  #fail(message: string): void {
    this.#cluster.fail({ invariant: 'long-polls', message });
  }

  #isFinished(job: string): boolean {
    const { jobs, ended } = this.#node.server.tables;
    return ended.has(job) && !jobs.has(job);
  }

  onRequest({ f, session, sequence, body }: Extract<RaftMessage, { kind: 'request' }>): void {
    if (f !== 'watch' || !this.#node.server.group.isRunning) return;
    const query = queryCodec.decode(new Reader(body));
    const job = query.kind === 'job' && !this.#isFinished(query.job) ? query.job : null;
    if (job === null) this.#finished.add('');
    this.#sessions.set(session, sequence);
    this.#polls.push({ session, sequence, job, dueMs: this.#node.clock.monotonic() + WAIT_MS });
  }

  onRestored(): void {
    for (const poll of this.#polls) poll.mayMissEnd = true;
  }

  onApplied(): void {
    for (const { job } of this.#polls) if (job !== null && this.#isFinished(job)) this.#finished.add(job);
  }

  onReply({ session, sequence, status }: Extract<RaftMessage, { kind: 'reply' }>): void {
    if (this.#sessions.get(session) !== sequence && this.#polls.length === 0) return;
    const polls = this.#polls.filter((each) => each.session === session && each.sequence === sequence);
    const poll = status === 'ok' ? (polls.find(({ job }) => job === null) ?? polls[0]) : polls.at(-1);
    if (poll === undefined) {
      if (this.#sessions.get(session) === sequence) this.#fail(`a long poll of ${session} gets two replies`);
      return;
    }
    this.#polls = this.#polls.filter((each) => each !== poll);
    const { job, dueMs } = poll;
    if (status !== 'ok') {
      if (this.#node.server.group.leaderId !== '') this.#fail('a node that has a leader rejects a long poll');
    } else if (
      job !== null &&
      this.#node.clock.monotonic() < dueMs - 1 &&
      this.#node.server.tables.jobs.has(job)
    )
      if (!this.#finished.has(job)) this.#fail(`a long poll for the unfinished job ${job} returns early`);
  }

  afterTurn(): void {
    if (this.#finished.size === 0) return;
    for (const { job, session, mayMissEnd } of this.#polls)
      if (job === null) this.#fail(`a long poll of ${session} waits, although it has its result`);
      else if (this.#finished.has(job) && !mayMissEnd)
        this.#fail(`a long poll still waits for the finished job ${job}`);
    this.#finished.clear();
  }

  outstanding(): string[] {
    const nowMs = this.#node.clock.monotonic();
    return this.#polls
      .filter(({ dueMs }) => dueMs < nowMs)
      .map(({ session, dueMs }) => `end the long poll of ${session}, due at ${dueMs} ms`);
  }
}
