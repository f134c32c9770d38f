/**
 * Kills nodes with SIGKILL and restarts them. What they wrote to disk survives. To lose unsynced writes as
 * well, use the `power` nemesis.
 */
import { healAll, injectAndHeal, type Nemesis, type NodeId, VICTIMS } from '../src/index.ts';

const PAIR = { begin: 'kill', end: 'start', kind: 'kill' } as const;
/** Models a supervisor that restarts a crashed process at once. */
const BRIEF_MS = 40;

const kill: Nemesis = {
  name: 'kill',
  summary: 'kills nodes and restarts them: one, several, the leader, all',
  needs: ['process.kill'],
  faults: [PAIR],
  targets: VICTIMS,
  triggered: () => ({}),
  generator: (options) => injectAndHeal({ ...PAIR, ...options, briefMs: BRIEF_MS }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes } = op.value as { nodes: readonly NodeId[] };
    const faults = cluster.faults.process!;
    return op.f === PAIR.begin ? faults.kill(nodes) : faults.start(nodes, { skipsExited: true });
  },
};

export default kill;
