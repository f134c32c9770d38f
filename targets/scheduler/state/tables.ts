/**
 * The scheduler's tables and the indexes used to pick the next job. Rules update them through `put…` and
 * `drop…`. Derived state (queues, dependents) is maintained here and rebuilt when a snapshot is restored.
 */
import type { Capture } from '../../../src/index.ts';
import { LazyHeap } from './lazy-heap.ts';
import type { Job, Lease, LedgerEntry, Schedule, Tenant, WorkerRecord } from './records.ts';
import { dominantShare, minus, plus, type Resources, UNLIMITED, ZERO_SIZE } from './resources.ts';
import { captureOf, restorePart, type SnapshotState } from './snapshot.ts';

export const DEFAULT_TENANT = 'default';

/** Retention limits, and the limit on work per command. */
export interface Limits {
  /** The number of most recently finished jobs whose ids are deduplicated. */
  readonly retainedJobs: number;
  readonly retainedLedgerEntries: number;
  /** Maximum scheduled runs started by one command. Later commands start the rest. */
  readonly scheduledRunsPerTick: number;
}

export class Tables implements SnapshotState {
  readonly #limits: Limits;
  /** Unfinished jobs. `ended` holds the most recently finished ones. */
  readonly jobs = new Map<string, Job>();
  readonly ended = new Map<string, Job>();
  readonly leases = new Map<number, Lease>();
  readonly workers = new Map<number, WorkerRecord>();
  readonly tenants = new Map<string, Tenant>();
  readonly entries = new Map<number, LedgerEntry>();
  readonly schedules = new Map<string, Schedule>();
  /** Nodes that get no new jobs, whether or not their workers are registered. */
  readonly draining = new Set<number>();
  /** The last number assigned to a job, lease, ledger entry or worker. */
  sequence = 0;
  /** Total capacity of all workers. */
  capacity: Resources = ZERO_SIZE;

  /** Long-lived iterators: a new one would first skip the deleted entries, tens of thousands for each job. */
  readonly #oldestEnded = this.ended.keys();
  readonly #oldestEntries = this.entries.keys();

  /** Ready jobs, by tenant. */
  readonly #queues = new Map<string, LazyHeap<Job>>();
  /** By job id: its unfinished dependents, and how often each of them lists it. */
  readonly #dependents = new Map<string, Map<string, number>>();
  /** Tenants with ready jobs, in the order in which they are served. */
  readonly ranking = new LazyHeap<Tenant>({
    isBefore: (a, b) => this.isServedBefore(a, b),
    isAlive: (tenant) => tenant.ready > 0 && this.tenants.get(tenant.name) === tenant,
  });

  /** Schedules, ordered by due time. */
  readonly due = new LazyHeap<Schedule>({
    isBefore: (a, b) => (a.dueS === b.dueS ? a.id < b.id : a.dueS < b.dueS),
    isAlive: (schedule) => schedule.dueS > 0 && this.schedules.get(schedule.id) === schedule,
  });

  constructor(limits: Limits) {
    this.#limits = limits;
    this.clear();
  }

  next(): number {
    return ++this.sequence;
  }

  /** The lower weighted dominant share comes first. On a tie, the least recently served tenant does. */
  protected isServedBefore(a: Tenant, b: Tenant): boolean {
    const difference = this.shareOf(a) - this.shareOf(b);
    if (difference !== 0) return difference < 0;
    return a.served === b.served ? a.name < b.name : a.served < b.served;
  }

  shareOf({ used, weight }: Tenant): number {
    return dominantShare(used, this.capacity) / weight;
  }

  // ---- jobs -------------------------------------------------------------------------------------

  /** Inserts or updates an unfinished job. */
  putJob(job: Job): void {
    const before = this.jobs.get(job.id);
    this.jobs.set(job.id, job);
    if (job.state === 'ready') this.queueOf(job.tenant).push(job);
    if (before === undefined) for (const id of job.after) this.#addDependent(id, job.id);
    const jobs = before === undefined ? 1 : 0;
    this.#count(job.tenant, { jobs, ready: readiness(job) - readiness(before) });
  }

  /** Returns the ids of the job's dependents. */
  endJob(job: Job, state: 'done' | 'dead' | 'cancelled'): readonly string[] {
    this.jobs.delete(job.id);
    this.#retain({ ...job, state });
    this.#count(job.tenant, { jobs: -1, ready: -readiness(job) });
    // The id may be retried or reused, and must not be unblocked twice by the same dependency.
    for (const id of job.after) this.#dependents.get(id)?.delete(job.id);
    const dependents = this.#dependents.get(job.id);
    if (dependents === undefined) return [];
    this.#dependents.delete(job.id);
    return [...dependents].flatMap(([id, count]) => new Array<string>(count).fill(id));
  }

  #retain(job: Job): void {
    this.ended.set(job.id, job);
    if (this.ended.size > this.#limits.retainedJobs) this.ended.delete(this.#oldestEnded.next().value!);
  }

  #count(name: string, more: { readonly jobs: number; readonly ready: number }): void {
    if (more.jobs === 0 && more.ready === 0) return;
    const tenant = this.tenants.get(name)!;
    this.putTenant({ ...tenant, jobs: tenant.jobs + more.jobs, ready: tenant.ready + more.ready });
  }

  #addDependent(id: string, dependent: string): void {
    if (!this.jobs.has(id)) return;
    const dependents = this.#dependents.get(id) ?? new Map<string, number>();
    this.#dependents.set(id, dependents.set(dependent, (dependents.get(dependent) ?? 0) + 1));
  }

  /** A tenant's ready jobs, in scheduling order. */
  queueOf(tenant: string): LazyHeap<Job> {
    let queue = this.#queues.get(tenant);
    if (queue === undefined) {
      queue = new LazyHeap<Job>({
        isBefore: (a, b) => (a.priority === b.priority ? a.number < b.number : a.priority > b.priority),
        isAlive: (job) => job.state === 'ready' && this.jobs.get(job.id) === job,
      });
      this.#queues.set(tenant, queue);
    }
    return queue;
  }

  // ---- resource usage ------------------------------------------------------------------------------

  putTenant(tenant: Tenant): void {
    this.tenants.set(tenant.name, tenant);
    if (tenant.ready > 0) this.ranking.push(tenant);
  }

  putLease(lease: Lease): void {
    if (!this.leases.has(lease.token)) {
      const worker = this.workers.get(lease.node)!;
      this.workers.set(lease.node, { ...worker, used: plus(worker.used, lease.size) });
      const tenant = this.tenants.get(lease.tenant)!;
      this.putTenant({ ...tenant, used: plus(tenant.used, lease.size), served: lease.token });
    }
    this.leases.set(lease.token, lease);
  }

  /** Frees the lease's resources. */
  dropLease({ token, node, tenant: name, size }: Lease): void {
    this.leases.delete(token);
    const worker = this.workers.get(node)!;
    this.workers.set(node, { ...worker, used: minus(worker.used, size) });
    const tenant = this.tenants.get(name)!;
    this.putTenant({ ...tenant, used: minus(tenant.used, size) });
  }

  putWorker(worker: WorkerRecord): void {
    this.workers.set(worker.node, worker);
    this.#onCapacityChanged();
  }

  dropWorker(node: number): void {
    this.workers.delete(node);
    this.#onCapacityChanged();
  }

  /** Shares are relative to the total capacity, so the ranking must be rebuilt. */
  #onCapacityChanged(): void {
    this.capacity = [...this.workers.values()].reduce((all, { capacity }) => plus(all, capacity), ZERO_SIZE);
    this.ranking.refill(this.tenants.values());
  }

  drain(node: number, isDraining: boolean): void {
    if (isDraining) this.draining.add(node);
    else this.draining.delete(node);
  }

  /** Whether the worker is eligible for new jobs. */
  takesJobs({ node, isSilent }: WorkerRecord): boolean {
    return !isSilent && !this.draining.has(node);
  }

  /** Like `putWorker`, for updates that leave the capacity unchanged. */
  changeWorker(worker: WorkerRecord): void {
    this.workers.set(worker.node, worker);
  }

  putSchedule(schedule: Schedule): void {
    this.schedules.set(schedule.id, schedule);
    this.due.push(schedule);
  }

  putEntry(entry: LedgerEntry): void {
    this.entries.set(entry.number, entry);
    if (this.entries.size > this.#limits.retainedLedgerEntries)
      this.entries.delete(this.#oldestEntries.next().value!);
  }

  // ---- snapshots --------------------------------------------------------------------------------

  get sizeBytes(): number {
    return 100 * (this.jobs.size + this.ended.size) + 60 * this.entries.size;
  }

  capture(): Capture {
    return captureOf(this);
  }

  clear(): void {
    for (const table of [this.jobs, this.ended, this.leases, this.workers, this.tenants, this.entries])
      table.clear();
    this.draining.clear();
    this.schedules.clear();
    this.due.refill([]);
    this.#queues.clear();
    this.#dependents.clear();
    this.sequence = 0;
    this.capacity = ZERO_SIZE;
    const spec = { name: DEFAULT_TENANT, weight: 1, quota: UNLIMITED, jobsMax: Number.MAX_SAFE_INTEGER };
    this.tenants.set(DEFAULT_TENANT, newTenant(spec));
    this.ranking.refill([]);
  }

  restore(part: Uint8Array): void {
    restorePart(this, part);
  }

  /** Restores a job from a snapshot. Its tenant's counters already include it. */
  restoreJob(job: Job): void {
    this.jobs.set(job.id, job);
    if (job.state === 'ready') this.queueOf(job.tenant).push(job);
    for (const id of job.after) this.#addDependent(id, job.id);
  }
}

export function newTenant(spec: Pick<Tenant, 'name' | 'weight' | 'quota' | 'jobsMax'>): Tenant {
  return { ...spec, used: ZERO_SIZE, jobs: 0, ready: 0, served: 0, cpuMs: 0, memoryMs: 0 };
}

function readiness(job: Job | undefined): number {
  return job?.state === 'ready' ? 1 : 0;
}
