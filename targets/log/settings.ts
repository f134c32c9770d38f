/**
 * The target's settings. Simulated runs pick small sizes, so that segments roll and followers lag within
 * seconds.
 */
import type { Env, Setting } from '../../src/index.ts';
import { SCAN_BYTES } from './storage/segment-scan.ts';

export const SETTINGS = {
  replicas: {
    formerName: 'copies',
    doc: 'replication factor, capped at the number of nodes',
    default: 3,
    sampled: [3, 3, 2, 5],
    min: 1,
  },
  minIsr: {
    formerName: 'copiesMin',
    doc: 'minimum in-sync replicas for a write to commit, capped at the replication factor',
    default: 2,
    sampled: [2, 2, 1],
    min: 1,
  },
  flush: {
    doc:
      'before-ack: fsync before acknowledging; background: acknowledge from the page cache, which ' +
      'survives a process crash but not a power failure',
    default: 'before-ack',
    choices: ['before-ack', 'background'],
  },
  segmentBytes: {
    doc: 'size of a log segment',
    default: 64 << 20,
    sampled: [500, 5000, 64 << 20],
    min: 1,
  },
  indexBytes: {
    doc: 'bytes between entries of the sparse index',
    default: 4096,
    sampled: [100, 4096],
    min: 1,
  },
  scanBytes: {
    doc: 'size of the reads with which recovery scans a segment',
    default: SCAN_BYTES,
    sampled: [256, SCAN_BYTES, SCAN_BYTES],
    min: 64,
  },
  cacheBytes: {
    doc: 'size of the in-memory tail of each partition',
    default: 8 << 20,
    sampled: [0, 1000, 8 << 20],
  },
  batchBytes: {
    doc: 'maximum size of a batch',
    default: 8 << 20,
    min: 1,
  },
  retentionBytes: {
    doc: 'size above which a partition drops its oldest segments; 0 for no limit',
    default: 0,
  },
  retentionMs: {
    doc: 'age at which segments are dropped; 0 for no limit',
    default: 0,
  },
  tombstoneMs: {
    doc: 'how long a compacted topic retains tombstones; a slower consumer must restart from the beginning',
    default: 86_400_000,
    sampled: [0, 1000, 86_400_000],
  },
  quotaBytes: {
    doc: 'bytes per second that a client may produce and fetch on each broker; 0 for no limit',
    default: 0,
    sampled: [0, 0, 200_000],
  },
  transactionMs: {
    doc: 'timeout after which an open transaction is aborted',
    default: 60_000,
    sampled: [500, 3000],
    min: 1,
  },
  requestTimeoutMaxMs: {
    doc: 'upper bound of the request timeout, which starts at 400 ms and doubles when a response arrives late',
    default: 3200,
    sampled: [3200, 400],
    min: 400,
  },
  createIntervalMs: {
    doc: "minimum interval between a broker's proposals to create the same topic",
    default: 200,
    sampled: [200, 0],
  },
  standbyDelayMs: {
    doc: 'how long a group coordinator delays its response to a member that is far back in line for a partition',
    default: 250,
    sampled: [250, 0],
  },
  resync: {
    doc: 'a returning follower always allows for records that were dropped or lost',
    default: 'partial-logs',
    retired: true,
  },
  resend: {
    doc: 'a producer always resends a rejected batch that was sent before its predecessor completed',
    default: 'if-early',
    retired: true,
  },
} as const satisfies Readonly<Record<string, Setting>>;

/** Settings of the workloads only. Targets that embed the broker do not include them. */
export const CLIENT_SETTINGS = {
  pollBytes: {
    doc: 'fetch size of the log workload; a larger batch is still returned whole',
    default: 1 << 20,
    sampled: [50, 1 << 20, 1 << 20],
    min: 1,
  },
  lockTimeoutMs: {
    doc:
      'how long a queue or bank client waits for the partition lock before it fails, at most half of ' +
      '--op-timeout; 0 for no other limit',
    default: 2000,
    sampled: [2000, 0],
  },
  aborts: {
    doc: 'a client always records an aborted transaction or a fenced commit as failed',
    default: 'fail',
    retired: true,
  },
  scratch: {
    doc:
      'adds a background client on a topic of its own, which has a small retention limit (by-size, by-age) ' +
      'or is flushed in the background (unsynced)',
    default: 'none',
    choices: ['none', 'by-size', 'by-age', 'unsynced'],
    sampled: ['none', 'none', 'none', 'by-size', 'by-age', 'unsynced'],
  },
} as const satisfies Readonly<Record<string, Setting>>;

type NumberName = Exclude<keyof typeof SETTINGS, 'flush' | 'resync' | 'resend'>;

export type LogSettings = { readonly [Name in NumberName]: number } & {
  readonly scratch?: (typeof CLIENT_SETTINGS.scratch.choices)[number];
  readonly flush: 'before-ack' | 'background';
};

export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): LogSettings {
  return settings as unknown as LogSettings;
}
