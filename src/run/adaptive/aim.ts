/** Aims the faults of an adaptive run: mostly at the node on which the system depends. */
import type { Context } from '../../core/context.ts';
import type { Nemesis, NemesisOptions, TriggerAim } from '../../core/faults/nemesis.ts';
import { eligibleNodes, majorityOf, someLeader } from '../../core/faults/victims.ts';
import type { Invocation } from '../../core/history/op.ts';
import type { NodeId } from '../../core/node.ts';
import type { Random } from '../../core/random.ts';
import { allLinksOf, linksAround } from '../triggered-faults.ts';
import type { Activity } from './activity.ts';

/** The share of the network faults that hit all links of a node, and so force a failover. */
const ISOLATION_RATIO = 0.6;

/** What the user has said of a nemesis's victims or size must not be overridden. */
export function isAimedByUser({ parameters = {}, targets }: NemesisOptions): boolean {
  return Object.keys(parameters).length > 0 || targets.length > 0;
}

export function injection(nemesis: Nemesis, aim: TriggerAim, random: Random, more?: object): Invocation {
  const value = { nodes: aim.nodes, ...nemesis.triggered!(aim, random), ...more };
  return { f: nemesis.faults[0]!.begin, value };
}

/** `leaderRatio` is the share of the faults that hit the leader. */
export function drawAim(activity: Activity, leaderRatio: number, context: Context): TriggerAim {
  const { cluster, random } = context;
  // Clients see a new leader sooner than a poll of the roles does.
  const leader = activity.leader ?? someLeader(cluster, random);
  const nodes = victimsOf(leader, random.chance(leaderRatio), context);
  const node = nodes[0]!;
  const links = random.chance(ISOLATION_RATIO)
    ? allLinksOf(node, cluster)
    : linksAround({ node, peer: null }, cluster, random);
  return { nodes, node, links };
}

/** The first is the one whose links a network fault cuts. */
function victimsOf(leader: NodeId | undefined, isLeaderFirst: boolean, context: Context): NodeId[] {
  const { cluster, random } = context;
  const eligible = random.shuffle(eligibleNodes(cluster));
  const rank = ({ id, state }: (typeof eligible)[number]): number =>
    state === 'down' ? 2 : Number((id === leader) !== isLeaderFirst);
  const count = random.pick([1, 1, 1, 1, 1, majorityOf(eligible.length), eligible.length]);
  return eligible
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, count)
    .map(({ id }) => id);
}

/** Restarts one or all of the other running nodes at once, so that they forget what they have not stored. */
export function bounce(crash: Nemesis, spared: readonly NodeId[], context: Context): Invocation[] {
  const { cluster, random } = context;
  const others = eligibleNodes(cluster).filter(({ id, state }) => !spared.includes(id) && state === 'up');
  const nodes = random
    .shuffle(others.map(({ id }) => id))
    .slice(0, random.pick([1, others.length]))
    .sort();
  const { begin, end } = crash.faults[0]!;
  return nodes.length === 0 ? [] : [begin, end].map((f) => ({ f, value: { nodes } }));
}
