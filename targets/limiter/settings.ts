/** Settings. Simulated runs sample small values, so that tokens are leased and leases expire frequently. */
import type { Env, Setting } from '../../src/index.ts';

export const SETTINGS = {
  leaseMs: {
    doc: 'how long a node may spend leased tokens without a renewal; a new coordinator waits this long',
    default: 500,
    sampled: [200, 500],
    min: 50,
  },
  hotPerS: {
    doc: 'permits per second for a key above which a node leases tokens in advance',
    default: 200,
    sampled: [1, 10, 200],
    min: 1,
  },
  windowBuckets: {
    formerName: 'windowParts',
    doc: 'number of buckets in a sliding window; 0 tracks each permit, which takes more memory',
    default: 20,
    sampled: [0, 5, 20],
  },
  driftPpm: {
    doc: 'upper bound on the drift of monotonic clocks, in parts per million',
    default: 500,
    // Simulated clocks drift by up to 1%.
    sampled: [10_000],
    min: 0,
  },
  snapshotEntries: {
    doc: 'minimum ledger entries between snapshots',
    default: 1000,
    sampled: [16, 64, 1000],
    min: 1,
  },
  segmentBytes: {
    doc: 'size of a segment of the usage journal',
    default: 1 << 20,
    sampled: [256, 1 << 20],
    min: 64,
  },
  limitChanges: { doc: 'when a changed limit starts to refill', default: 'after-grace', retired: true },
  sweepKeys: {
    doc: 'budgets examined for eviction every 50 ms, plus two for each new one',
    default: 1000,
    sampled: [4, 1000],
    min: 1,
  },
  ledgerSweepTicks: {
    doc: 'ledger ticks of about a second between evictions of refilled quotas; must be equal on all nodes',
    default: 60,
    sampled: [2, 60],
    min: 1,
  },
  background: {
    doc: 'whether the slots and usage clients also send random rate limit requests and admin commands',
    default: 'none',
    choices: ['none', 'requests'],
    sampled: { slots: ['none', 'requests'], usage: ['none', 'requests', 'requests'] },
  },
  decisions: {
    doc: 'who decides requests for hot keys: the nodes, or the clients of the permits workload themselves',
    default: 'nodes',
    choices: ['nodes', 'clients'],
    sampled: ['nodes', 'nodes', 'clients'],
  },
  backpressure: {
    doc: 'adaptive: admit only as many queries as the database can serve in time; none: admit all',
    default: 'adaptive',
    choices: ['adaptive', 'none'],
  },
} as const satisfies Readonly<Record<string, Setting>>;

type NumberName = Exclude<
  keyof typeof SETTINGS,
  'backpressure' | 'decisions' | 'background' | 'limitChanges'
>;

export type LimiterSettings = { readonly [Name in NumberName]: number } & {
  readonly backpressure: string;
  readonly decisions: string;
};

/** Interval at which a gate updates its demand estimates and checks for timeouts. */
export const TICK_MS = 50;

/** The settings in the form that a node's components use. */
export function configOf(env: Pick<Env<never>, 'settings'>) {
  const { leaseMs, hotPerS, windowBuckets, sweepKeys, ledgerSweepTicks, driftPpm } = settingsOf(env);
  return { leaseMs, hotPerS, windowBuckets, sweepKeys, ledgerSweepTicks, driftRatio: driftPpm / 1e6 };
}

export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): LimiterSettings {
  return settings as unknown as LimiterSettings;
}
