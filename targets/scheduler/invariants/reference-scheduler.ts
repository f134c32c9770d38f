/**
 * A reference model of the replicated state machine. It has no heaps and no usage counters: it sorts and sums
 * whenever it decides, and shares no code with `rules/` and `state/`.
 */
import type { Command, Report } from '../rules/commands.ts';
import type { Query, QueryResult } from '../rules/queries.ts';
import type {
  Ending,
  Job,
  JobSpec,
  JobState,
  Lease,
  LedgerEntry,
  Schedule,
  ScheduleSpec,
  Tenant,
  TenantSpec,
  WorkerRecord,
} from '../state/records.ts';
import type { Resources } from '../state/resources.ts';
import type { Limits } from '../state/tables.ts';
import { type Timetable, timetableOf } from './reference-cron.ts';

type Mutable<T> = { -readonly [Name in keyof T]: T[Name] };
export type ModelJob = Mutable<Omit<Job, 'blockers'>>;
type ModelWorker = Mutable<Omit<WorkerRecord, 'used'>>;

interface ModelTenant extends Mutable<Omit<Tenant, 'used' | 'ready'>> {
  /** Its ready jobs, in the order in which they start. */
  readonly queue: ModelJob[];
}

/** Placement gives up after this many tenants whose next job fits on no worker. */
const SKIPPED_MAX = 8;
const NO_LIMIT = Number.MAX_SAFE_INTEGER;

export class ReferenceScheduler {
  readonly jobs = new Map<string, ModelJob>();
  readonly ended = new Map<string, ModelJob>();
  readonly workers = new Map<number, ModelWorker>();
  readonly schedules = new Map<string, Mutable<Schedule>>();
  readonly draining = new Set<number>();
  readonly entries: LedgerEntry[] = [];
  leases: Mutable<Lease>[] = [];
  sequence = 0;
  /** The jobs whose state the last command changed. */
  changed: ModelJob[] = [];
  readonly #tenants = new Map<string, ModelTenant>();
  readonly #timetables = new Map<string, Timetable>();
  /** Each blocked job, with the dependencies that it still waits for. */
  readonly #blocked = new Map<ModelJob, Set<string>>();
  readonly #limits: Limits;

  constructor(limits: Limits) {
    this.#limits = limits;
    const quota = { cpu: NO_LIMIT, memory: NO_LIMIT, slots: NO_LIMIT };
    this.#define({ name: 'default', weight: 1, quota, jobsMax: NO_LIMIT });
  }

  /** Returns whether each item of the command is accepted. */
  apply(command: Command): readonly boolean[] {
    this.changed = [];
    const accepted =
      command.kind === 'submit' ? command.jobs.map((job) => this.#submit(job)) : [this.#execute(command)];
    this.#place();
    return accepted;
  }

  #execute(command: Exclude<Command, { kind: 'submit' }>): boolean {
    if (command.kind === 'cancel') return this.#cancel(command.job);
    if (command.kind === 'retry') return this.#retry(command.job);
    if (command.kind === 'plan') return this.#plan(command.schedule);
    if (command.kind === 'unplan') return this.schedules.delete(command.schedule);
    if (command.kind === 'tenant') return this.#define(command.tenant);
    if (command.kind === 'drain') this.draining[command.isDraining ? 'add' : 'delete'](command.node);
    else if (command.kind === 'ended') for (const report of command.reports) this.#report(report);
    else if (command.kind === 'tick') this.#tick(command.nowS);
    else if (command.kind === 'preempt') this.#preempt(command.tenant);
    else if (command.kind === 'wake') {
      const job = this.jobs.get(command.job);
      if (job?.state === 'resting' && job.failures === command.failures) this.#enter(job, 'ready');
    } else if (command.kind === 'join') {
      const { node, nonce, capacity } = command;
      if (!this.workers.has(node))
        this.workers.set(node, { node, nonce, capacity, registration: ++this.sequence, isSilent: false });
    } else {
      const worker = [...this.workers.values()].find((each) => each.registration === command.registration);
      if (worker === undefined) return true;
      if (command.kind === 'silent') worker.isSilent = command.isSilent;
      else this.#expire(worker);
    }
    return true;
  }

  // ---- admission --------------------------------------------------------------------------------

  #define(spec: TenantSpec): boolean {
    if (spec.name === '' || spec.weight < 1 || spec.quota.slots < 1) return false;
    const known = this.#tenants.get(spec.name) ?? { jobs: 0, served: 0, cpuMs: 0, memoryMs: 0, queue: [] };
    this.#tenants.set(spec.name, { ...known, ...spec });
    return true;
  }

  find(id: string): ModelJob | undefined {
    return this.jobs.get(id) ?? this.ended.get(id);
  }

  #submit(spec: JobSpec): boolean {
    const known = this.find(spec.id);
    if (known !== undefined) return identityOf(known) === identityOf(spec);
    if (!this.#admits(spec)) return false;
    this.#add(spec);
    return true;
  }

  #admits({ id, tenant: name, size, attempts, priority, after }: JobSpec): boolean {
    const tenant = this.#tenants.get(name);
    const isWellFormed =
      id !== '' && size.slots === 1 && size.cpu + size.memory > 0 && attempts > 0 && priority < 10;
    const canSucceed = (other: string) => this.jobs.has(other) || this.ended.get(other)?.state === 'done';
    return (
      isWellFormed &&
      tenant !== undefined &&
      tenant.jobs < tenant.jobsMax &&
      isWithin(tenant.quota, size) &&
      after.every((other) => other !== id && canSucceed(other))
    );
  }

  #add({ id, tenant, task, input, size, priority, after, attempts }: JobSpec): void {
    const job: ModelJob = {
      id,
      tenant,
      task,
      input,
      size,
      priority,
      after,
      attempts,
      number: ++this.sequence,
      state: 'blocked',
      failures: 0,
      token: 0,
    };
    const awaited = after.filter((other) => this.jobs.has(other));
    this.jobs.set(id, job);
    this.#tenants.get(tenant)!.jobs++;
    this.#enter(job, awaited.length === 0 ? 'ready' : 'blocked');
    if (awaited.length > 0) this.#blocked.set(job, new Set(awaited));
  }

  #retry(id: string): boolean {
    const job = this.ended.get(id);
    if (job?.state !== 'dead' || !this.#admits(job)) return false;
    this.ended.delete(id);
    this.#add(job);
    return true;
  }

  // ---- the life of a job ------------------------------------------------------------------------

  #enter(job: ModelJob, state: JobState): void {
    const { queue } = this.#tenants.get(job.tenant)!;
    if (job.state === 'ready') queue.splice(queue.indexOf(job), 1);
    if (job.state === 'blocked') this.#blocked.delete(job);
    job.state = state;
    this.changed.push(job);
    if (state !== 'ready') return;
    const startsEarlier = (other: ModelJob) =>
      (other.priority - job.priority || job.number - other.number) > 0;
    queue.splice(queue.findLastIndex(startsEarlier) + 1, 0, job);
  }

  #cancel(id: string): boolean {
    const job = this.jobs.get(id);
    if (job === undefined) return this.ended.get(id)?.state === 'cancelled';
    for (const lease of this.leases) if (lease.token === job.token) lease.isRevoked = true;
    this.#finish(job, 'cancelled');
    return true;
  }

  #finish(first: ModelJob, outcome: JobState): void {
    const finishing = new Map([[first, outcome]]);
    for (const [job, state] of finishing) {
      this.#enter(job, state);
      this.jobs.delete(job.id);
      this.#tenants.get(job.tenant)!.jobs--;
      this.ended.set(job.id, job);
      if (this.ended.size > this.#limits.retainedJobs) this.ended.delete(this.ended.keys().next().value!);
      this.#blocked.forEach((awaited, dependent) => {
        if (!awaited.delete(job.id)) return;
        if (state !== 'done') finishing.set(dependent, 'dead');
        else if (awaited.size === 0) this.#enter(dependent, 'ready');
      });
    }
  }

  #holderOf({ job: id, token }: Lease): ModelJob | undefined {
    const job = this.jobs.get(id);
    return job?.token === token ? job : undefined;
  }

  #report({ token, ending, ranMs }: Report): void {
    const lease = this.leases.find((each) => each.token === token);
    if (lease === undefined) return;
    const job = this.#holderOf(lease);
    this.#release(lease, job === undefined ? 'refused' : ending, ranMs);
    if (job === undefined) return;
    if (ending === 'done') this.#finish(job, 'done');
    else if (ending === 'stopped') this.#enter(job, 'ready');
    else if (++job.failures < job.attempts) this.#enter(job, 'resting');
    else this.#finish(job, 'dead');
  }

  #expire({ node }: ModelWorker): void {
    for (const lease of this.#leasesOn(node)) {
      this.#release(lease, 'lost', 0);
      const job = this.#holderOf(lease);
      if (job !== undefined) this.#enter(job, 'ready');
    }
    this.workers.delete(node);
  }

  #release(lease: Lease, ending: Ending, ranMs: number): void {
    const { token, job, tenant, node, size } = lease;
    this.leases = this.leases.filter((each) => each !== lease);
    this.entries.push({ number: ++this.sequence, token, job, tenant, node, size, ending, ranMs });
    if (this.entries.length > this.#limits.retainedLedgerEntries) this.entries.shift();
    const charged = this.#tenants.get(tenant)!;
    charged.cpuMs += ranMs * size.cpu;
    charged.memoryMs += ranMs * size.memory;
  }

  // ---- fair sharing -----------------------------------------------------------------------------

  #leasesOn(node: number): Mutable<Lease>[] {
    return this.leases.filter((lease) => lease.node === node);
  }

  /** The total size of the tenant's leases, and of one more job if given. */
  #usedBy(name: string, more?: Resources): Resources {
    return totalOf(
      this.leases.filter(({ tenant }) => tenant === name),
      more,
    );
  }

  #shareOf(used: Resources): number {
    const all = totalOf([...this.workers.values()].map(({ capacity }) => ({ size: capacity })));
    return all.slots === 0
      ? 0
      : Math.max(used.cpu / all.cpu, used.memory / all.memory, used.slots / all.slots);
  }

  #available(): ModelWorker[] {
    return [...this.workers.values()].filter(({ node, isSilent }) => !isSilent && !this.draining.has(node));
  }

  #isWaiting({ name, quota, queue }: ModelTenant): boolean {
    return queue.length > 0 && isWithin(quota, this.#usedBy(name, queue[0]!.size));
  }

  /** The tenants whose next job is within their quota, in the order in which they are served. */
  #waiting(): readonly ModelTenant[] {
    const tenants = [...this.#tenants.values()].filter((tenant) => this.#isWaiting(tenant));
    const shareOf = ({ name, weight }: ModelTenant) => this.#shareOf(this.#usedBy(name)) / weight;
    return tenants.sort(
      (a, b) => shareOf(a) - shareOf(b) || a.served - b.served || (a.name < b.name ? -1 : 1),
    );
  }

  #place(): void {
    const skipped = new Set<ModelTenant>();
    const available = this.#available();
    const hasFreeSlot = ({ node, capacity }: ModelWorker) => this.#leasesOn(node).length < capacity.slots;
    while (skipped.size < SKIPPED_MAX && available.some(hasFreeSlot)) {
      const tenant = this.#waiting().find((each) => !skipped.has(each));
      if (tenant === undefined) return;
      const job = tenant.queue[0]!;
      const [best] = available
        .map(({ node, capacity }) => ({ node, capacity, used: totalOf(this.#leasesOn(node), job.size) }))
        .filter(({ capacity, used }) => isWithin(capacity, used))
        .sort(
          (a, b) => b.capacity.slots - b.used.slots - (a.capacity.slots - a.used.slots) || a.node - b.node,
        );
      if (best === undefined) skipped.add(tenant);
      else this.#start(job, best.node);
    }
  }

  #start(job: ModelJob, node: number): void {
    const { id, tenant, size } = job;
    job.token = ++this.sequence;
    this.#tenants.get(tenant)!.served = job.token;
    this.leases.push({ token: job.token, job: id, tenant, node, size, isRevoked: false });
    this.#enter(job, 'running');
  }

  /** Revokes the fewest leases that make room on one worker. */
  #preempt(name: string): void {
    const tenant = this.#tenants.get(name);
    if (tenant === undefined || !this.#isWaiting(tenant)) return;
    const { size } = tenant.queue[0]!;
    const reached = this.#shareOf(this.#usedBy(name, size)) / tenant.weight;
    const plans = this.#available().flatMap(({ node, capacity }) => {
      const here = this.#leasesOn(node).filter(({ isRevoked }) => !isRevoked);
      const victims: Mutable<Lease>[] = [];
      const remaining = (leases: readonly Lease[]) => leases.filter((each) => !victims.includes(each));
      const hasRoom = () => isWithin(capacity, totalOf(remaining(here), size));
      for (const lease of here.toReversed()) {
        if (hasRoom() || lease.tenant === name) continue;
        const kept = remaining(this.leases).filter((each) => each.tenant === lease.tenant && each !== lease);
        if (this.#shareOf(totalOf(kept)) / this.#tenants.get(lease.tenant)!.weight >= reached)
          victims.push(lease);
      }
      return hasRoom() ? [victims] : [];
    });
    for (const lease of plans.sort((a, b) => a.length - b.length)[0] ?? []) lease.isRevoked = true;
  }

  // ---- schedules --------------------------------------------------------------------------------

  #plan(spec: ScheduleSpec): boolean {
    const timetable = timetableOf(spec.line, spec.zone);
    if (timetable === undefined || !this.#admits({ ...spec, after: [] })) return false;
    const lastS = this.schedules.get(spec.id)?.lastS ?? 0;
    this.schedules.set(spec.id, { ...spec, lastS, dueS: timetable(Math.max(spec.fromS, lastS)) });
    this.#timetables.set(spec.id, timetable);
    return true;
  }

  /** The schedule whose run starts next, if any can start at this time. */
  #firstDue(nowS: number): Mutable<Schedule> | undefined {
    const hasRoom = ({ jobs, jobsMax }: ModelTenant) => jobs < jobsMax;
    return [...this.schedules.values()]
      .filter(({ dueS, tenant }) => dueS !== 0 && dueS <= nowS && hasRoom(this.#tenants.get(tenant)!))
      .sort((a, b) => a.dueS - b.dueS || (a.id < b.id ? -1 : 1))[0];
  }

  #tick(nowS: number): void {
    for (let runs = 0; runs < this.#limits.scheduledRunsPerTick; runs++) {
      const schedule = this.#firstDue(nowS);
      if (schedule === undefined) return;
      const id = `${schedule.id}@${schedule.dueS}`;
      if (this.find(id) === undefined) this.#add({ ...schedule, id, after: [] });
      schedule.lastS = schedule.dueS;
      schedule.dueS = this.#timetables.get(schedule.id)!(schedule.missed === 'once' ? nowS : schedule.lastS);
    }
  }

  // ---- reads ------------------------------------------------------------------------------------

  tenantRecords(): Tenant[] {
    return [...this.#tenants.values()].map(({ queue, ...tenant }) => ({
      ...tenant,
      used: this.#usedBy(tenant.name),
      ready: queue.length,
    }));
  }

  workerRecords(): WorkerRecord[] {
    return [...this.workers.values()].map((each) => ({ ...each, used: totalOf(this.#leasesOn(each.node)) }));
  }

  query(query: Query): QueryResult {
    const { kind } = query;
    const open = this.jobs.size;
    if (kind === 'worker') return { kind, leases: this.#leasesOn(query.node).length };
    if (kind === 'job') {
      const { state = 'unknown', token = 0 } = this.find(query.job) ?? {};
      return { kind, state, token };
    }
    if (kind === 'shares') {
      const shares = [...this.#tenants.values()].map((tenant) => {
        const { name, weight, queue } = tenant;
        const share = this.#shareOf(this.#usedBy(name));
        const next = this.#isWaiting(tenant) ? this.#shareOf(this.#usedBy(name, queue[0]!.size)) - share : 0;
        return { name, weight, share, next };
      });
      return { kind, open, shares };
    }
    if (kind === 'runs') {
      const prefix = `${query.schedule}@`;
      const runs = [...this.ended.values(), ...this.jobs.values()]
        .filter(({ id }) => id.startsWith(prefix))
        .map(({ id, state }) => ({ atS: Number(id.slice(prefix.length)), state }));
      return { kind, dueS: this.schedules.get(query.schedule)?.dueS ?? 0, runs };
    }
    const jobs = [...this.jobs.values(), ...this.ended.values()].map(({ id, number, state }) => ({
      id,
      number,
      state,
    }));
    return { kind, open, jobs, leases: this.leases, entries: this.entries, tenants: this.tenantRecords() };
  }
}

function identityOf({ tenant, task, input, size, priority, after, attempts }: JobSpec): string {
  return JSON.stringify([tenant, task, input, size.cpu, size.memory, size.slots, priority, after, attempts]);
}

function totalOf(items: readonly { readonly size: Resources }[], more?: Resources): Resources {
  const total = { cpu: more?.cpu ?? 0, memory: more?.memory ?? 0, slots: more?.slots ?? 0 };
  for (const { size } of items) {
    total.cpu += size.cpu;
    total.memory += size.memory;
    total.slots += size.slots;
  }
  return total;
}

function isWithin(limit: Resources, { cpu, memory, slots }: Resources): boolean {
  return cpu <= limit.cpu && memory <= limit.memory && slots <= limit.slots;
}
