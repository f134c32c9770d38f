/** Tunable settings. Simulated runs use fast pod starts and short watch histories. */
import type { Env, Setting } from '../../src/index.ts';
import { RAFT_SETTINGS } from '../raft/system.ts';

const OWN = {
  watchCacheSize: {
    formerName: 'eventsKept',
    doc: 'number of object changes that the API server retains for watches',
    default: 10_000,
    sampled: [5, 50, 10_000],
    min: 1,
  },
  watchBatchEvents: {
    doc: 'maximum events in one response to a watch',
    default: 500,
    sampled: [3, 500],
    min: 1,
  },
  backupChunkBytes: {
    doc: 'size at which a backup continues in a new file',
    default: 1 << 20,
    sampled: [200, 1 << 20],
    min: 1,
  },
  migrationBatchRows: {
    doc: 'maximum rows that a migration rewrites in one transaction',
    default: 100,
    sampled: [4, 100],
    min: 1,
  },
  replaceAfterSeconds: {
    doc: "how long a member of the workloads' database may be not ready before it is replaced",
    default: 3,
    sampled: [1, 3],
    min: 1,
  },
  leaseMs: {
    doc: "duration of the operator's leader election lease",
    default: 5000,
    sampled: [1500, 3000],
    min: 100,
  },
  resyncMs: {
    doc: 'interval between full relists, which repair events that a watch has missed',
    default: 10_000,
    sampled: [3000, 6000],
    min: 100,
  },
  nodeGraceMs: {
    doc: "a node's pods become not ready after one to two times this long without a heartbeat",
    default: 5000,
    sampled: [500, 2000],
    min: 100,
  },
  clientTimeoutMs: {
    doc: 'how long a client outside the cluster waits for an API server, before it tries the next or gives up',
    default: 2000,
    sampled: [2000, 500],
    min: 1,
  },
  podStartMs: {
    doc: 'pod startup delay, which models the image pull',
    default: 1000,
    sampled: [10, 300],
  },
} as const satisfies Record<string, Setting>;

/** The databases are `raft` clusters and take that target's settings. */
export const SETTINGS: Readonly<Record<string, Setting>> = {
  ...RAFT_SETTINGS,
  ...OWN,
  operators: {
    doc: 'whether the nodes run operators; turn it off to use an external one',
    default: 'on',
    choices: ['on', 'off'],
  },
  background: {
    doc: 'what test clients do besides the workload: check the HTTP API, or edit a second database at random',
    default: 'none',
    choices: ['none', 'conformance', 'database'],
    sampled: ['none', 'conformance', 'database'],
  },
};

export type OperatorSettings = { readonly [Name in keyof typeof OWN | 'snapshotEntries']: number };

export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): OperatorSettings {
  return settings as unknown as OperatorSettings;
}
