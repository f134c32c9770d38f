/** Network faults between the pods of a project, injected by the agents in their sidecars. */
import type { Effect, Link, LinkShape, NetFaults } from '../../core/cluster.ts';
import { type ShapeCounts, shapeEffect, sumOfCounts } from '../../core/faults/shape-counts.ts';
import type { NodeId } from '../../core/node.ts';
import type { AgentClient } from '../linux/agent-client.ts';
import type { Replica } from './model.ts';
import type { QuietPeriods } from './quiet-periods.ts';
import type { Peers, SidecarCalls } from './sidecar-protocol.ts';

export type SidecarAgent = AgentClient<SidecarCalls>;

/** A pod's address on each of its networks. */
export type Addresses = ReadonlyMap<string, string>;

export function peersOf(id: NodeId, pods: ReadonlyMap<NodeId, Addresses>): Peers {
  const shared = (addresses: Addresses) =>
    [...addresses].flatMap(([network, address]) => (pods.get(id)!.has(network) ? [address] : []));
  const others = [...pods].filter(([other, addresses]) => other !== id && shared(addresses).length > 0);
  return Object.fromEntries(others.map(([other, addresses]) => [other, shared(addresses)]));
}

export interface Pod {
  readonly id: NodeId;
  readonly agent: SidecarAgent;
  readonly peers: Peers;
}

export class PodNetFaults implements NetFaults {
  readonly #pods: readonly Pod[];
  readonly #podOf: ReadonlyMap<NodeId, NodeId>;
  readonly #quiet: QuietPeriods;
  /** What the faults have done so far. A quiet period ends them before their nemesis asks for it. */
  #dropped = 0;
  readonly #shaped: ShapeCounts[] = [];

  constructor(pods: readonly Pod[], replicas: readonly Replica[], quiet: QuietPeriods) {
    this.#quiet = quiet;
    this.#pods = pods;
    this.#podOf = new Map(replicas.map(({ id, pod }) => [id, pod]));
  }

  /** The proof comes with `heal`: a partition that no packet ran into had no effect. */
  async cut(links: readonly Link[]): Promise<Effect> {
    const cutAll = () =>
      Promise.all(
        this.#pods.map(async (pod) => {
          const { from } = this.#endsOf(pod, links);
          if (from.length > 0) await pod.agent.call('cut', from);
        }),
      );
    await this.#quiet.inject(cutAll);
    return { count: 0, evidence: { links: links.length } };
  }

  async heal(): Promise<Effect> {
    await this.#uncut();
    const packetsDropped = this.#dropped;
    this.#dropped = 0;
    return { count: packetsDropped, evidence: { packetsDropped } };
  }

  /** @deprecated Use `heal`. */
  mend(): Promise<Effect> {
    return this.heal();
  }

  async shape(links: readonly Link[], shape: LinkShape): Promise<Effect> {
    const shapeAll = () =>
      Promise.all(
        this.#pods.flatMap((pod) => {
          const { from, to } = this.#endsOf(pod, links);
          return from.length + to.length === 0 ? [] : [pod.agent.call('shape', { from, to, shape })];
        }),
      );
    const outcomes = (await this.#quiet.inject(shapeAll)) ?? [];
    const joined = (words: readonly string[]) => [...new Set(words)].sort().join(' and ');
    const via = joined(outcomes.flatMap((each) => each.via));
    const unsupported = joined(outcomes.flatMap((each) => each.unsupported));
    return {
      count: 0,
      evidence: { links: links.length, ...(via && { via }), ...(unsupported && { unsupported }) },
    };
  }

  async unshape(): Promise<Effect> {
    await this.#unshape();
    return shapeEffect(sumOfCounts(this.#shaped.splice(0)));
  }

  /** Ends all faults, and retains their effects for `heal` and `unshape`. */
  async lift(): Promise<void> {
    await this.#uncut();
    await this.#unshape();
  }

  async #uncut(): Promise<void> {
    for (const count of await Promise.all(this.#pods.map(({ agent }) => agent.call('mend', undefined))))
      this.#dropped += count;
  }

  async #unshape(): Promise<void> {
    const counts = await Promise.all(this.#pods.map(({ agent }) => agent.call('unshape', undefined)));
    this.#shaped.push(...counts);
  }

  /** The peers at the far ends of the pod's links. Nodes that share no network have no link to break. */
  #endsOf({ id, peers }: Pod, links: readonly Link[]): { from: NodeId[]; to: NodeId[] } {
    const far = (near: 'from' | 'to', other: 'from' | 'to') => {
      const own = links.filter((link) => this.#podOf.get(link[near]) === id);
      const pods = new Set(own.map((link) => this.#podOf.get(link[other])!));
      return [...pods].filter((pod) => Object.hasOwn(peers, pod));
    };
    return { from: far('to', 'from'), to: far('from', 'to') };
  }
}
