/** The scheduler's record of its jobs and leases, as returned by the `ledger` operation. */
import { isRecord } from '../../src/index.ts';

/** A job's assignment to a worker. All numbers come from one sequence, so they give the order of events. */
export interface LeaseRow {
  readonly job: string;
  readonly tenant: string;
  /** Worker number, from 1. */
  readonly node: number;
  /** Sequence number of the lease's start. */
  readonly token: number;
  /** Sequence number of its end; null if it has not ended. */
  readonly until: number | null;
  /** `done`: the job has taken effect. */
  readonly ending: string | null;
  readonly cpu: number;
  readonly memory: number;
  readonly ranMs: number;
}

export interface JobRow {
  readonly id: string;
  /** Sequence number of the job's admission. */
  readonly number: number;
  readonly state: string;
}

export interface Charge {
  readonly cpuMs: number;
  readonly memoryMs: number;
}

export interface Ledger {
  readonly jobs: readonly JobRow[];
  readonly leases: readonly LeaseRow[];
  /** Total usage by tenant. */
  readonly charged: Readonly<Record<string, Charge>>;
}

/** Terminal states. */
export const ENDS: readonly string[] = ['done', 'dead', 'cancelled'];

/** The latest event of any lease. If two ledgers agree on it, the system has made no progress. */
export function latestOf({ leases }: Ledger): number {
  return leases.reduce((latest, { token, until }) => Math.max(latest, token, until ?? 0), 0);
}

/** Undefined if the value is not a ledger. */
export function ledgerOf(value: unknown): Ledger | undefined {
  if (!isRecord(value)) return undefined;
  const { jobs, leases, charged } = value;
  const fits =
    Array.isArray(jobs) &&
    jobs.every(isJob) &&
    Array.isArray(leases) &&
    leases.every(isLease) &&
    isRecord(charged) &&
    Object.values(charged).every((each) => isRecord(each) && areNumbers(each, ['cpuMs', 'memoryMs']));
  return fits ? (value as unknown as Ledger) : undefined;
}

function isJob(value: unknown): boolean {
  return isRecord(value) && areTexts(value, ['id', 'state']) && areNumbers(value, ['number']);
}

function isLease(value: unknown): boolean {
  if (!isRecord(value) || !areTexts(value, ['job', 'tenant'])) return false;
  const { until, ending } = value;
  const isOpen = until === null && ending === null;
  const isEnded = typeof until === 'number' && typeof ending === 'string';
  return (isOpen || isEnded) && areNumbers(value, ['node', 'token', 'cpu', 'memory', 'ranMs']);
}

export function areTexts(value: Readonly<Record<string, unknown>>, names: readonly string[]): boolean {
  return names.every((name) => typeof value[name] === 'string');
}

export function areNumbers(value: Readonly<Record<string, unknown>>, names: readonly string[]): boolean {
  return names.every((name) => Number.isFinite(value[name]));
}
