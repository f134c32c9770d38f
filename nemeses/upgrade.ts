/**
 * Rolling upgrades and rollbacks. Only the restart of a node counts as a fault: a cluster with mixed versions
 * must be as correct and as available as any other. No two nodes are ever more than one version apart.
 */
import {
  type Context,
  eligibleNodes,
  type FaultValue,
  healAll,
  type Invocation,
  invokeStop,
  type Nemesis,
  type NemesisOptions,
  type NodeView,
  ROLLOUT_PARAMETERS,
  rollouts,
  selectorsFrom,
  stopOp,
} from '../src/index.ts';

const UPGRADE = 'upgrade';
const ROLLBACK = 'rollback';
const START = 'start-version';

const SELECTORS: Readonly<Record<string, string>> = {
  rolling: 'every node in turn, each ready before the next stops',
  canary: 'some nodes first; the rest follow later, or the first are rolled back',
};

/** Leaves out the nodes that are the same in every version. */
function versioned(nodes: readonly NodeView[]): readonly NodeView[] {
  return nodes.filter(({ version }) => version !== undefined);
}

function plan({ targets, parameters }: NemesisOptions, { cluster, random }: Context): Invocation[] {
  const eligible = eligibleNodes(cluster);
  const known = versioned(eligible);
  // If none has versions, the operations have no effect, and the verdict says so.
  const nodes = random.shuffle(known.length > 0 ? known : eligible);
  const indices = versioned(cluster.nodes).map(({ version }) => version!.index);
  const [oldest, newest] = [Math.min(...indices), Math.max(...indices)];
  const behind = nodes.filter(({ version: v }) => !v || (v.index === oldest && v.index < v.count - 1));
  const ahead = nodes.filter(({ version: v }) => !v || (v.index === newest && v.index > 0));
  const mayRollBack = parameters?.rollback !== 'no' && ahead.length > 0;
  const steps = (f: string, some: readonly NodeView[]) => some.map(({ id }) => stopOp(f, [id], parameters));
  if (mayRollBack && (behind.length === 0 || random.chance(0.5))) return steps(ROLLBACK, ahead);
  const isCanary = random.pick(selectorsFrom(targets, SELECTORS)) === 'canary';
  const mayStopEarly = isCanary && ahead.length === 0 && behind.length > 1;
  return steps(UPGRADE, mayStopEarly ? behind.slice(0, 1 + random.int(behind.length - 1)) : behind);
}

const upgrade: Nemesis = {
  name: 'upgrade',
  summary: 'upgrades the nodes one by one to their next version, and rolls them back',
  needs: ['process.upgrade', 'process.stop'],
  isOptIn: true,
  faults: [
    { begin: UPGRADE, end: START, kind: 'upgrade', variant: 'upgrade' },
    { begin: ROLLBACK, end: START, kind: 'upgrade', variant: 'rollback' },
  ],
  targets: SELECTORS,
  parameters: {
    ...ROLLOUT_PARAMETERS,
    rollback: {
      doc: 'whether nodes also return to an older version; by default yes',
      unit: 'text',
      choices: ['yes', 'no'],
    },
    installation: {
      doc: 'for a program on Env: the directory of the built faultline that the nodes start from',
      unit: 'text',
      needs: 'process.installation',
    },
  },
  steps: ({ fault, nodes, parameters }) => versioned(nodes).map(({ id }) => stopOp(fault, [id], parameters)),
  generator: (options) => rollouts({ ...options, end: START, plan: (context) => plan(options, context) }),
  finalGenerator: () => healAll(START),
  invoke(op, cluster) {
    if (op.f !== START) return invokeStop(op, cluster, op.f === UPGRADE ? 1 : -1);
    return cluster.faults.process!.start((op.value as FaultValue).nodes, { skipsExited: true });
  },
};

export default upgrade;
