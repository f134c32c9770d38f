/**
 * Isolates one leader after another, each soon after its election, while the previous one rejoins. Every
 * leader then holds entries that no other node has, and returns with them after the others have moved on.
 * The scenario in figure 8 of the Raft paper needs this several times in a row, which randomly timed faults
 * produce in one run out of thousands.
 */
import {
  type Asked,
  type Context,
  eligibleNodes,
  type Generator,
  type Invocation,
  isLeading,
  type NodeId,
  nextOpThen,
} from '../../src/index.ts';
import { chooseCut, faultValue, idsOf, split } from './shapes.ts';

export const BEGIN = 'start-partition';
export const END = 'stop-partition';

const LEADERS_MIN = 3;
const LEADERS_MAX = 10;
/** Time from an election to the isolation: the leader has replicated nothing, a little, or a lot. */
const TENURES_MS = [0, 0, 20, 100, 400] as const;
/** How often to poll for a new leader, and how long to wait for one. */
const POLL_NS = 2_000_000;
const ELECTION_NS_MAX = 1_500_000_000;
/** How long a rejoining node may still claim to be the leader. */
const STALE_LEADER_NS = 150_000_000;

interface Stage {
  /** Leaders that remain to be isolated. */
  readonly remaining: number;
  /** Time of the previous operation. */
  readonly sinceNs: number;
  /** The isolated node; null while the network is healed. */
  readonly isolated: NodeId | null;
  readonly tenureNs: number;
  /** The previous leader, whose claim to leadership is ignored until `oldUntilNs`. */
  readonly old: NodeId | null;
  readonly oldUntilNs: number;
}

class Succession implements Generator {
  readonly #stage: Stage;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  op(context: Context): Asked {
    const { isolated, sinceNs, tenureNs } = this.#stage;
    const { timeNs } = context;
    if (isolated === null && timeNs < sinceNs + tenureNs) return sinceNs + tenureNs;
    const leader = this.#leader(context);
    if (leader === undefined && timeNs < sinceNs + ELECTION_NS_MAX) return timeNs + POLL_NS;
    return isolated === null ? this.#isolate(leader, context) : this.#rejoin(isolated, context);
  }

  update(): Generator {
    return this;
  }

  /** A leader that was elected after the previous one was isolated. */
  #leader({ cluster, timeNs }: Context): NodeId | undefined {
    const { isolated, old, oldUntilNs } = this.#stage;
    const isNew = (id: NodeId) => id !== isolated && (id !== old || timeNs > oldUntilNs);
    return eligibleNodes(cluster).find((node) => isLeading(node) && isNew(node.id))?.id;
  }

  #isolate(leader: NodeId | undefined, context: Context): Asked {
    const next = { ...this.#stage, remaining: this.#stage.remaining - 1, sinceNs: context.timeNs };
    return isolate(leader, context, next);
  }

  #rejoin(old: NodeId, context: Context): Asked {
    const { timeNs, random } = context;
    const { remaining } = this.#stage;
    const tenureNs = random.pick(TENURES_MS) * 1e6;
    const next = {
      remaining,
      isolated: null,
      sinceNs: timeNs,
      tenureNs,
      old,
      oldUntilNs: timeNs + STALE_LEADER_NS,
    };
    const op: Invocation = { f: END, value: { nodes: [], shift: remaining > 0 } };
    return nextOpThen(op, context, remaining > 0 ? new Succession(next) : null);
  }
}

/** Isolates the leader, or a random node if there is none. */
function isolate(leader: NodeId | undefined, context: Context, next: Stage): Asked {
  const all = idsOf(context.cluster);
  const { nodes, links } = leader === undefined ? chooseCut('one', context) : split('', [leader], all);
  const value = { ...faultValue({ nodes, links, shape: 'succession' }), shift: true };
  return nextOpThen({ f: BEGIN, value }, context, new Succession({ ...next, isolated: nodes[0]! }));
}

/** Starts a succession with the current leader. */
export class BeginSuccession implements Generator {
  op(context: Context): Asked {
    const { cluster, random, timeNs } = context;
    const remaining = LEADERS_MIN - 1 + random.int(LEADERS_MAX - LEADERS_MIN + 1);
    const leader = eligibleNodes(cluster).find(isLeading)?.id;
    return isolate(leader, context, {
      remaining,
      sinceNs: timeNs,
      isolated: null,
      tenureNs: 0,
      old: null,
      oldUntilNs: 0,
    });
  }

  update(): Generator {
    return this;
  }
}
