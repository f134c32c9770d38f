/**
 * Fills the disks of nodes, and frees the space again. A node that cannot write may stop responding or
 * exit; it is restarted once there is space. It must not acknowledge what it could not write, or later
 * mistake a partially written file for a complete one.
 */
import {
  healAll,
  injectAndHeal,
  type Nemesis,
  type NodeId,
  restartExited,
  VICTIMS,
  whenDone,
} from '../src/index.ts';

const PAIR = { begin: 'fill-disk', end: 'free-disk', kind: 'disk-full' } as const;
const BRIEF_MS = 400;

const diskFull: Nemesis = {
  name: 'disk-full',
  summary: 'fills the disks of nodes, and frees the space again',
  needs: ['disk.full'],
  faults: [PAIR],
  nodesMayExit: true,
  targets: VICTIMS,
  generator(options) {
    // A program that writes little, or into preallocated files, may never need a new block.
    const copyOnWrite = options.isMakeUp && options.capabilities?.includes('disk.error');
    const how = () => (copyOnWrite ? { copyOnWrite } : {});
    return injectAndHeal({ ...PAIR, ...options, briefMs: BRIEF_MS, how });
  },
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes, copyOnWrite = false } = op.value as { nodes: readonly NodeId[]; copyOnWrite?: boolean };
    const disk = cluster.faults.disk!;
    if (op.f === PAIR.begin) return disk.fill!(nodes, { copyOnWrite });
    return whenDone(disk.free!(nodes), (freed) => restartExited(nodes, cluster, freed));
  },
};

export default diskFull;
