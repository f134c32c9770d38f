/**
 * Graceful restarts, as in a deploy: SIGTERM, SIGKILL if the node outlasts the grace period, and a start.
 * They run a server's shutdown code, which no other fault does.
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
  ROLLOUT_PARAMETERS,
  rollouts,
  selectorsFrom,
  stopOp,
  VICTIMS,
  victims,
} from '../src/index.ts';

const PAIR = { begin: 'terminate', end: 'restart' } as const;
const ROLLING = 'rolling';
const ROLLING_RATIO = 0.3;
const SELECTORS: Readonly<Record<string, string>> = {
  ...VICTIMS,
  [ROLLING]: 'every node in turn, each ready before the next stops',
};

function plan({ targets, parameters }: NemesisOptions, { cluster, random }: Context): Invocation[] {
  const selectors = selectorsFrom(targets, SELECTORS);
  const target =
    selectors.includes(ROLLING) && random.chance(ROLLING_RATIO) ? ROLLING : random.pick(selectors);
  if (target !== ROLLING) return [stopOp(PAIR.begin, victims(target, cluster, random), parameters)];
  return random.shuffle(eligibleNodes(cluster)).map(({ id }) => stopOp(PAIR.begin, [id], parameters));
}

const restart: Nemesis = {
  name: 'restart',
  summary: 'restarts nodes gracefully, together or one by one: SIGTERM, a grace period, SIGKILL, a start',
  needs: ['process.stop'],
  faults: [PAIR],
  targets: SELECTORS,
  parameters: ROLLOUT_PARAMETERS,
  steps: ({ on, nodes, parameters }) =>
    on.includes(ROLLING) ? nodes.map(({ id }) => stopOp(PAIR.begin, [id], parameters)) : undefined,
  generator: (options) => rollouts({ ...options, end: PAIR.end, plan: (context) => plan(options, context) }),
  finalGenerator: () => healAll(PAIR.end),
  invoke(op, cluster) {
    if (op.f === PAIR.begin) return invokeStop(op, cluster);
    return cluster.faults.process!.start((op.value as FaultValue).nodes, { skipsExited: true });
  },
};

export default restart;
