/** The commands of the state machine, their results and their codecs. */
import { type Codec, wire } from '../../../src/index.ts';
import {
  type JobSpec,
  jobSpec,
  type ScheduleSpec,
  scheduleSpec,
  type TenantSpec,
  tenantSpec,
} from '../state/records.ts';
import { type Resources, size } from '../state/resources.ts';

const { flag, list, oneOf, record, text, uint, union } = wire;

/** A worker's report on a finished attempt. */
export interface Report {
  readonly token: number;
  readonly ending: 'done' | 'failed' | 'stopped';
  /** Measured on the worker's monotonic clock. */
  readonly ranMs: number;
}

export const report: Codec<Report> = record<Report>({
  token: uint,
  ending: oneOf<Report['ending']>(['done', 'failed', 'stopped']),
  ranMs: uint,
});

export type Command =
  /** Returns one rejection reason per job, empty if the job is accepted or already was. */
  | { readonly kind: 'submit'; readonly jobs: readonly JobSpec[] }
  | { readonly kind: 'cancel'; readonly job: string }
  /** Requeues a dead job with its attempts reset. */
  | { readonly kind: 'retry'; readonly job: string }
  /** Creates or updates a schedule. */
  | { readonly kind: 'plan'; readonly schedule: ScheduleSpec }
  | { readonly kind: 'unplan'; readonly schedule: string }
  /** Creates or updates a tenant. */
  | { readonly kind: 'tenant'; readonly tenant: TenantSpec }
  /** A draining worker gets no new jobs; its running jobs continue. */
  | { readonly kind: 'drain'; readonly node: number; readonly isDraining: boolean }
  // The remaining commands are issued by the coordinator.
  | { readonly kind: 'join'; readonly node: number; readonly nonce: number; readonly capacity: Resources }
  /** The worker's lease has expired. */
  | { readonly kind: 'lost'; readonly node: number; readonly registration: number }
  /** The worker has missed heartbeats, or has resumed sending them. */
  | { readonly kind: 'silent'; readonly registration: number; readonly isSilent: boolean }
  | { readonly kind: 'ended'; readonly reports: readonly Report[] }
  /** Announces the cluster time in Unix seconds; schedules may be due. */
  | { readonly kind: 'tick'; readonly nowS: number }
  /** The backoff after a failure has elapsed. */
  | { readonly kind: 'wake'; readonly job: string; readonly failures: number }
  /** The tenant has waited too long for its fair share: preempt tenants that exceed theirs. */
  | { readonly kind: 'preempt'; readonly tenant: string };

export type CommandOf<Kind extends Command['kind']> = Extract<Command, { readonly kind: Kind }>;

export const command: Codec<Command> = union<Command>({
  submit: record({ jobs: list(jobSpec) }),
  cancel: record({ job: text }),
  retry: record({ job: text }),
  plan: record({ schedule: scheduleSpec }),
  unplan: record({ schedule: text }),
  tenant: record({ tenant: tenantSpec }),
  drain: record({ node: uint, isDraining: flag }),
  join: record({ node: uint, nonce: uint, capacity: size }),
  lost: record({ node: uint, registration: uint }),
  silent: record({ registration: uint, isSilent: flag }),
  ended: record({ reports: list(report) }),
  tick: record({ nowS: uint }),
  wake: record({ job: text, failures: uint }),
  preempt: record({ tenant: text }),
});

/** One rejection reason per item of the command, empty on success. */
export const rejections: Codec<readonly string[]> = list(text);
