/**
 * The job lifecycle: admission, leasing to a worker, completion, retry and permanent failure. A job has one
 * lease at a time and only its holder can complete the job; a report with a stale fencing token is ignored.
 */
import type { Ending, Job, JobSpec, Lease, WorkerRecord } from '../state/records.ts';
import type { Tables } from '../state/tables.ts';
import { jobRejection } from './admission.ts';
import type { Report } from './commands.ts';

/** Events since the coordinator last collected them. It forwards them to workers and clients. */
export interface JobEvents {
  started: Lease[];
  revoked: Lease[];
  released: Lease[];
  resting: Job[];
  ended: string[];
}

export function noEvents(): JobEvents {
  return { started: [], revoked: [], released: [], resting: [], ended: [] };
}

export class Jobs {
  protected readonly tables: Tables;
  events: JobEvents = noEvents();

  constructor(tables: Tables) {
    this.tables = tables;
  }

  /** Returns the rejection reason, or an empty string if the job is accepted or is a resubmission. */
  submit(spec: JobSpec): string {
    const known = this.known(spec.id);
    if (known !== undefined) return isSame(known, spec) ? '' : `job ${spec.id}: another job has this id`;
    const rejection = jobRejection(this.tables, spec);
    if (rejection === '') this.enqueue(spec);
    return rejection;
  }

  /** Adds the job without admission control. */
  enqueue(spec: JobSpec): void {
    const { id, tenant, task, input, size, priority, after, attempts } = spec;
    const blockers = this.blockersOf(spec);
    const state = blockers === 0 ? 'ready' : 'blocked';
    // Fields are listed explicitly because spreading an object and then adding properties is slow.
    this.tables.putJob({
      id,
      tenant,
      task,
      input,
      size,
      priority,
      after,
      attempts,
      number: this.tables.next(),
      state,
      failures: 0,
      token: 0,
      blockers,
    });
  }

  protected known(id: string): Job | undefined {
    return this.tables.jobs.get(id) ?? this.tables.ended.get(id);
  }

  /** The number of dependencies that have not finished. */
  protected blockersOf({ after }: JobSpec): number {
    return after.filter((id) => this.tables.jobs.has(id)).length;
  }

  /** After this the job cannot take effect. Returns a rejection reason if it is unknown, done or dead. */
  cancel(id: string): string {
    const job = this.tables.jobs.get(id);
    if (job === undefined) {
      if (this.tables.ended.get(id)?.state === 'cancelled') return '';
      return this.tables.ended.has(id) ? `job ${id} has ended already` : `there is no job ${id}`;
    }
    if (job.state === 'running') this.revoke(this.tables.leases.get(job.token)!);
    this.end(job, 'cancelled');
    return '';
  }

  /** Requeues a dead job. Its dependents failed with it and must be retried separately. */
  retry(id: string): string {
    const job = this.tables.ended.get(id);
    if (job?.state !== 'dead') return `job ${id} is not dead, so it cannot be retried`;
    const rejection = jobRejection(this.tables, job);
    if (rejection !== '') return rejection;
    this.tables.ended.delete(id);
    this.enqueue(job);
    return '';
  }

  // ---- leases -----------------------------------------------------------------------------------

  start(job: Job, { node }: WorkerRecord): void {
    const { id, tenant, size } = job;
    const lease = { token: this.tables.next(), job: id, tenant, node, size, isRevoked: false };
    this.tables.putLease(lease);
    this.tables.putJob({ ...job, state: 'running', token: lease.token });
    this.events.started.push(lease);
  }

  /** Instructs the worker to stop. The job is not reassigned until the lease is released. */
  revoke(lease: Lease): void {
    if (lease.isRevoked) return;
    this.tables.putLease({ ...lease, isRevoked: true });
    this.events.revoked.push(lease);
  }

  /** Applies a worker's report. It changes the job only if its token is that of the job's current lease. */
  report(report: Report): void {
    const lease = this.tables.leases.get(report.token);
    if (lease === undefined) return;
    const job = this.tables.jobs.get(lease.job);
    const isHeld = job?.token === lease.token;
    this.release(lease, isHeld ? report.ending : 'refused', report.ranMs);
    if (isHeld) this.#settle(job, report.ending);
  }

  /** The lease has expired, so the worker has stopped by itself. Requeues the job. */
  lose(lease: Lease): void {
    const job = this.tables.jobs.get(lease.job);
    this.release(lease, 'lost', 0);
    if (job?.token === lease.token) this.tables.putJob({ ...job, state: 'ready' });
  }

  protected release(lease: Lease, ending: Ending, ranMs: number): void {
    const { token, job, tenant: name, node, size } = lease;
    this.tables.dropLease(lease);
    this.tables.putEntry({
      number: this.tables.next(),
      token,
      job,
      tenant: name,
      node,
      size,
      ending,
      ranMs,
    });
    this.charge(lease, ranMs);
    this.events.released.push(lease);
  }

  protected charge({ tenant: name, size }: Lease, ranMs: number): void {
    const tenant = this.tables.tenants.get(name)!;
    const cpuMs = tenant.cpuMs + size.cpu * ranMs;
    const memoryMs = tenant.memoryMs + size.memory * ranMs;
    this.tables.putTenant({ ...tenant, cpuMs, memoryMs });
  }

  // ---- completion ----------------------------------------------------------------------------------

  #settle(job: Job, ending: Report['ending']): void {
    if (ending === 'done') this.end(job, 'done');
    else if (ending === 'stopped') this.tables.putJob({ ...job, state: 'ready' });
    else if (job.failures + 1 >= job.attempts) this.end({ ...job, failures: job.failures + 1 }, 'dead');
    else {
      const resting: Job = { ...job, state: 'resting', failures: job.failures + 1 };
      this.tables.putJob(resting);
      this.events.resting.push(resting);
    }
  }

  /** Ends the backoff that followed the given failure. */
  wake(id: string, failures: number): void {
    const job = this.tables.jobs.get(id);
    if (job?.state === 'resting' && job.failures === failures) this.tables.putJob({ ...job, state: 'ready' });
  }

  /** Finishes the job. Success unblocks its dependents; any other outcome fails them transitively. */
  protected end(first: Job, state: 'done' | 'dead' | 'cancelled'): void {
    const ending = [{ job: first, state }];
    for (const { job, state } of ending) {
      // A job is listed more than once if several of its dependencies failed.
      if (!this.tables.jobs.has(job.id)) continue;
      this.events.ended.push(job.id);
      for (const id of this.tables.endJob(job, state)) {
        const dependent = this.tables.jobs.get(id);
        if (dependent?.state !== 'blocked') continue;
        if (state === 'done') this.#unblock(dependent);
        else ending.push({ job: dependent, state: 'dead' });
      }
    }
  }

  #unblock(job: Job): void {
    const blockers = job.blockers - 1;
    this.tables.putJob({ ...job, blockers, state: this.isFree(blockers) ? 'ready' : 'blocked' });
  }

  /** Whether a job with this many unfinished dependencies can start. */
  protected isFree(blockers: number): boolean {
    return blockers === 0;
  }
}

/** Whether the spec is a resubmission of the same job. */
function isSame(job: Job, { tenant, task, input, size, priority, after, attempts }: JobSpec): boolean {
  return (
    job.tenant === tenant &&
    job.task === task &&
    job.input === input &&
    job.size.cpu === size.cpu &&
    job.size.memory === size.memory &&
    job.size.slots === size.slots &&
    job.priority === priority &&
    job.attempts === attempts &&
    job.after.join('\n') === after.join('\n')
  );
}
