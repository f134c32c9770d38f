/**
 * The pace `failover`: one fault on the leader, held until another node leads and has acknowledged an update.
 * Systems need from a second to minutes for that, so no fixed length would both test the slow ones and be
 * cheap for the fast ones. Clients still reach an isolated leader, and what it acknowledges may be lost.
 */
import type { ClusterView, Context } from '../core/context.ts';
import { isAcknowledgedUpdate } from '../core/failover/failovers.ts';
import type { FaultKind } from '../core/faults/fault-kind.ts';
import type { Nemesis } from '../core/faults/nemesis.ts';
import { eligibleNodes, isLeading, someLeader } from '../core/faults/victims.ts';
import type { GeneratorLike } from '../core/generator.ts';
import { between, type Stretch } from '../core/generators/between.ts';
import type { History } from '../core/history/history.ts';
import type { NodeId } from '../core/node.ts';
import type { Activity } from './adaptive/activity.ts';
import { injection } from './adaptive/aim.ts';
import { ofKind } from './adaptive/kinds.ts';
import { at } from './brief-faults.ts';
import { allLinksOf } from './triggered-faults.ts';

/** The faults that should depose a leader. Only the first lets it go on acknowledging writes. */
export const DEPOSING_KINDS: readonly FaultKind[] = ['partition', 'kill', 'pause', 'power'];
/** The time limit of a soak's seed. The default timeouts of common systems are well below it. */
export const HOLD_S_MAX = 120;
/**
 * The load before the fault, or this share of a shorter run. A replica may be ready seconds before it follows
 * the leader, and a failover to it would lose the set-up too, so that no update could succeed.
 */
const SETTLING = { ns: 10e9, ratioMax: 0.25 } as const;
/** The load runs this long under the new leader before the heal. */
const SERVICE_NS = 3e9;
/** For each such time without a served update, the gaps of the load grow by their own length. */
const SLOWDOWN = { everyNs: 2e9, factorMax: 4 } as const;

export interface HeldFaultOptions extends Stretch {
  readonly history: History;
  readonly nemeses: readonly Nemesis[];
  readonly clientNodes: readonly NodeId[];
}

/** The nemeses that can be aimed at the leader, the most revealing first. */
export function deposingNemeses(nemeses: readonly Nemesis[]): Nemesis[] {
  return DEPOSING_KINDS.flatMap((kind) => nemeses.filter(ofKind(kind))).filter((each) => each.triggered);
}

/** Operations are costly in the simulator, and during a long election they all fail alike. */
export function loadSlowdown(activity: Activity, nowNs: number): number {
  const factor = (nowNs - activity.refresh().unservedSinceNs) / SLOWDOWN.everyNs;
  return Math.min(Math.max(1, factor), SLOWDOWN.factorMax);
}

/** Ends when the fault is due to be healed, which is left to the nemesis's final generator. */
export function heldFault(options: HeldFaultOptions): GeneratorLike {
  const { history, nemeses, clientNodes, beginNs, endNs } = options;
  const [nemesis] = deposingNemeses(nemeses);
  if (nemesis === undefined) return null;
  const settledNs = beginNs + Math.round(Math.min(SETTLING.ns, SETTLING.ratioMax * (endNs - beginNs)));
  const injectNs = ({ cluster }: Context): number =>
    eligibleNodes(cluster).some(isLeading) ? settledNs : Infinity;
  const fault = at(injectNs, ({ cluster, random }) => {
    const node = someLeader(cluster, random)!;
    // Clients reach a leader that they do not connect to through the nodes that they do connect to.
    const spared = clientNodes.includes(node) ? [] : clientNodes;
    const all = allLinksOf(node, cluster);
    const toPeers = all.filter(({ from, to }) => !spared.includes(from) && !spared.includes(to));
    const links = toPeers.length > 0 ? toPeers : all;
    const takeover = new Takeover(history, node, cluster);
    const healNs = (later: Context): number => takeover.servedNs(later.cluster) + SERVICE_NS;
    return [injection(nemesis, { nodes: [node], node, links }, random), at(healNs, () => null)];
  });
  return between({ beginNs, endNs }, fault);
}

/** All states of the generator share this object, because they are not updated with client operations. */
class Takeover {
  readonly #history: History;
  readonly #victim: NodeId;
  /** A sharded system has further leaders, which replace no one. */
  readonly #formerLeaders: readonly NodeId[];
  #next: number;
  #servedNs = Infinity;

  constructor(history: History, victim: NodeId, { nodes }: ClusterView) {
    this.#history = history;
    this.#victim = victim;
    this.#formerLeaders = nodes.filter(isLeading).map(({ id }) => id);
    this.#next = history.length;
  }

  /** When the first update was acknowledged under a new leader; infinity until then. */
  servedNs(cluster: ClusterView): number {
    const history = this.#history;
    for (; this.#servedNs === Infinity && this.#next < history.length; this.#next++) {
      if (!isAcknowledgedUpdate(history, this.#next) || history.nodeOf(this.#next) === this.#victim) continue;
      if (cluster.nodes.some((node) => isLeading(node) && !this.#formerLeaders.includes(node.id)))
        this.#servedNs = history.timeNsAt(this.#next);
    }
    return this.#servedNs;
  }
}
