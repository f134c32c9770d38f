/** Chooses the next fault of an adaptive run: mostly one that hits the node on which the system depends. */
import type { Context } from '../../core/context.ts';
import type { Nemesis, NemesisOptions, TriggerAim } from '../../core/faults/nemesis.ts';
import type { Trigger } from '../../core/faults/trigger.ts';
import { eligibleNodes, majorityOf, someLeader } from '../../core/faults/victims.ts';
import type { GeneratorLike } from '../../core/generator.ts';
import type { NodeId } from '../../core/node.ts';
import { firstFault } from '../scheduled-faults.ts';
import { aimAt, linksAround } from '../triggered-faults.ts';
import type { Activity } from './activity.ts';

/** The nemesis chooses this share of its faults itself, which covers all of its shapes and sizes. */
const OWN_RATIO = 0.15;
/** The share of the other network faults that hit all links of a node, and so force a failover. */
const ISOLATION_RATIO = 0.6;

export interface Aiming {
  readonly activity: Activity;
  /** The share of the faults that hit the leader. */
  readonly leaderRatio: number;
  readonly trigger: Trigger | null;
}

export function aimedFault(
  nemesis: Nemesis,
  options: NemesisOptions,
  aiming: Aiming,
  context: Context,
): GeneratorLike {
  const { trigger } = aiming;
  const { random, cluster } = context;
  const inject = (aim: TriggerAim, more?: object): GeneratorLike => ({
    f: nemesis.faults[0]!.begin,
    value: { nodes: aim.nodes, ...nemesis.triggered!(aim, random), ...more },
  });
  const isGiven = Object.keys(options.parameters ?? {}).length > 0 || options.targets.length > 0;
  if (isGiven) return firstFault(nemesis, options);
  if (trigger !== null) return inject(aimAt(trigger, context), { trigger: trigger.event });
  if (random.chance(OWN_RATIO)) return firstFault(nemesis, options);
  const nodes = victimsOf(aiming, context);
  const node = nodes[0]!;
  if (!random.chance(ISOLATION_RATIO))
    return inject({ nodes, node, links: linksAround({ node, peer: null }, cluster, random) });
  const others = cluster.nodes.filter(({ id }) => id !== node);
  const links = others.flatMap(({ id }) => [
    { from: node, to: id },
    { from: id, to: node },
  ]);
  return inject({ nodes, node, links });
}

/** The first is the one whose links a network fault cuts. */
function victimsOf({ activity, leaderRatio }: Aiming, { cluster, random }: Context): NodeId[] {
  const eligible = random.shuffle(eligibleNodes(cluster));
  // Clients see a new leader sooner than a poll of the roles does.
  const leader = activity.leader ?? someLeader(cluster, random);
  const isLeaderFirst = random.chance(leaderRatio);
  const rank = ({ id, state }: (typeof eligible)[number]): number =>
    state === 'down' ? 2 : Number((id === leader) !== isLeaderFirst);
  const count = random.pick([1, 1, 1, 1, 1, majorityOf(eligible.length), eligible.length]);
  return eligible
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, count)
    .map(({ id }) => id);
}
