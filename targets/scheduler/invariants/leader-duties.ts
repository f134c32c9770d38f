/**
 * What a coordinator must do in one term as leader, and when. Its retries and the workers' heartbeats would
 * otherwise hide a timer that is early, late or lost. All times are on the leader's monotonic clock.
 */
import type { NodeId, ObservedCluster } from '../../../src/index.ts';
import { difference } from '../../shared/difference.ts';
import { type Heartbeat, type Instructions, UNSOLICITED } from '../messages.ts';
import type { SchedulerNode } from '../node.ts';
import type { Command, Report } from '../rules/commands.ts';
import { type SchedulerSettings, settingsOf } from '../settings.ts';
import type { Job } from '../state/records.ts';
import type { Tables } from '../state/tables.ts';

/** In lease periods without a renewal. */
const SILENT_AFTER = 0.5;
const EXPIRED_AFTER = 1.2;
const ROUNDING_MS = 0.01;

export function backoffMsOf({ backoffMs }: SchedulerSettings, failures: number): number {
  return (backoffMs * (1 << Math.min(failures, 7))) / 2;
}

export class LeaderDuties {
  readonly #cluster: ObservedCluster<unknown>;
  readonly #node: SchedulerNode;
  readonly #settings: SchedulerSettings;
  readonly #tables: Tables;
  readonly #sinceMs: number;
  /** By registration: when it was last renewed, or else first seen. */
  readonly #renewedMs = new Map<number, number>();
  readonly #firstSeenMs = new Map<number, number>();
  readonly #expired = new Set<number>();
  /** Registrations that have been declared silent since their last renewal. */
  readonly #silenced = new Set<number>();
  /** Heartbeats without a reply, by their send time. */
  readonly #heartbeats = new Map<number, Heartbeat>();
  /** Tokens whose report has been proposed. */
  readonly #reported = new Set<number>();
  #received: readonly Report[] = [];
  /** By job: when its backoff ends. */
  readonly #wakeMs = new Map<string, number>();
  /** By tenant: its last preemption, and since when it has been starved without one. */
  readonly #preemptedMs = new Map<string, number>();
  readonly #starvedMs = new Map<string, number>();
  /** By token: what its worker was last told, and which worker that is. */
  readonly #told = new Map<number, { readonly node: number; readonly isRevoked: boolean }>();
  #hasApplied = false;
  #isFirstTurn = true;

  constructor(cluster: ObservedCluster<unknown>, node: SchedulerNode) {
    this.#cluster = cluster;
    this.#node = node;
    this.#settings = settingsOf(cluster);
    this.#tables = node.server.tables;
    this.#sinceMs = this.#nowMs;
    for (const lease of this.#tables.leases.values()) this.#told.set(lease.token, lease);
    for (const job of this.#tables.jobs.values()) this.#onChanged(job);
  }

  get #nowMs(): number {
    return this.#node.clock.monotonic();
  }

  #fail(invariant: string, message: string): void {
    this.#cluster.fail({ invariant, message });
  }

  #onChanged(job: Job | undefined): void {
    if (job?.state === 'resting')
      this.#wakeMs.set(job.id, this.#nowMs + backoffMsOf(this.#settings, job.failures));
  }

  /** `jobs` are the ids of those that the command may have put into backoff. */
  onApplied(jobs: readonly string[]): void {
    this.#hasApplied = true;
    for (const id of jobs) this.#onChanged(this.#tables.jobs.get(id));
  }

  onReports(reports: readonly Report[]): void {
    this.#received = reports;
  }

  onHeartbeat(heartbeat: Heartbeat): void {
    this.#heartbeats.set(heartbeat.nonce + heartbeat.sentMs, heartbeat);
    this.#received = heartbeat.reports;
  }

  // ---- proposals --------------------------------------------------------------------------------

  /** `starved` is undefined if the model is not in this node's state. */
  onProposed(command: Command, starved: () => readonly string[] | undefined): void {
    const why = this.#objectionTo(command, starved);
    if (why) this.#fail('justified-commands', `the leader proposes ${JSON.stringify(command)}, but ${why}`);
  }

  #objectionTo(command: Command, starved: () => readonly string[] | undefined): string | false {
    const { leaseMs, preemptionTimeoutMs } = this.#settings;
    const nowMs = this.#nowMs + ROUNDING_MS;
    const quietMs = (registration: number) => nowMs - (this.#renewedMs.get(registration) ?? this.#sinceMs);
    switch (command.kind) {
      case 'lost':
        if (!addTo(this.#expired, command.registration)) return 'it has done so before';
        return quietMs(command.registration) < EXPIRED_AFTER * leaseMs && 'the lease may still be valid';
      case 'silent': {
        const { registration, isSilent } = command;
        // A new leader may suspect its predecessor's worker at once.
        if (isSilent && this.#isFirstTurn) return false;
        const worker = [...this.#tables.workers.values()].find((each) => each.registration === registration);
        if (worker?.isSilent === isSilent) return 'that changes nothing';
        if (isSilent) this.#silenced.add(registration);
        return isSilent && quietMs(registration) < SILENT_AFTER * leaseMs && 'the worker sends heartbeats';
      }
      case 'join':
        return this.#tables.workers.has(command.node) && 'the node has a worker';
      case 'ended': {
        const isNew = ({ token }: Report) => addTo(this.#reported, token) && this.#tables.leases.has(token);
        return !(command.reports.length > 0 && command.reports.every(isNew)) && 'it holds no news';
      }
      case 'wake':
        if (this.#tables.jobs.get(command.job)?.failures === command.failures)
          this.#wakeMs.delete(command.job);
        return false;
      case 'preempt': {
        const waitedMs = nowMs - (this.#preemptedMs.get(command.tenant) ?? this.#sinceMs);
        this.#preemptedMs.set(command.tenant, this.#nowMs);
        this.#starvedMs.delete(command.tenant);
        if (starved()?.includes(command.tenant) === false) return 'the tenant has no job that could start';
        return waitedMs < preemptionTimeoutMs && 'the tenant has not waited for its timeout';
      }
      default:
        return false;
    }
  }

  // ---- instructions -----------------------------------------------------------------------------

  onInstructions(to: NodeId, instructions: Instructions): void {
    const { nonce, registration, heartbeatMs, start, stop, gone } = instructions;
    const node = 1 + this.#cluster.nodes.findIndex(({ id }) => id === to);
    const { jobs, leases, workers } = this.#tables;
    const fail = (what: string) =>
      this.#fail('worker-instructions', `in the instructions for ${to}, ${what}`);
    if (workers.get(node)?.nonce !== nonce) fail(`the nonce ${nonce} is not that of its registration`);
    for (const { token, job: id } of start)
      if (leases.get(token)?.node !== node || jobs.get(id)?.token !== token)
        fail(`job ${id} is started without the lease ${token}`);
    if (heartbeatMs === UNSOLICITED) {
      for (const { token } of start) this.#told.set(token, { node, isRevoked: false });
      for (const token of stop) this.#told.set(token, { node, isRevoked: true });
      for (const token of gone) this.#told.delete(token);
      return;
    }
    if (this.#expired.has(registration)) fail('a lease is renewed after its expiry was proposed');
    this.#renewedMs.set(registration, this.#nowMs);
    this.#silenced.delete(registration);
    const heartbeat = this.#heartbeats.get(nonce + heartbeatMs);
    if (heartbeat === undefined) return;
    this.#heartbeats.delete(nonce + heartbeatMs);
    const held = [...heartbeat.running, ...heartbeat.reports.map(({ token }) => token)];
    const own = [...leases.values()].filter((lease) => lease.node === node);
    const found = difference(
      { start: start.map(({ token }) => token), stop, gone },
      {
        start: own.filter((each) => !each.isRevoked && !held.includes(each.token)).map(({ token }) => token),
        stop: own.filter(({ isRevoked }) => isRevoked).map(({ token }) => token),
        gone: held.filter((token) => leases.get(token)?.node !== node),
      },
    );
    if (found !== undefined) fail(`the reply to its heartbeat${found}`);
  }

  // ---- omissions --------------------------------------------------------------------------------

  /** Reports and changes of leases must be passed on at once, not with the next heartbeat. */
  afterTurn(): void {
    const { leases, workers } = this.#tables;
    this.#isFirstTurn = false;
    for (const { token } of this.#received)
      if (leases.has(token) && !this.#reported.has(token))
        this.#fail('timely-action', `the leader ignores the report on lease ${token}`);
    this.#received = [];
    if (!this.#hasApplied) return;
    this.#hasApplied = false;
    const fail = (what: string) => this.#fail('worker-instructions', `the worker is not told that ${what}`);
    for (const { token, isRevoked } of leases.values())
      if (this.#told.get(token)?.isRevoked !== isRevoked)
        fail(`lease ${token} is ${isRevoked ? 'revoked' : 'granted'}`);
    if (this.#told.size === leases.size) return;
    for (const [token, { node }] of this.#told) {
      if (leases.has(token)) continue;
      this.#told.delete(token);
      if ((workers.get(node)?.registration ?? token) < token) fail(`lease ${token} is released`);
    }
  }

  /** Call after each command with the tenants that are starved now, if any was before. */
  keepStarved(starved: () => readonly string[] | undefined): void {
    if (this.#starvedMs.size === 0) return;
    const names = starved();
    for (const name of this.#starvedMs.keys()) if (!names?.includes(name)) this.#starvedMs.delete(name);
  }

  /** What the leader should have proposed by now. */
  outstanding(starved: readonly string[]): string[] {
    const { leaseMs, preemptionTimeoutMs } = this.#settings;
    const nowMs = this.#nowMs;
    const duties: string[] = [];
    for (const { node, registration, isSilent } of this.#tables.workers.values()) {
      if (!this.#firstSeenMs.has(registration)) this.#firstSeenMs.set(registration, nowMs);
      const lastMs = this.#renewedMs.get(registration) ?? this.#firstSeenMs.get(registration)!;
      if (nowMs - lastMs > EXPIRED_AFTER * leaseMs && !this.#expired.has(registration))
        duties.push(`expire worker ${node}, last renewed at ${lastMs} ms`);
      if (nowMs - lastMs > SILENT_AFTER * leaseMs && !isSilent && !this.#silenced.has(registration))
        duties.push(`suspect worker ${node}, last renewed at ${lastMs} ms`);
    }
    for (const [id, dueMs] of this.#wakeMs)
      if (this.#tables.jobs.get(id)?.state !== 'resting') this.#wakeMs.delete(id);
      else if (dueMs < nowMs) duties.push(`retry job ${id}, due at ${dueMs} ms`);
    for (const name of starved) {
      const sinceMs = this.#starvedMs.get(name) ?? nowMs;
      this.#starvedMs.set(name, sinceMs);
      if (nowMs - sinceMs > preemptionTimeoutMs)
        duties.push(`preempt for ${name}, starved since ${sinceMs} ms`);
    }
    return duties;
  }
}

/** Returns whether the value is new. */
function addTo<T>(set: Set<T>, value: T): boolean {
  return set.size < set.add(value).size;
}
