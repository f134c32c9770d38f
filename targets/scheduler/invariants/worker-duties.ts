/**
 * Follows one worker's messages, and checks that it runs what it is given, for as long as its lease lasts.
 */
import type { ObservedCluster } from '../../../src/index.ts';
import { type Assignment, type Heartbeat, type Instructions, UNSOLICITED } from '../messages.ts';
import type { SchedulerNode } from '../node.ts';
import type { Report } from '../rules/commands.ts';
import { settingsOf } from '../settings.ts';

interface Attempt {
  readonly job: Assignment;
  readonly startedMs: number;
  state: 'running' | 'stopped' | 'reported';
  acts: number;
}

/** The task `witnessed` acts at its start, halfway and at its end. */
const ACTS = 3;
/** Covers rounding, and the lease timer's resolution. */
const SLACK_MS = 2;

export class WorkerDuties {
  readonly #cluster: ObservedCluster<unknown>;
  readonly #node: SchedulerNode;
  readonly #leaseMs: number;
  readonly #attempts = new Map<number, Attempt>();
  /** Of the current incarnation; null until its first heartbeat. */
  #nonce: number | null = null;
  readonly #formerNonces = new Set<number>();
  #registration: number | null = null;
  #leaseUntilMs = 0;
  #index = 0;
  #isInstructed = false;
  /** The number of running jobs after the last turn that was checked. */
  #running = 0;

  constructor(cluster: ObservedCluster<unknown>, node: SchedulerNode) {
    this.#cluster = cluster;
    this.#node = node;
    this.#leaseMs = settingsOf(cluster).leaseMs;
  }

  #fail(message: string): void {
    this.#cluster.fail({ invariant: 'worker-obedience', message });
  }

  /** Ends the incarnation if its lease has expired, and returns the time. */
  #advance(): number {
    const nowMs = this.#node.clock.monotonic();
    if (this.#registration !== null && nowMs >= this.#leaseUntilMs) {
      this.#formerNonces.add(this.#nonce!);
      this.#nonce = null;
      this.#registration = null;
      this.#attempts.clear();
    }
    return nowMs;
  }

  onInstructions({ nonce, index, registration, heartbeatMs, start, stop, gone }: Instructions): void {
    const nowMs = this.#advance();
    this.#isInstructed = true;
    if (nonce !== this.#nonce || index < this.#index) return;
    this.#index = index;
    if (heartbeatMs !== UNSOLICITED) {
      this.#registration = registration;
      this.#leaseUntilMs = Math.max(this.#leaseUntilMs, heartbeatMs + this.#leaseMs);
      this.#advance();
    }
    if (this.#registration === null) return;
    const attempts = this.#attempts;
    for (const token of gone) attempts.delete(token);
    for (const token of stop) {
      const job = { token, job: '', task: '', input: '', failures: 0 };
      if (!attempts.has(token)) attempts.set(token, { job, startedMs: nowMs, state: 'running', acts: 0 });
      if (attempts.get(token)!.state === 'running') attempts.get(token)!.state = 'stopped';
    }
    for (const job of start)
      if (!attempts.has(job.token))
        attempts.set(job.token, { job, startedMs: nowMs, state: 'running', acts: 0 });
  }

  onAct(token: number): void {
    this.#advance();
    const attempt = this.#attempts.get(token);
    if (attempt?.state === 'running') attempt.acts++;
    else this.#fail(`the worker acts on lease ${token}, which it must not run`);
  }

  onHeartbeat({ nonce, registration, running, reports }: Heartbeat): void {
    this.#advance();
    if (this.#formerNonces.has(nonce) || nonce !== (this.#nonce ?? nonce))
      this.#fail('the nonce of a worker must change exactly when its lease expires');
    this.#nonce = nonce;
    if (registration !== (this.#registration ?? 0))
      this.#fail(`the worker claims the registration ${registration}, but has ${this.#registration}`);
    this.#compare([...running, ...reports.map(({ token }) => token)]);
  }

  onReports(reports: readonly Report[]): void {
    const nowMs = this.#advance();
    if (reports.length === 0) this.#fail('the worker sends an empty list of reports');
    for (const report of reports) {
      const attempt = this.#attempts.get(report.token);
      const why = attempt === undefined ? 'it has no such lease' : objectionTo(report, attempt, nowMs);
      if (why) this.#fail(`the worker reports ${JSON.stringify(report)}, but ${why}`);
      if (attempt !== undefined) attempt.state = 'reported';
    }
  }

  afterTurn(): void {
    const { server, worker } = this.#node;
    if (!this.#isInstructed && worker.running === this.#running) return;
    this.#running = worker.running;
    this.#advance();
    if (this.#isInstructed && this.#registration !== null) this.#compare(worker.tokens);
    this.#isInstructed = false;
    if (worker.leasedRegistration !== this.#registration)
      this.#fail(`the worker holds the registration ${worker.leasedRegistration}, not ${this.#registration}`);
    if (this.#registration === null) return;
    const running = worker.tokens.slice(0, worker.running);
    for (const [token, attempt] of this.#attempts) {
      if (attempt.state === 'reported' || (attempt.state === 'running' && running.includes(token))) continue;
      if (server.group.leaderId !== '') this.#fail(`the worker does not report the end of lease ${token}`);
      attempt.state = 'reported';
    }
  }

  #compare(held: readonly number[]): void {
    if (held.length !== this.#attempts.size || !held.every((token) => this.#attempts.has(token)))
      this.#fail(`the worker holds the leases [${held}], but was given [${[...this.#attempts.keys()]}]`);
  }

  /** What the worker's timers should have done by now. */
  outstanding(): string[] {
    const nowMs = this.#advance();
    return [...this.#attempts.values()]
      .filter(({ job, startedMs, state }) => state === 'running' && nowMs - startedMs > outcomeOf(job).ms)
      .map(({ job }) => `finish job ${job.job} with lease ${job.token}`);
  }
}

/** What the tasks in `worker/tasks.ts` promise. An unknown task or a malformed input fails at once. */
function outcomeOf({ task, input, failures }: Assignment): { ms: number; ending: Report['ending'] } {
  const [, ms, failing = 0] = /^(\d+)(?: (\d+))?$/.exec(input) ?? [];
  if (ms === undefined || (task !== 'work' && task !== 'witnessed')) return { ms: 0, ending: 'failed' };
  return { ms: Number(ms), ending: failures < Number(failing) ? 'failed' : 'done' };
}

function objectionTo({ ending, ranMs }: Report, { job, startedMs, state, acts }: Attempt, nowMs: number) {
  if (state === 'reported') return 'it has reported this lease before';
  if (Math.abs(nowMs - startedMs - ranMs) > SLACK_MS) return `the job ran for ${nowMs - startedMs} ms`;
  if (state === 'stopped') return ending !== 'stopped' && 'it was told to stop the job';
  const expected = outcomeOf(job);
  if (ending !== expected.ending || ranMs + SLACK_MS < expected.ms)
    return `the job "${job.task} ${job.input}" is ${expected.ending} after ${expected.ms} ms`;
  return job.task === 'witnessed' && expected.ms > 1 && acts !== ACTS && `the job has acted ${acts} times`;
}
