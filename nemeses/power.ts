/**
 * Power failures: one node, several or the whole cluster lose power at the same instant, and with it all
 * unsynced writes. Only this fault exposes a system that acknowledges before syncing and relies on the
 * other replicas for durability.
 */
import { healAll, injectAndHeal, type Nemesis, type NodeId, VICTIMS } from '../src/index.ts';

const PAIR = { begin: 'cut-power', end: 'restore-power', kind: 'power' } as const;
const BRIEF_MS = 40;

const power: Nemesis = {
  name: 'power',
  summary: 'cuts the power of nodes at the same instant, so that they lose unsynced writes',
  needs: ['disk.power-failure'],
  faults: [PAIR],
  targets: VICTIMS,
  triggered: () => ({}),
  generator: (options) => injectAndHeal({ ...PAIR, ...options, briefMs: BRIEF_MS }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    const { nodes } = op.value as { nodes: readonly NodeId[] };
    const { disk, process } = cluster.faults;
    return op.f === PAIR.begin ? disk!.cutPower!(nodes) : process!.start(nodes, { skipsExited: true });
  },
};

export default power;
