/**
 * The coordinator on each node. All nodes replicate the scheduler state; the leader notifies workers and
 * clients and runs the lease and retry timers. Notifications can be lost, with or without a leader failure,
 * so workers keep sending heartbeats and each reply contains whatever they have missed.
 */

import { assert, type Env, type NodeId, Reader, scopedEnv, Writer } from '../../../src/index.ts';
import { type RaftMessage, RaftServer } from '../../raft/system.ts';
import type { Backlog } from '../../shared/drained.ts';
import {
  type Assignment,
  type Heartbeat,
  type Instructions,
  type Message,
  UNSOLICITED,
} from '../messages.ts';
import { type Command, command, type Report } from '../rules/commands.ts';
import type { JobEvents } from '../rules/jobs.ts';
import { Machine, type MachineObserver, type Rules } from '../rules/machine.ts';
import { queryCodec } from '../rules/queries.ts';
import { type SchedulerSettings, settingsOf } from '../settings.ts';
import type { Job, Lease, WorkerRecord } from '../state/records.ts';
import type { Tables } from '../state/tables.ts';
import { Clocks } from './clocks.ts';
import { Lessor, type LessorOptions } from './lessor.ts';
import { StarvationTimers } from './starvation-timers.ts';
import { Waiters } from './waiters.ts';

const TICK_MS = 50;
/** Caps the exponential backoff between attempts. */
const DOUBLINGS_MAX = 6;

/** The instructions for one worker in one turn. */
type PendingInstructions = { -readonly [Name in 'start' | 'stop' | 'gone']: Instructions[Name][number][] };

export class Coordinator extends RaftServer {
  readonly #env: Env<Message>;
  readonly #settings: SchedulerSettings;
  protected readonly machine: Machine;
  readonly #lessor: Lessor;
  readonly #starvation: StarvationTimers;
  readonly #clocks: Clocks;
  readonly #waiters: Waiters;
  /** Tokens whose reports are proposed but not yet applied. */
  readonly #reported = new Set<number>();
  #isLeading = false;
  /** The last known leader other than this node. */
  #predecessor = '';

  constructor(env: Env<Message>, rules?: Rules) {
    const settings = settingsOf(env);
    const machine = new Machine(settings, rules);
    const wrap = (message: RaftMessage): Message => ({ kind: 'raft', message });
    super(scopedEnv(env, { files: '', wrap }), { state: machine });
    this.#env = env;
    this.#settings = settings;
    this.machine = machine;
    const { leaseMs } = settings;
    const monotonic = () => env.monotonic();
    this.#lessor = this.newLessor({ leaseMs, monotonic });
    this.#clocks = new Clocks({ nodes: env.nodes.length, freshMs: 2 * leaseMs, monotonic });
    this.#starvation = new StarvationTimers(settings.preemptionTimeoutMs);
    this.#waiters = new Waiters(env, (queryBytes) => machine.query(queryBytes));
  }

  protected newLessor(options: LessorOptions): Lessor {
    return new Lessor(options);
  }

  override onStart(): void {
    super.onStart();
    this.#tick();
  }

  override onLeadershipLost(): void {
    this.#isLeading = false;
    this.#lessor.reset();
    this.#starvation.reset();
    this.#reported.clear();
  }

  protected decide(request: Command): void {
    assert(this.group.isLeader, 'only the leader proposes');
    const writer = new Writer(64);
    command.encode(request, writer);
    this.propose(writer.bytesCopy());
  }

  // ---- timers --------------------------------------------------------------------------------------

  readonly #tick = (): void => {
    this.#env.after(TICK_MS, this.#tick);
    if (!this.group.isLeader) {
      this.#predecessor = this.group.leaderId || this.#predecessor;
      return;
    }
    for (const worker of this.machine.tables.workers.values())
      if (!worker.isSilent && this.#lessor.isSilent(worker)) this.#setSilent(worker, true);
    for (const { node, registration } of this.#lessor.overdue(this.machine.tables.workers.values()))
      this.decide({ kind: 'lost', node, registration });
    for (const tenant of this.#starvation.overdue(this.machine.blocked(), this.#env.monotonic()))
      this.decide({ kind: 'preempt', tenant });
    const nowS = Math.floor((this.nowMs() ?? 0) / 1000);
    if (this.machine.hasDueRun(nowS)) this.decide({ kind: 'tick', nowS });
  };

  #setSilent({ registration }: WorkerRecord, isSilent: boolean): void {
    this.decide({ kind: 'silent', registration, isSilent });
  }

  /** Unix time in milliseconds, or null if unknown. */
  protected nowMs(): number | null {
    return this.#clocks.nowMs();
  }

  #scheduleRetry({ id, failures }: Job): void {
    const backoffMs = this.#settings.backoffMs << Math.min(failures - 1, DOUBLINGS_MAX);
    this.#env.after(backoffMs, () => {
      if (this.group.isLeader) this.decide({ kind: 'wake', job: id, failures });
    });
  }

  // ---- workers ----------------------------------------------------------------------------------

  /** For invariants. */
  get tables(): Tables {
    return this.machine.tables;
  }

  /** For invariants. */
  observe(observer: MachineObserver): void {
    this.machine.observer = observer;
  }

  /** For invariants: what an idle node must not accumulate. */
  backlog(): Backlog {
    const stale = [...this.#reported].filter((token) => !this.tables.leases.has(token));
    return {
      'watched jobs': this.#waiters.size,
      'job reports under leases that it has released': stale.length,
    };
  }

  /** Confirms leadership before replying, because a deposed leader must not renew leases. */
  onHeartbeat(from: NodeId, heartbeat: Heartbeat): void {
    if (!this.group.isLeader) return;
    this.onReports(heartbeat.reports);
    this.confirm(() => this.#replyToHeartbeat(from, heartbeat));
  }

  /** Calls `proceed` only if this node is still the leader. */
  protected confirm(proceed: () => void): void {
    this.group.read((isReadable) => {
      if (isReadable) proceed();
    });
  }

  #replyToHeartbeat(from: NodeId, heartbeat: Heartbeat): void {
    const node = 1 + this.#env.nodes.indexOf(from);
    this.#clocks.record(node, heartbeat.nowMs);
    const worker = this.machine.tables.workers.get(node);
    if (worker === undefined) this.#register(node, heartbeat);
    else if (worker.nonce === heartbeat.nonce && this.#lessor.extend(worker)) {
      if (worker.isSilent) this.#setSilent(worker, false);
      this.#sendInstructions(worker, this.#missedBy(worker, heartbeat), heartbeat.sentMs);
    }
  }

  #register(node: number, { nonce, registration }: Heartbeat): void {
    const { workerCpu: cpu, workerMemory: memory, workerSlots: slots } = this.#settings;
    if (registration === 0) this.decide({ kind: 'join', node, nonce, capacity: { cpu, memory, slots } });
  }

  /** Diffs the heartbeat against the lease table to find the instructions that the worker has missed. */
  #missedBy({ node }: WorkerRecord, { running, reports }: Heartbeat): PendingInstructions {
    const known = new Set([...running, ...reports.map(({ token }) => token)]);
    const pending: PendingInstructions = { start: [], stop: [], gone: [] };
    for (const lease of this.machine.tables.leases.values()) {
      if (lease.node !== node) continue;
      const isKnown = known.delete(lease.token);
      if (lease.isRevoked) pending.stop.push(lease.token);
      else if (!isKnown) this.#assign(lease, pending);
    }
    pending.gone.push(...known);
    return pending;
  }

  #assign({ token, job: id }: Lease, pending: PendingInstructions): void {
    const job = this.machine.tables.jobs.get(id);
    // A lease can be granted and released within one turn.
    if (job?.token !== token || !this.machine.tables.leases.has(token)) return;
    const { task, input, failures } = job;
    const assignment: Assignment = { token, job: id, task, input, failures };
    pending.start.push(assignment);
  }

  #sendInstructions(
    { node, nonce, registration }: WorkerRecord,
    pending: PendingInstructions,
    heartbeatMs: number,
  ): void {
    const { lastApplied: index } = this.group;
    const to = this.#env.nodes[node - 1]!;
    this.#env.send(to, { kind: 'instructions', nonce, registration, index, heartbeatMs, ...pending });
  }

  /** Proposes the reports, except duplicates and stale ones. */
  onReports(reports: readonly Report[]): void {
    if (!this.group.isLeader) return;
    const fresh = reports.filter((report) => this.isAwaited(report) && !this.#reported.has(report.token));
    if (fresh.length === 0) return;
    for (const { token } of fresh) this.#reported.add(token);
    this.decide({ kind: 'ended', reports: fresh });
  }

  /** Whether the report's lease still exists. */
  protected isAwaited({ token }: Report): boolean {
    return this.machine.tables.leases.has(token);
  }

  // ---- clients ----------------------------------------------------------------------------------

  /** Long poll: a query for a job's state waits for the job to finish. */
  protected override watch(queryBytes: Uint8Array, reply: (body: Uint8Array | null) => void): void {
    const { jobs, ended } = this.machine.tables;
    const request = queryCodec.decode(new Reader(queryBytes));
    if (this.group.leaderId === '') reply(null);
    else if (request.kind !== 'job' || (ended.has(request.job) && !jobs.has(request.job)))
      reply(this.machine.query(queryBytes));
    else this.#waiters.add(request.job, { queryBytes, reply });
  }

  // ---- turns ------------------------------------------------------------------------------------

  override onTurnEnd(): void {
    const events = this.machine.takeEvents();
    for (const id of events.ended) this.#waiters.onEnded(id);
    if (this.group.isLeader) this.#publish(events);
    else {
      // Leftovers would do harm in this node's next term as leader.
      const leftovers = this.#reported.size + this.#lessor.size + this.#starvation.size;
      assert(leftovers === 0, 'only the leader has proposed reports, lease timers and starvation timers');
    }
    super.onTurnEnd();
  }

  #publish(events: JobEvents): void {
    if (!this.#isLeading) {
      this.#isLeading = true;
      this.takeOver();
    } else for (const job of events.resting) this.#scheduleRetry(job);
    const byNode = new Map<number, PendingInstructions>();
    const pendingFor = ({ node }: Lease): PendingInstructions => {
      const pending = byNode.get(node) ?? { start: [], stop: [], gone: [] };
      byNode.set(node, pending);
      return pending;
    };
    for (const lease of events.released) {
      this.#reported.delete(lease.token);
      pendingFor(lease).gone.push(lease.token);
    }
    for (const lease of events.revoked) pendingFor(lease).stop.push(lease.token);
    for (const lease of events.started) this.#assign(lease, pendingFor(lease));
    for (const [node, pending] of byNode) {
      const worker = this.machine.tables.workers.get(node);
      if (worker !== undefined) this.#sendInstructions(worker, pending, UNSOLICITED);
    }
  }

  /** Called on becoming leader. Restarts the previous leader's retry timers. */
  protected takeOver(): void {
    // The previous leader is probably down, so assign no jobs to its worker.
    const before = this.machine.tables.workers.get(1 + this.#env.nodes.indexOf(this.#predecessor));
    if (before !== undefined) this.#setSilent(before, true);
    for (const job of this.machine.tables.jobs.values())
      if (job.state === 'resting') this.#scheduleRetry(job);
  }

  override status(): ReturnType<RaftServer['status']> {
    const { jobs, leases, tenants, workers } = this.machine.tables;
    const readyJobs = [...tenants.values()].reduce((sum, { ready }) => sum + ready, 0);
    return { ...super.status(), jobs: jobs.size, readyJobs, leases: leases.size, workers: workers.size };
  }
}
