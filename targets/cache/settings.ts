/**
 * The target's settings. Simulated runs pick small sizes and short timeouts, so that every path is exercised
 * within seconds.
 */
import { BadInputError, type Env, type NodeId, type Setting } from '../../src/index.ts';

const MOSTLY_LIBRARY = ['library', 'library', 'library', 'library', 'commands'] as const;

export const SETTINGS = {
  stores: {
    doc: 'number of backing store nodes, which shard the keys; the remaining nodes are caches',
    default: 1,
    sampled: [1, 1, 2],
    min: 1,
  },
  leaseMs: {
    doc: 'how long a cache may serve entries without renewing its lease; a write may have to wait this long',
    default: 2000,
    sampled: [300, 1000, 2000],
    min: 50,
  },
  ttlMs: {
    doc: 'maximum lifetime of a cache entry, reduced by up to 10% of jitter',
    default: 600_000,
    sampled: [300, 5000, 600_000],
    min: 10,
  },
  memoryBytes: {
    doc: 'memory budget of each cache, including per-entry overhead',
    default: 64 << 20,
    sampled: [4096, 4096, 12_288, 65_536, 64 << 20],
    min: 4096,
  },
  policy: {
    doc: 'eviction policy: least recently used (lru), least frequently used (lfu), or W-TinyLFU (tinylfu)',
    default: 'tinylfu',
    choices: ['lru', 'lfu', 'tinylfu'],
    sampled: ['lru', 'lfu', 'tinylfu'],
  },
  diskBytes: {
    doc: 'size of the disk tier of each cache, which survives restarts; 0 disables it',
    default: 256 << 20,
    sampled: [0, 512, 2048, 8192, 1 << 20],
  },
  replicas: {
    formerName: 'copies',
    doc: 'number of caches that share the reads of each key, so that one is warm if another fails',
    default: 1,
    sampled: [1, 1, 2],
    min: 1,
  },
  hotPerS: {
    doc: 'reads per second above which a key is spread over several caches',
    default: 20_000,
    sampled: [5, 5, 50, 64, 20_000],
    min: 1,
  },
  writes: {
    doc:
      'when a write is acknowledged: once the store has it (through), or once the cache has it on its own ' +
      'disk (behind)',
    default: 'through',
    choices: ['through', 'behind'],
    sampled: ['through', 'behind'],
  },
  flushMs: {
    doc: 'delay before write-behind data is flushed to the store',
    default: 100,
    sampled: [20, 100, 1000],
    min: 1,
  },
  lookupMs: {
    doc: 'extra latency of each store lookup, which models a slow database',
    default: 0,
    sampled: [0, 3, 30],
  },
  segmentBytes: {
    doc: 'size of a journal segment',
    default: 64 << 20,
    sampled: [512, 8192, 64 << 20],
    min: 64,
  },
  paddingBytes: {
    doc: 'up to how many bytes the register clients add to each value, and an eighth of that to each key',
    default: 0,
    sampled: [0, 300, 1500, 5000],
  },
  backgroundKeys: {
    doc: 'number of other keys, one of which a register client reads or writes before each operation',
    default: 0,
    sampled: [0, 0, 0, 60, 600],
  },
  frontEnd: {
    doc: 'what the table and staleness workloads use: the client library, or the command-line client',
    default: 'library',
    choices: ['library', 'commands'],
    sampled: { table: MOSTLY_LIBRARY, staleness: MOSTLY_LIBRARY },
  },
} as const satisfies Readonly<Record<string, Setting>>;

type StringSetting = 'writes' | 'policy' | 'frontEnd';

export type CacheSettings = { readonly [Name in Exclude<keyof typeof SETTINGS, StringSetting>]: number } & {
  readonly [Name in StringSetting]: string;
};

/** The effective settings, typed. */
export function settingsOf({ settings }: Pick<Env<never>, 'settings'>): CacheSettings {
  return settings as unknown as CacheSettings;
}

/** The indexes in `env.nodes` of the stores and the caches. */
export interface Roles {
  readonly stores: readonly number[];
  readonly caches: readonly number[];
}

export function rolesOf(env: Pick<Env<never>, 'settings' | 'nodes'>): Roles {
  const all = env.nodes.map((_: NodeId, node) => node);
  const { stores } = settingsOf(env);
  if (stores >= all.length)
    throw new BadInputError(
      'bad-argument',
      `the target cache has no node left for a cache: ${all.length} in all, ${stores} of them stores; ` +
        'give it more nodes, or fewer stores',
    );
  return { stores: all.slice(0, stores), caches: all.slice(stores) };
}

/** The interval for timeout checks and retransmissions. */
export const TICK_MS = 50;
/** Upper bound on the relative drift of the clocks. */
export const DRIFT_RATIO = 0.1;
