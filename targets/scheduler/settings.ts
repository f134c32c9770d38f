/** Tunable settings. Simulated runs sample small limits and short leases, so that both are exceeded. */
import type { Env, Setting } from '../../src/index.ts';
import { RAFT_SETTINGS } from '../raft/system.ts';

const { reads, applyEntries, snapshotEntries, trailingEntries, batchEntries, segmentBytes, chunkBytes } =
  RAFT_SETTINGS;

export const SETTINGS = {
  reads,
  applyEntries,
  snapshotEntries,
  trailingEntries,
  batchEntries,
  segmentBytes,
  chunkBytes,
  leaseMs: {
    doc: 'a worker stops its jobs after this long without a lease renewal; they are reassigned shortly after',
    default: 1000,
    sampled: [500, 1000],
    min: 100,
  },
  backoffMs: {
    doc: 'delay before the first retry of a job; it doubles with each further failure',
    default: 1000,
    sampled: [20, 200],
    min: 1,
  },
  preemptionTimeoutMs: {
    formerName: 'patienceMs',
    doc: 'how long a tenant waits for its fair share before the jobs of other tenants are preempted',
    default: 1000,
    sampled: [100, 1000],
    min: 1,
  },
  workerCpu: { doc: 'CPU capacity of a worker, in millicores', default: 16_000, min: 1 },
  workerMemory: { doc: 'memory capacity of a worker, in MiB', default: 65_536, min: 1 },
  workerSlots: { doc: 'jobs that a worker runs at a time', default: 64, sampled: [2, 8], min: 1 },
  scheduledRunsPerTick: {
    formerName: 'runsAtOnce',
    doc: 'maximum scheduled runs started by one command; any others follow shortly',
    default: 1000,
    sampled: [3, 20],
    min: 1,
  },
  zoneRules: {
    doc: 'how the schedules client writes the day of a transition: as n, Jn or Mm.w.d',
    default: 'ordinal',
    choices: ['ordinal', 'julian', 'weekday'],
    sampled: { schedules: ['ordinal', 'julian', 'weekday'] },
  },
  administrator: {
    doc: 'whether each schedules client also sends random admin commands and jobs of other tenants',
    default: 'off',
    choices: ['off', 'on'],
    sampled: { schedules: ['off', 'on', 'on', 'on'] },
  },
  retainedJobs: {
    formerName: 'endedKept',
    doc: 'number of finished jobs retained to deduplicate resubmissions',
    default: 100_000,
    sampled: { 'fair-share': [5, 100_000] },
    min: 1,
  },
  retainedLedgerEntries: {
    formerName: 'entriesKept',
    doc: 'number of released leases retained in the ledger',
    default: 100_000,
    sampled: { 'fair-share': [5, 100_000] },
    min: 1,
  },
} as const satisfies Readonly<Record<string, Setting>>;

type OwnName = Exclude<keyof typeof SETTINGS, keyof typeof RAFT_SETTINGS | 'zoneRules' | 'administrator'>;

export type SchedulerSettings = { readonly [Name in OwnName]: number };

export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): SchedulerSettings {
  return settings as unknown as SchedulerSettings;
}
