/** Settings. Simulated runs sample small sizes, so that replicas fall behind the backlog within seconds. */
import type { Env, Setting } from '../../src/index.ts';

export const SETTINGS = {
  regions: {
    doc: 'number of regions; the nodes are divided evenly among them, in order',
    default: 3,
    sampled: [3, 3, 2, 1],
    min: 1,
  },
  wanMs: {
    doc: 'one-way latency between regions, added to that of the network',
    default: 50,
    sampled: [10, 50, 100],
  },
  segmentBytes: {
    doc: 'size of a journal segment, and the checkpoint interval in bytes',
    default: 64 << 20,
    sampled: [2000, 65_536, 64 << 20],
    min: 256,
  },
  backlogBytes: {
    doc: 'updates retained per replica for retransmission; a peer that is further behind uses anti-entropy',
    default: 32 << 20,
    sampled: [0, 500, 500, 65_536, 32 << 20],
  },
  partBytes: {
    doc: 'size of one part of an anti-entropy transfer',
    default: 1 << 20,
    sampled: [150, 1 << 20],
    min: 1,
  },
  snapshotIds: {
    doc: 'how the parts of a transfer identify their snapshot; none is only for a rolling upgrade from 83dc679',
    default: 'random',
    choices: ['random', 'none'],
  },
  delivery: {
    doc:
      'causal: an update is visible only after its dependencies; arrival: it is visible on arrival, in FIFO ' +
      'order per node',
    default: 'causal',
    choices: ['causal', 'arrival'],
    sampled: { crdt: ['causal', 'arrival'] },
  },
  requests: {
    doc:
      'plain: one command for each operation; varied: clients keep an OR-set as the fields of a map, and read ' +
      'back where an insert landed; probing: the crdt client sends no session token, and adds random ' +
      'commands on other objects to its updates; commands: it uses the command-line client',
    default: 'plain',
    choices: ['plain', 'varied', 'probing', 'commands'],
    sampled: {
      crdt: ['probing', 'varied', 'probing', 'plain', 'probing', 'varied', 'commands'],
      sequence: ['plain', 'varied'],
    },
  },
} as const satisfies Readonly<Record<string, Setting>>;

type NumberName = Exclude<keyof typeof SETTINGS, 'delivery' | 'requests' | 'snapshotIds'>;

export type CrdtSettings = { readonly [Name in NumberName]: number } & {
  readonly delivery: string;
  readonly requests: string;
};

export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): CrdtSettings {
  return settings as unknown as CrdtSettings;
}

/** Interval between heartbeats, which also drive gap detection. */
export const HEARTBEAT_MS = 100;
/** A node is suspected to be down after this long without a heartbeat. */
export const FAILURE_TIMEOUT_MS = 600;
