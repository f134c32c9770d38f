/**
 * Replaces all pods of a Deployment or a StatefulSet as `kubectl rollout restart` does. The controller
 * follows its own strategy, and other faults are injected and healed in the meantime.
 */
import {
  type ClusterView,
  type Context,
  eligibleNodes,
  type FaultValue,
  type Generator,
  healAll,
  type Nemesis,
  type NemesisOptions,
  type NodeId,
  NS_PER_MS,
  nextOp,
  selectorsFrom,
} from '../src/index.ts';

const PAIR = { begin: 'start-rollout', end: 'finish-rollout', kind: 'rollout' } as const;
const POLL_NS = 50 * NS_PER_MS;
const SELECTORS: Readonly<Record<string, string>> = {
  one: 'one random Deployment or StatefulSet',
  all: 'every Deployment and StatefulSet at once',
};

/** The given nodes, and the others of their controllers. */
function withSiblings(ids: readonly NodeId[], { nodes }: ClusterView): NodeId[] {
  const controllers = nodes.flatMap(({ id, controller }) => (ids.includes(id) ? (controller ?? []) : []));
  return nodes.flatMap(({ id, controller = '' }) =>
    ids.includes(id) || controllers.includes(controller) ? id : [],
  );
}

function nextNodes({ targets }: NemesisOptions, { cluster, random }: Context): NodeId[] {
  const eligible = eligibleNodes(cluster);
  const controlled = eligible.filter(({ controller }) => controller !== undefined);
  const ids = (controlled.length > 0 ? controlled : eligible).map(({ id }) => id);
  const isAll = random.pick(selectorsFrom(targets, SELECTORS)) === 'all';
  return withSiblings(isAll ? ids : random.shuffle(ids).slice(0, 1), cluster);
}

/** `rolling`: the nodes of the rollout in progress, if there is one. */
function generatorOf(options: NemesisOptions, dueNs: number, rolling?: readonly NodeId[]): Generator {
  const generator: Generator = {
    op(context) {
      const { cluster, timeNs, random } = context;
      if (timeNs < dueNs) return dueNs;
      if (cluster.nodes.some(({ id, isStarting }) => isStarting && rolling?.includes(id)))
        return (Math.floor(timeNs / POLL_NS) + 1) * POLL_NS;
      const nodes = rolling ?? nextNodes(options, context);
      const step = nextOp({ f: rolling ? PAIR.end : PAIR.begin, value: { nodes } }, context);
      if (typeof step !== 'object' || step === null) return step;
      if (rolling === undefined) return [step[0], generatorOf(options, 0, nodes)];
      const restNs = Math.round(2 * random.unit() * options.intervalMs * NS_PER_MS);
      return [step[0], generatorOf(options, timeNs + restNs)];
    },
    update: () => generator,
  };
  return generator;
}

const rollout: Nemesis = {
  name: 'rollout',
  summary: "replaces all pods of a Deployment or a StatefulSet, by the controller's own strategy",
  needs: ['pod.rollout'],
  faults: [PAIR],
  targets: SELECTORS,
  // A rollout cannot continue while another fault keeps its new pods from getting ready.
  endsLast: true,
  aimedAt: (nodes, cluster) => ({ nodes: withSiblings(nodes, cluster) }),
  generator: (options) => generatorOf(options, Math.round(options.intervalMs * NS_PER_MS)),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, { faults: { pods } }) {
    const { nodes } = op.value as FaultValue;
    return op.f === PAIR.begin ? pods!.startRollout(nodes) : pods!.finishRollout(nodes);
  },
};

export default rollout;
