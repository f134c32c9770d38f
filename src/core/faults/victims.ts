/** Selects the nodes that a fault is injected into: one, a minority, a majority, all, or by leadership. */
import type { ClusterView, NodeView } from '../context.ts';
import type { NodeId } from '../node.ts';
import type { Random } from '../random.ts';

/** The selectors that `victims` accepts, each with its description. */
export const VICTIMS: Readonly<Record<string, string>> = Object.freeze({
  one: 'one random node',
  minority: 'a random minority of the nodes',
  majority: 'a random majority of the nodes',
  all: 'every node at once',
  leader: 'the leader, or a random node if there is none',
  primaries: 'every node that claims to be the leader, including stale leaders',
  follower: 'one node that is not the leader',
  followers: 'every node that is not the leader',
});

/** The selectors and partition shapes that choose by leadership. */
export const ROLE_SELECTORS: readonly string[] = [
  'leader',
  'primaries',
  'follower',
  'followers',
  'succession',
];

/** The roles that targets report for a leader. */
const LEADER_ROLES: readonly string[] = [
  'leader',
  'primary',
  'master',
  'coordinator',
  'controller',
  'manager',
];

export function leads(node: Pick<NodeView, 'role'>): boolean {
  return LEADER_ROLES.includes(node.role);
}

/** A node without a known role may be the leader, or no replica at all. */
function follows(node: NodeView): boolean {
  return node.role !== 'unknown' && !leads(node);
}

/** Whether the node is up and claims to be the leader. */
export function isLeading(node: NodeView): boolean {
  return leads(node) && node.state === 'up';
}

/** The given selectors that this nemesis supports, or all of its selectors if none was given. */
export function selectorsFrom(given: readonly string[], own: Readonly<Record<string, string>>): string[] {
  const chosen = given.filter((selector) => selector in own);
  return chosen.length > 0 ? chosen : Object.keys(own);
}

/** The smallest number of nodes that is more than half. */
export function majorityOf(count: number): number {
  return Math.floor(count / 2) + 1;
}

/** The nodes that nemeses may select: those named in `--nemesis-targets`, or all if it names none. */
export function eligibleNodes({ nodes }: ClusterView): readonly NodeView[] {
  return nodes.filter((node) => node.isSpared !== true);
}

/**
 * The size of the largest minority. If three or more nodes are eligible, it is a minority of those: they
 * may be the replicas of one service, among other services.
 */
export function minorityOf(cluster: ClusterView): number {
  const eligible = eligibleNodes(cluster).length;
  const count = eligible >= 3 ? eligible : cluster.nodes.length;
  return count - majorityOf(count);
}

/** A live view of the cluster in which only the `eligible` nodes can be selected. */
export function restrictedView(view: ClusterView, eligible: readonly NodeId[]): ClusterView {
  return {
    get nodes() {
      return view.nodes.map((node) =>
        eligible.includes(node.id) ? node : { ...node, isSpared: true as const },
      );
    },
    get steps() {
      return view.steps;
    },
    get callSites() {
      return view.callSites;
    },
  };
}

/** An eligible node that is up and claims to be the leader; a random one if there are several. */
export function someLeader(cluster: ClusterView, random: Random): NodeId | undefined {
  const leaders = eligibleNodes(cluster).filter(isLeading);
  return leaders.length === 0 ? undefined : random.pick(leaders).id;
}

/** Applies a selector of `VICTIMS` to the eligible nodes, preferring those that are up. Falls back to one. */
export function victims(selector: string, cluster: ClusterView, random: Random): NodeId[] {
  const eligible = eligibleNodes(cluster);
  const running = eligible.filter((node) => node.state === 'up');
  const candidates = random.shuffle(running.length > 0 ? running : eligible);
  const selected = select(selector, candidates, eligible, random);
  return (selected.length > 0 ? selected : candidates.slice(0, 1)).map((node) => node.id);
}

function select(
  selector: string,
  up: readonly NodeView[],
  eligible: readonly NodeView[],
  random: Random,
): readonly NodeView[] {
  const size = eligible.length;
  const majority = majorityOf(size);
  switch (selector) {
    case 'minority':
      return up.slice(0, 1 + random.int(Math.max(1, size - majority)));
    case 'majority':
      return up.slice(0, majority);
    case 'all':
      return up;
    case 'leader':
      return up.filter(leads).slice(0, 1);
    case 'primaries':
      return up.filter(leads);
    case 'follower':
    case 'followers': {
      const known = up.filter(follows);
      // A fault on a node that is already down has no effect, but it spares the leader.
      if (known.length === 0) return [...up, ...eligible].filter((node) => !leads(node)).slice(0, 1);
      return selector === 'follower' ? known.slice(0, 1) : known;
    }
    default:
      return up.slice(0, 1);
  }
}

/** @deprecated Use `selectorsFrom`. */
export const wordsFrom: typeof selectorsFrom = selectorsFrom;
