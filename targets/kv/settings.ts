/**
 * The target's settings, apart from those of Raft. Simulated runs pick small values, so that broken streams
 * and anti-entropy occur within seconds.
 */
import type { Env, Setting } from '../../src/index.ts';

export const SETTINGS = {
  shards: {
    doc: 'number of Raft groups that hold the strongly consistent keys',
    default: 4,
    sampled: [1, 3],
    min: 1,
  },
  replicas: {
    formerName: 'copies',
    doc: 'replication factor (N), capped at the number of nodes',
    default: 3,
    sampled: [3, 3, 2, 5],
    min: 1,
  },
  level: {
    doc:
      'consistency level of the register, causal and staleness clients: what the workload needs, or the ' +
      'weaker quorum or one, which produce anomalies',
    default: 'workload',
    choices: ['workload', 'quorum', 'one'],
  },
  quorums: {
    doc:
      'strict: only the owners of a key count; sloppy: fallback nodes accept writes for unreachable ' +
      'owners and count towards W',
    default: 'strict',
    choices: ['strict', 'sloppy'],
    sampled: { siblings: ['strict', 'sloppy'] },
  },
  backlogBytes: {
    doc: 'maximum replication backlog per peer; beyond it the stream is dropped and anti-entropy takes over',
    default: 16 << 20,
    sampled: [500, 65_536, 16 << 20],
  },
  antiEntropyMs: {
    formerName: 'compareMs',
    doc: 'interval between anti-entropy runs with each peer',
    default: 60_000,
    sampled: [1000, 5000, 60_000],
    min: 100,
  },
  antiEntropyKeys: {
    formerName: 'compareKeys',
    doc: 'keys compared in one anti-entropy round',
    default: 16_384,
    sampled: [8, 16_384],
    min: 1,
  },
  loadFactor: {
    doc: "keys per chain at which a partition's hash table doubles",
    default: 1,
    sampled: [1, 0.002, 0.01],
    min: 0.001,
  },
  ringSnapshots: {
    doc: "lazy: the ring's Raft group takes snapshots as seldom as any other; eager: whenever it can",
    default: 'lazy',
    choices: ['lazy', 'eager'],
    sampled: ['lazy', 'eager'],
  },
  itemEpoch: {
    doc: 'the ring epoch of a message that waited for an fsync',
    default: 'when-queued',
    retired: true,
  },
  keyNames: {
    doc:
      'plain: as the workload names them; colliding: renamed so that they share a few hash chains; ' +
      'twins: pairs of them also have the same hash',
    default: 'plain',
    choices: ['plain', 'colliding', 'twins'],
    sampled: ['plain', 'plain', 'twins'],
  },
  frontEnd: {
    doc: 'what the staleness workload uses: the client library, the command-line client, or quorum registers',
    default: 'library',
    choices: ['library', 'commands', 'registers'],
    sampled: { staleness: ['library', 'commands', 'library', 'registers', 'library'] },
  },
} as const satisfies Readonly<Record<string, Setting>>;

type NumberName =
  | Exclude<
      keyof typeof SETTINGS,
      'level' | 'quorums' | 'keyNames' | 'ringSnapshots' | 'itemEpoch' | 'frontEnd'
    >
  | 'segmentBytes'
  | 'prefetchKeys';

export type KvSettings = { readonly [Name in NumberName]: number } & { readonly quorums: string };

/** The effective settings, typed. */
export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): KvSettings {
  return settings as unknown as KvSettings;
}

/** The interval for heartbeats, timeout checks and retransmissions. */
export const HEARTBEAT_MS = 100;
/** A node that has been silent for this long is considered down. */
export const FAILURE_TIMEOUT_MS = 500;
/** Timeout for quorum requests, anti-entropy rounds and tombstone GC proposals. */
export const REQUEST_TIMEOUT_MS = 1000;
