/** Read-only queries and their responses. */
import { type Codec, wire } from '../../../src/index.ts';
import {
  entry,
  JOB_STATES,
  type JobState,
  type Lease,
  type LedgerEntry,
  lease,
  type Tenant,
  tenant,
} from '../state/records.ts';

const { float, list, oneOf, record, text, uint, union } = wire;

export type Query =
  /** A job's state. As a long poll, it returns when the job finishes. */
  | { readonly kind: 'job'; readonly job: string }
  /** All retained jobs and leases, with their outcomes. */
  | { readonly kind: 'ledger' }
  /** The runs of a schedule. */
  | { readonly kind: 'runs'; readonly schedule: string }
  /** Each tenant's current share of the cluster. */
  | { readonly kind: 'shares' }
  /** The number of leases that a worker holds. */
  | { readonly kind: 'worker'; readonly node: number };

export const queryCodec: Codec<Query> = union<Query>({
  job: record({ job: text }),
  ledger: record({}),
  runs: record({ schedule: text }),
  shares: record({}),
  worker: record({ node: uint }),
});

/** Summary of a job. */
export interface JobSummary {
  readonly id: string;
  /** Admission order, from the same sequence as fencing tokens. */
  readonly number: number;
  readonly state: JobState;
}

/** One run of a schedule. `atS` is its scheduled time in Unix seconds. */
export interface PlannedRun {
  readonly atS: number;
  readonly state: JobState;
}

/** A tenant's dominant share. `next` is what its next job would add, or 0 if none is eligible to start. */
export interface Share {
  readonly name: string;
  readonly weight: number;
  readonly share: number;
  readonly next: number;
}

export type QueryResult =
  | { readonly kind: 'job'; readonly state: JobState | 'unknown'; readonly token: number }
  /** `open` is the number of unfinished jobs. */
  | {
      readonly kind: 'ledger';
      readonly open: number;
      readonly jobs: readonly JobSummary[];
      readonly leases: readonly Lease[];
      readonly entries: readonly LedgerEntry[];
      readonly tenants: readonly Tenant[];
    }
  /** `dueS` is the time of the next run, or 0. */
  | { readonly kind: 'runs'; readonly dueS: number; readonly runs: readonly PlannedRun[] }
  /** `open` is the number of unfinished jobs. */
  | { readonly kind: 'shares'; readonly open: number; readonly shares: readonly Share[] }
  | { readonly kind: 'worker'; readonly leases: number };

const jobSummary: Codec<JobSummary> = record<JobSummary>({
  id: text,
  number: uint,
  state: oneOf(JOB_STATES),
});

export const result: Codec<QueryResult> = union<QueryResult>({
  job: record({ state: oneOf<JobState | 'unknown'>([...JOB_STATES, 'unknown']), token: uint }),
  ledger: record({
    open: uint,
    jobs: list(jobSummary),
    leases: list(lease),
    entries: list(entry),
    tenants: list(tenant),
  }),
  runs: record({ dueS: uint, runs: list(record<PlannedRun>({ atS: uint, state: oneOf(JOB_STATES) })) }),
  shares: record({
    open: uint,
    shares: list(record<Share>({ name: text, weight: uint, share: float, next: float })),
  }),
  worker: record({ leases: uint }),
});
