/**
 * Pauses nodes with SIGSTOP and resumes them later. A paused node keeps its connections but does not
 * respond, and resumes unaware that time has passed. The classic case is a leader that is deposed while
 * paused.
 */
import { healAll, injectAndHeal, type Nemesis, type NodeId, VICTIMS } from '../src/index.ts';

const PAIR = { begin: 'pause', end: 'resume', kind: 'pause' } as const;
/** Models a long garbage collection pause. */
const BRIEF_MS = 400;

const pause: Nemesis = {
  name: 'pause',
  summary: 'pauses nodes and resumes them later',
  needs: ['process.pause'],
  faults: [PAIR],
  targets: VICTIMS,
  triggered: () => ({}),
  generator: (options) => injectAndHeal({ ...PAIR, ...options, briefMs: BRIEF_MS }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes } = op.value as { nodes: readonly NodeId[] };
    const faults = cluster.faults.process!;
    return op.f === PAIR.begin ? faults.pause!(nodes) : faults.resume!(nodes);
  },
};

export default pause;
