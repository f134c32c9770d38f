/**
 * Slow disks: every sync may stall, as on a worn drive or a shared volume. No data is lost. This exposes
 * systems that mistake a slow node for a dead one, or let one slow disk hold up the whole cluster.
 */
import { healAll, injectAndHeal, type Nemesis, type NodeId, type Random, VICTIMS } from '../src/index.ts';

const PAIR = { begin: 'slow-disk', end: 'unslow-disk', kind: 'disk-slow', strengths: ['stallMs'] } as const;
const BRIEF_MS = 1000;
/** Maximum stall per sync, from a busy disk to one that appears to hang. */
const STALLS_MS = [20, 100, 500, 2000] as const;

const diskSlow: Nemesis = {
  name: 'disk-slow',
  summary: 'stalls disk syncs for up to two seconds each',
  needs: ['disk.slow'],
  faults: [PAIR],
  targets: VICTIMS,
  parameters: { stallMs: { unit: 'ms', alias: 'stall', min: 0, doc: 'maximum stall per sync' } },
  triggered: (_, random) => ({ stallMs: random.pick(STALLS_MS) }),
  generator: (options) =>
    injectAndHeal({
      ...PAIR,
      ...options,
      briefMs: BRIEF_MS,
      how: (random: Random) => ({ stallMs: options.parameters?.stallMs ?? random.pick(STALLS_MS) }),
    }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes, stallMs } = op.value as { nodes: readonly NodeId[]; stallMs: number };
    const disk = cluster.faults.disk!;
    return op.f === PAIR.begin ? disk.slow!(nodes, stallMs) : disk.unslow!(nodes);
  },
};

export default diskSlow;
