/**
 * The records of the replicated state. They are immutable: an update creates a new record. A snapshot is
 * therefore a list of references, and an identity comparison shows whether a record is current.
 */
import { type Codec, wire } from '../../../src/index.ts';
import { type Resources, size } from './resources.ts';

const { flag, list, oneOf, record, text, uint } = wire;

/** A job as submitted by its tenant. */
export interface JobSpec {
  /** Idempotency key, chosen by the tenant: a resubmission under the same id is the same job. */
  readonly id: string;
  readonly tenant: string;
  /** The name of the task to run: see `worker/tasks.ts`. */
  readonly task: string;
  readonly input: string;
  readonly size: Resources;
  /** Among a tenant's ready jobs, the highest priority starts first. */
  readonly priority: number;
  /** Ids of the jobs that must succeed first. */
  readonly after: readonly string[];
  /** The job is dead after this many failed attempts. */
  readonly attempts: number;
}

/**
 * `blocked`: waiting for dependencies. `resting`: in backoff between attempts. The last three are terminal.
 */
export type JobState = 'blocked' | 'ready' | 'running' | 'resting' | 'done' | 'dead' | 'cancelled';

export interface Job extends JobSpec {
  /** Admission order. Among jobs of equal priority, the lowest starts first. */
  readonly number: number;
  readonly state: JobState;
  readonly failures: number;
  /** Fencing token of its last lease, or 0 if it has had none. */
  readonly token: number;
  /** The number of jobs in `after` that have not succeeded yet. */
  readonly blockers: number;
}

/** The exclusive assignment of a job to a worker, until the lease is released. */
export interface Lease {
  /** Fencing token. Increases monotonically across all leases. */
  readonly token: number;
  readonly job: string;
  readonly tenant: string;
  readonly node: number;
  readonly size: Resources;
  /** The worker has been ordered to stop. The job's resources stay allocated until it confirms. */
  readonly isRevoked: boolean;
}

/** A registered worker. `node` is its 1-based index in `Env.nodes`. */
export interface WorkerRecord {
  readonly node: number;
  /**
   * An incarnation has two ids: the worker picks `nonce`, and the cluster assigns an increasing
   * `registration`.
   */
  readonly nonce: number;
  readonly registration: number;
  readonly capacity: Resources;
  readonly used: Resources;
  /** The worker has missed heartbeats, and gets no new jobs until they resume. */
  readonly isSilent: boolean;
}

/** A tenant's limits, and its weight for fair sharing under contention. */
export interface TenantSpec {
  readonly name: string;
  readonly weight: number;
  /** Limit on the total size of its running jobs. */
  readonly quota: Resources;
  /** Limit on the number of its unfinished jobs. */
  readonly jobsMax: number;
}

export interface Tenant extends TenantSpec {
  readonly used: Resources;
  readonly jobs: number;
  readonly ready: number;
  /** Token of its most recent lease. */
  readonly served: number;
  /** Cumulative usage, in millicore-milliseconds and MiB-milliseconds. */
  readonly cpuMs: number;
  readonly memoryMs: number;
}

/** How a lease ended. `refused`: the worker no longer held the job. `lost`: the lease expired. */
export type Ending = 'done' | 'failed' | 'stopped' | 'refused' | 'lost';

/** Ledger entry for a released lease. An entry with the ending `done` is the job's effect. */
export interface LedgerEntry {
  /** From the same sequence as tokens, so lease starts and ends are totally ordered. */
  readonly number: number;
  readonly token: number;
  readonly job: string;
  readonly tenant: string;
  readonly node: number;
  readonly size: Resources;
  readonly ending: Ending;
  readonly ranMs: number;
}

/** A cron schedule and the template for its jobs. */
export interface ScheduleSpec extends Omit<JobSpec, 'after'> {
  /** See `cron/expression.ts` and `cron/zone.ts`. */
  readonly line: string;
  readonly zone: string;
  /** Runs are due only after this time, in Unix seconds. */
  readonly fromS: number;
  /** Catch-up policy for runs missed during an outage: run each of them, or one in their place. */
  readonly missed: Missed;
}

export type Missed = 'all' | 'once';

export interface Schedule extends ScheduleSpec {
  /** Times of the last and the next run, in Unix seconds; 0 if there is none. */
  readonly lastS: number;
  readonly dueS: number;
}

const specFields = {
  id: text,
  tenant: text,
  task: text,
  input: text,
  size,
  priority: uint,
  after: list(text),
  attempts: uint,
} as const;

export const jobSpec: Codec<JobSpec> = record<JobSpec>(specFields);

export const JOB_STATES: readonly JobState[] = [
  'blocked',
  'ready',
  'running',
  'resting',
  'done',
  'dead',
  'cancelled',
];

export const job: Codec<Job> = record<Job>({
  ...specFields,
  number: uint,
  state: oneOf(JOB_STATES),
  failures: uint,
  token: uint,
  blockers: uint,
});

export const lease: Codec<Lease> = record<Lease>({
  token: uint,
  job: text,
  tenant: text,
  node: uint,
  size,
  isRevoked: flag,
});

export const worker: Codec<WorkerRecord> = record<WorkerRecord>({
  node: uint,
  nonce: uint,
  registration: uint,
  capacity: size,
  used: size,
  isSilent: flag,
});

const { after: _, ...templateFields } = specFields;

const scheduleFields = {
  ...templateFields,
  line: text,
  zone: text,
  fromS: uint,
  missed: oneOf<Missed>(['all', 'once']),
} as const;

export const scheduleSpec: Codec<ScheduleSpec> = record<ScheduleSpec>(scheduleFields);

export const schedule: Codec<Schedule> = record<Schedule>({ ...scheduleFields, lastS: uint, dueS: uint });

const tenantFields = { name: text, weight: uint, quota: size, jobsMax: uint } as const;

export const tenantSpec: Codec<TenantSpec> = record<TenantSpec>(tenantFields);

export const tenant: Codec<Tenant> = record<Tenant>({
  ...tenantFields,
  used: size,
  jobs: uint,
  ready: uint,
  served: uint,
  cpuMs: uint,
  memoryMs: uint,
});

export const ENDINGS: readonly Ending[] = ['done', 'failed', 'stopped', 'refused', 'lost'];

export const entry: Codec<LedgerEntry> = record<LedgerEntry>({
  number: uint,
  token: uint,
  job: text,
  tenant: text,
  node: uint,
  size,
  ending: oneOf(ENDINGS),
  ranMs: uint,
});
