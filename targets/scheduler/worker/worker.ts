/**
 * Runs jobs under a lease. Each heartbeat reply renews the lease, timed from when the heartbeat was sent. On
 * expiry the worker stops all jobs and re-registers; the coordinator reassigns them only later. This relies
 * on monotonic clocks alone. After a pause, a worker checks its lease before doing anything else.
 */
import { assert, type Env, type NodeId, type Timer } from '../../../src/index.ts';
import { type Assignment, type Instructions, type Message, UNSOLICITED } from '../messages.ts';
import type { Report } from '../rules/commands.ts';
import { TASKS, type TaskEnv, type Tasks } from './tasks.ts';

const NONCES = 0x1_0000_0000_0000;
const HEARTBEATS_PER_LEASE = 5;
const LEASE_CHECK_MS_MIN = 1;

interface Run {
  readonly startedMs: number;
  stop(): void;
}

export interface WorkerOptions {
  readonly leaseMs: number;
  readonly tasks?: Tasks;
  /** The current leader, or an empty string if unknown. */
  leader(): NodeId;
}

export class Worker {
  readonly #env: Env<Message>;
  readonly #options: WorkerOptions;
  readonly #tasks: Tasks;
  readonly #runs = new Map<number, Run>();
  /** Unacknowledged reports, by token. */
  readonly #reports = new Map<number, Report>();
  #fresh: Report[] = [];
  #nonce = 0;
  #registration = 0;
  /** Log index of the latest instructions. */
  #index = 0;
  #leaseUntilMs = Number.NEGATIVE_INFINITY;
  #timer: Timer | null = null;

  constructor(env: Env<Message>, options: WorkerOptions) {
    this.#env = env;
    this.#options = options;
    this.#tasks = options.tasks ?? TASKS;
  }

  start(): void {
    this.#reincarnate();
    this.#heartbeat();
  }

  get running(): number {
    return this.#runs.size;
  }

  /** For invariants: the leases whose jobs it runs, or whose end it has yet to hear confirmed. */
  get tokens(): readonly number[] {
    return [...this.#runs.keys(), ...this.#reports.keys()];
  }

  /** The registration under which this worker may run jobs now, if any. */
  get leasedRegistration(): number | null {
    return this.#registration !== 0 && this.clockMs() < this.#leaseUntilMs ? this.#registration : null;
  }

  /** Starts a new incarnation, discarding all running jobs and unacknowledged reports. */
  #reincarnate(): void {
    for (const run of this.#runs.values()) run.stop();
    this.#runs.clear();
    this.#reports.clear();
    this.#fresh = [];
    this.#nonce = 1 + this.#env.random.int(NONCES);
    this.#registration = 0;
  }

  /** Whether the lease is still valid. Starts a new incarnation if it has expired. */
  protected holdsLease(): boolean {
    if (this.#registration === 0) return false;
    if (this.clockMs() < this.#leaseUntilMs) return true;
    this.#env.log({ name: 'lease-over', running: this.#runs.size });
    this.#reincarnate();
    return false;
  }

  /** The clock that times the lease. */
  protected clockMs(): number {
    return this.#env.monotonic();
  }

  readonly #heartbeat = (): void => {
    this.#env.after(this.#options.leaseMs / HEARTBEATS_PER_LEASE, this.#heartbeat);
    this.holdsLease();
    this.#send({
      kind: 'heartbeat',
      nonce: this.#nonce,
      registration: this.#registration,
      sentMs: this.clockMs(),
      nowMs: this.#env.now(),
      running: [...this.#runs.keys()],
      reports: [...this.#reports.values()],
    });
  };

  #send(message: Message): void {
    const leader = this.#options.leader();
    if (leader !== '') this.#env.send(leader, message);
  }

  // ---- instructions-----------------------------------------------------------------------------

  onInstructions(instructions: Instructions): void {
    if (instructions.nonce !== this.#nonce || instructions.index < this.#index) return;
    this.#index = instructions.index;
    // An unregistered worker has no lease to lose yet.
    if (this.#registration !== 0 && !this.holdsLease()) return;
    if (instructions.heartbeatMs !== UNSOLICITED) this.#extend(instructions);
    // Even the first lease may have expired on arrival, if the reply was delayed by a pause.
    if (!this.holdsLease()) return;
    for (const token of instructions.gone) this.#forget(token);
    for (const token of instructions.stop) this.#stop(token);
    for (const each of instructions.start) this.#run(each);
  }

  #extend({ registration, heartbeatMs }: Instructions): void {
    this.#registration = registration;
    this.#leaseUntilMs = Math.max(this.#leaseUntilMs, heartbeatMs + this.#options.leaseMs);
    if (this.#timer === null) this.#scheduleLeaseCheck();
  }

  #scheduleLeaseCheck(): void {
    const leftMs = this.#leaseUntilMs - this.clockMs();
    this.#timer = this.#env.after(Math.max(LEASE_CHECK_MS_MIN, leftMs), this.#onLeaseTimer);
  }

  readonly #onLeaseTimer = (): void => {
    this.#timer = null;
    if (this.holdsLease()) this.#scheduleLeaseCheck();
  };

  #run(job: Assignment): void {
    const { token } = job;
    if (this.#runs.has(token) || this.#reports.has(token)) return;
    const run: Run = { startedMs: this.#env.monotonic(), stop: () => {} };
    this.#runs.set(token, run);
    const task = this.#tasks[job.task];
    const ended = (isDone: boolean) => this.#report(token, isDone ? 'done' : 'failed');
    if (task === undefined) ended(false);
    else run.stop = task(this.#envOf(token, run), job, ended);
  }

  /** Guards a task's timers, so that it acts only while this worker holds the job. */
  #envOf(token: number, run: Run): TaskEnv {
    const env = this.#env;
    const act = (fn: () => void) => {
      if (this.holdsLease() && this.#runs.get(token) === run) fn();
    };
    return { after: (ms, fn) => env.after(ms, () => act(fn)), log: (event) => env.log(event) };
  }

  #stop(token: number): void {
    this.#runs.get(token)?.stop();
    if (!this.#reports.has(token)) this.#report(token, 'stopped');
  }

  #forget(token: number): void {
    this.#runs.get(token)?.stop();
    this.#runs.delete(token);
    this.#reports.delete(token);
  }

  #report(token: number, ending: Report['ending']): void {
    assert(!this.#reports.has(token), 'an attempt ends once');
    const startedMs = this.#runs.get(token)?.startedMs ?? this.#env.monotonic();
    this.#runs.delete(token);
    const report = { token, ending, ranMs: Math.round(this.#env.monotonic() - startedMs) };
    this.#reports.set(token, report);
    this.#fresh.push(report);
  }

  /** Reports the jobs that finished in this turn without waiting for the next heartbeat. */
  endTurn(): void {
    if (this.#fresh.length === 0) return;
    this.#send({ kind: 'reports', reports: this.#fresh });
    this.#fresh = [];
  }
}
