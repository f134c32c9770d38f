/**
 * CPU throttling, as under a container's quota: the node runs in bursts, and stalls for the rest of each
 * 100 ms period. It is slow but not dead, which failure detectors and leases handle worst. It is opt-in,
 * because a node that is nearly idle never reaches its quota.
 */
import { healAll, injectAndHeal, type Nemesis, type NodeId, type Random, VICTIMS } from '../src/index.ts';

const PAIR = { begin: 'throttle-cpu', end: 'unthrottle-cpu', kind: 'cpu' } as const;
const BRIEF_MS = 1000;
/** The kernel's smallest quota is 1 ms per period. */
const CPUS_MIN = 0.01;
const CPUS = [CPUS_MIN, 0.02, 0.05, 0.1] as const;

const cpu: Nemesis = {
  name: 'cpu',
  summary: 'throttles the CPU of containers',
  needs: ['resource.cpu'],
  isOptIn: true,
  faults: [PAIR],
  targets: VICTIMS,
  parameters: {
    cpus: { unit: 'number', min: CPUS_MIN, max: 1024, doc: 'the quota; 0.05 is 5 ms in every 100 ms' },
  },
  generator: (options) =>
    injectAndHeal({
      ...PAIR,
      ...options,
      briefMs: BRIEF_MS,
      how: (random: Random) => ({ cpus: options.parameters?.cpus ?? random.pick(CPUS) }),
    }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, { faults }) {
    const { nodes, cpus } = op.value as { nodes: readonly NodeId[]; cpus: number };
    const resources = faults.resources!;
    return op.f === PAIR.begin ? resources.throttle(nodes, cpus) : resources.unthrottle(nodes);
  },
};

export default cpu;
