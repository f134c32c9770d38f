/**
 * Makes the disks of nodes slow: every sync may have to wait, as on a worn drive, a shared volume or a full
 * cache. Nothing is lost; what breaks is whoever takes a slow node for a dead one, or lets one slow disk hold
 * everybody up.
 */
import { healAll, hitAndHeal, type Nemesis, type NodeId, type Random, VICTIMS } from '../src/index.ts';

const PAIR = { begin: 'slow-disk', end: 'unslow-disk', strengths: ['stallMs'] } as const;
const BRIEF_MS = 1000;
/** Longest stalls of one sync: a busy disk, a failing one, one that seems to hang. */
const STALLS_MS = [20, 100, 500, 2000] as const;

const diskSlow: Nemesis = {
  name: 'disk-slow',
  summary: 'lets syncs to the disks of nodes wait, for up to two seconds each',
  needs: ['disk.slow'],
  faults: [PAIR],
  targets: VICTIMS,
  settings: { stallMs: 'longest time that a sync has to wait, milliseconds' },
  generator: (options) =>
    hitAndHeal({
      ...PAIR,
      ...options,
      briefMs: BRIEF_MS,
      how: (random: Random) => ({ stallMs: random.pick(STALLS_MS) }),
    }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes, stallMs } = op.value as { nodes: readonly NodeId[]; stallMs: number };
    const disk = cluster.faults.disk!;
    return op.f === PAIR.begin ? disk.slow!(nodes, stallMs) : disk.unslow!(nodes);
  },
};

export default diskSlow;
