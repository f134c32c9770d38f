/**
 * A memory limit: the kernel reclaims the node's page cache, and then kills one of its processes. That may
 * be a worker whose parent lives on, which `kill` never does. A node that exits is restarted at the heal. It
 * is opt-in, because a node that does not allocate never reaches its limit.
 */
import {
  healAll,
  injectAndHeal,
  type MemoryLimit,
  type Nemesis,
  type NodeId,
  type Random,
  restartExited,
  VICTIMS,
  whenDone,
} from '../src/index.ts';

const PAIR = { begin: 'limit-memory', end: 'unlimit-memory', kind: 'memory' } as const;
const BRIEF_MS = 1000;
const USAGE_RATIOS = [0.5, 0.9, 1] as const;
/** The smallest limit that Docker accepts. */
const LIMIT_BYTES_MIN = 6 * 1024 * 1024;

const memory: Nemesis = {
  name: 'memory',
  summary: 'limits the memory of containers, so that they lose their page cache or are OOM-killed',
  needs: ['resource.memory'],
  isOptIn: true,
  faults: [PAIR],
  nodesMayExit: true,
  targets: VICTIMS,
  parameters: {
    limitBytes: { unit: 'bytes', alias: 'limit', min: LIMIT_BYTES_MIN, doc: 'the limit' },
    usageRatio: {
      unit: 'ratio',
      alias: 'usage',
      min: 0.01,
      doc: 'the limit as a share of the memory that the node uses when the fault starts',
    },
  },
  problemWith: (parameters) =>
    'limitBytes' in parameters && 'usageRatio' in parameters ? 'set either limit or usage' : undefined,
  generator: ({ parameters: { limitBytes, usageRatio } = {}, ...options }) =>
    injectAndHeal({
      ...PAIR,
      ...options,
      briefMs: BRIEF_MS,
      how: (random: Random) =>
        limitBytes === undefined ? { usageRatio: usageRatio ?? random.pick(USAGE_RATIOS) } : { limitBytes },
    }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes, ...limit } = op.value as MemoryLimit & { nodes: readonly NodeId[] };
    const resources = cluster.faults.resources!;
    if (op.f === PAIR.begin) return resources.limitMemory(nodes, limit);
    return whenDone(resources.unlimitMemory(nodes), (effect) => restartExited(nodes, cluster, effect));
  },
};

export default memory;
