/**
 * Chooses the next job and its worker. The tenant with the lowest weighted dominant share is served first,
 * with its highest-priority ready job. A tenant at its quota waits until one of its own jobs finishes (Ghodsi
 * et al., "Dominant Resource Fairness", NSDI 2011, algorithm 1).
 */
import type { Job, Tenant, WorkerRecord } from '../state/records.ts';
import { fits } from '../state/resources.ts';
import type { Tables } from '../state/tables.ts';
import type { Jobs } from './jobs.ts';

/** After skipping this many tenants whose next job fits nowhere, the cluster is treated as full. */
const SKIPPED_MAX = 8;

export class Placement {
  protected readonly tables: Tables;
  readonly #jobs: Jobs;

  constructor(tables: Tables, jobs: Jobs) {
    this.tables = tables;
    this.#jobs = jobs;
  }

  /** Starts every job that can start now. */
  run(): void {
    const { ranking } = this.tables;
    const skipped: Tenant[] = [];
    while (skipped.length < SKIPPED_MAX && this.#hasFreeSlot()) {
      const tenant = ranking.first;
      if (tenant === undefined) break;
      ranking.pop();
      const job = this.tables.queueOf(tenant.name).first!;
      // The tenant re-enters the ranking when its record next changes.
      if (!this.isWithinQuota(tenant, job)) continue;
      const worker = this.workerFor(job);
      if (worker === undefined) skipped.push(tenant);
      else this.#jobs.start(job, worker);
    }
    for (const tenant of skipped) ranking.push(tenant);
  }

  /** Tenants with a ready job that is within quota but not placed, lowest weighted share first. Read-only. */
  blocked(): readonly string[] {
    const { ranking } = this.tables;
    const waiting: Tenant[] = [];
    while (waiting.length < SKIPPED_MAX && ranking.first !== undefined) {
      const tenant = ranking.first;
      ranking.pop();
      if (this.isWithinQuota(tenant, this.tables.queueOf(tenant.name).first!)) waiting.push(tenant);
    }
    for (const tenant of waiting) ranking.push(tenant);
    return waiting.map(({ name }) => name);
  }

  #hasFreeSlot(): boolean {
    for (const worker of this.tables.workers.values())
      if (worker.used.slots < worker.capacity.slots && this.tables.takesJobs(worker)) return true;
    return false;
  }

  protected isWithinQuota(tenant: Tenant, { size }: Job): boolean {
    return fits(tenant.quota, tenant.used, size);
  }

  /** The worker with the most free slots that fits the job. The lowest node number breaks ties. */
  protected workerFor({ size }: Job): WorkerRecord | undefined {
    let best: WorkerRecord | undefined;
    let mostFree = 0;
    for (const worker of this.tables.workers.values()) {
      const free = worker.capacity.slots - worker.used.slots;
      const isBetter =
        free > mostFree || (free === mostFree && best !== undefined && worker.node < best.node);
      if (!isBetter || !this.tables.takesJobs(worker)) continue;
      if (!fits(worker.capacity, worker.used, size)) continue;
      best = worker;
      mostFree = free;
    }
    return best;
  }
}
