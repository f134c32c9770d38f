/** When and where a nemesis stops nodes gracefully: several together, or every node in turn. */
import type { Context } from '../context.ts';
import type { Invocation } from '../history/op.ts';
import { healAll } from './inject-and-heal.ts';
import type { FaultPair, Nemesis, NemesisOptions } from './nemesis.ts';
import { rollouts, stopOp } from './rollout.ts';
import { eligibleNodes, selectorsFrom, VICTIMS, victims } from './victims.ts';

const ROLLING = 'rolling';
const ROLLING_RATIO = 0.3;
const SELECTORS: Readonly<Record<string, string>> = {
  ...VICTIMS,
  [ROLLING]: 'every node in turn, each ready before the next stops',
};

/** The parts of a nemesis that plan its operations, whose values are those of `stopOp`. */
export function gracefulStops(
  pair: FaultPair,
): Pick<Nemesis, 'faults' | 'targets' | 'steps' | 'generator' | 'finalGenerator'> {
  const { begin, end } = pair;
  return {
    faults: [pair],
    targets: SELECTORS,
    steps: ({ on, nodes, parameters }) =>
      on.includes(ROLLING) ? nodes.map(({ id }) => stopOp(begin, [id], parameters)) : undefined,
    generator: (options) => rollouts({ ...options, end, plan: (context) => plan(begin, options, context) }),
    finalGenerator: () => healAll(end),
  };
}

function plan(f: string, { targets, parameters }: NemesisOptions, context: Context): Invocation[] {
  const { cluster, random } = context;
  const selectors = selectorsFrom(targets, SELECTORS);
  const target =
    selectors.includes(ROLLING) && random.chance(ROLLING_RATIO) ? ROLLING : random.pick(selectors);
  if (target !== ROLLING) return [stopOp(f, victims(target, cluster, random), parameters)];
  return random.shuffle(eligibleNodes(cluster)).map(({ id }) => stopOp(f, [id], parameters));
}
