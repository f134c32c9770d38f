/** The target's settings, and their mapping to the Raft and store configurations. */
import type { Setting, Settings } from '../../src/index.ts';
import { CONFIG, type RaftConfig } from './consensus/config.ts';
import { STORE_CONFIG, type StoreConfig } from './store/config.ts';

export const SETTINGS = {
  reads: {
    doc: 'how the leader confirms its leadership for a read: a ReadIndex heartbeat round, or a leader lease',
    default: 'round',
    sampled: ['round', 'lease'],
    choices: ['round', 'lease'],
  },
  applyEntries: {
    doc: 'maximum entries applied before yielding to the event loop',
    default: CONFIG.applyEntries,
    sampled: [1, 5, CONFIG.applyEntries],
    min: 1,
  },
  snapshotEntries: {
    doc: 'minimum entries between snapshots',
    default: CONFIG.snapshotEntries,
    sampled: [16, 64, 1000],
    min: 1,
  },
  trailingEntries: {
    doc: 'entries retained in memory after log compaction, for lagging followers',
    default: CONFIG.trailingEntries,
    sampled: [0, 16, 1000],
  },
  batchEntries: {
    doc: 'maximum entries per AppendEntries message',
    default: CONFIG.batchEntries,
    sampled: [2, CONFIG.batchEntries],
    min: 1,
  },
  pendingEntries: {
    doc: 'maximum unapplied entries before the leader rejects proposals as busy',
    default: CONFIG.pendingEntries,
    sampled: [4, CONFIG.pendingEntries, CONFIG.pendingEntries],
    min: 1,
  },
  segmentBytes: {
    doc: 'size of a WAL segment',
    default: CONFIG.segmentBytes,
    sampled: [300, 10_000, CONFIG.segmentBytes],
    min: 1,
  },
  chunkBytes: {
    doc: 'size of an InstallSnapshot chunk',
    default: CONFIG.chunkBytes,
    sampled: [100, CONFIG.chunkBytes],
    min: 1,
  },
  retainedRevisions: {
    formerName: 'revisionsKept',
    doc: 'past revisions retained for reads and watches',
    default: STORE_CONFIG.retainedRevisions,
    sampled: [10, 300, STORE_CONFIG.retainedRevisions],
  },
  blockBytes: {
    doc: 'size at which a block of the B+-trees splits',
    default: STORE_CONFIG.blockBytes,
    sampled: [128, STORE_CONFIG.blockBytes],
    min: 64,
  },
  partBytes: {
    doc: 'size of one part of a snapshot of the store',
    default: STORE_CONFIG.partBytes,
    sampled: [64, STORE_CONFIG.partBytes],
    min: 1,
  },
  sweepChanges: {
    doc: 'compacted versions that are garbage-collected at a time',
    default: STORE_CONFIG.sweepChanges,
    sampled: [2, STORE_CONFIG.sweepChanges],
    min: 1,
  },
  prefetchKeys: {
    doc: "number of keys from which a batch of requests prefetches them into the processor's cache",
    default: STORE_CONFIG.prefetchKeys,
    sampled: [0, STORE_CONFIG.prefetchKeys],
  },
} as const satisfies Record<string, Setting>;

const SESSIONS_MAX = 4096;
/** For the workloads that show a command that is applied twice. */
const WITH_EVICTIONS = [2, SESSIONS_MAX] as const;

/** Settings of the workload clients and their sessions. Targets that embed Raft do not include them. */
export const CLIENT_SETTINGS = {
  sessionsMax: {
    doc: 'client sessions beyond which the least recently used one is evicted; must never change for a group',
    default: SESSIONS_MAX,
    sampled: { append: WITH_EVICTIONS, counter: WITH_EVICTIONS, bank: WITH_EVICTIONS },
    min: 1,
  },
  dequeueChoices: {
    doc: 'how many of the first values a queue client may choose from after a conflict',
    default: 64,
    retired: true,
  },
  requests: {
    doc:
      'plain: the simplest request for each operation; varied: batches, ordered comparisons, rollbacks, ' +
      'range deletes, counts, small pages, incremental backups and leadership transfers',
    default: 'plain',
    choices: ['plain', 'varied'],
    sampled: ['plain', 'plain', 'varied'],
  },
} as const satisfies Readonly<Record<string, Setting>>;

/** Settings of scheduled backups. Targets that embed Raft do not include them. */
export const BACKUP_SETTINGS = {
  backupIntervalMs: {
    doc: 'time between the scheduled backups of a node; 0 disables them',
    default: 0,
    sampled: { backup: [0, 500, 2000] },
  },
  backupIncrementals: {
    doc: 'incremental backups between two full scheduled backups',
    default: 23,
    sampled: { backup: [0, 2, 23] },
  },
  backupsRetained: {
    doc: 'full scheduled backups that a node retains, each with its incremental backups',
    default: 3,
    sampled: { backup: [1, 3] },
    min: 1,
  },
} as const satisfies Readonly<Record<string, Setting>>;

export interface BackupPlan {
  readonly intervalMs: number;
  readonly incrementals: number;
  readonly retained: number;
}

export function backupPlanOf(settings: Settings): BackupPlan {
  const numberOf = (name: keyof typeof BACKUP_SETTINGS) =>
    Number(settings[name] ?? BACKUP_SETTINGS[name].default);
  return {
    intervalMs: numberOf('backupIntervalMs'),
    incrementals: numberOf('backupIncrementals'),
    retained: numberOf('backupsRetained'),
  };
}

/** Overrides the fields of `config` that have a setting. Targets that embed Raft may declare only some. */
function withOverrides<C extends object>(settings: Settings, config: C): C {
  return { ...config, ...Object.fromEntries(Object.entries(settings).filter(([name]) => name in config)) };
}

export function configOf(settings: Settings): RaftConfig {
  return { ...withOverrides(settings, CONFIG), leaseReads: settings.reads === 'lease' };
}

export function sessionsMaxOf({ sessionsMax = SESSIONS_MAX }: Settings): number {
  return Number(sessionsMax);
}

export function storeConfigOf(settings: Settings): StoreConfig {
  return withOverrides(settings, STORE_CONFIG);
}
