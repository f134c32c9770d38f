/** Assigns nodes to regions. Each region is a contiguous range of the cluster's node list. */
import type { NodeId, Placed } from '../../src/index.ts';

export class Regions {
  readonly #nodes: number;
  readonly #regions: number;
  /** The node indexes of each region. */
  readonly members: readonly (readonly number[])[];

  constructor(nodes: number, regions: number) {
    this.#nodes = nodes;
    this.#regions = Math.min(nodes, regions);
    const indexes = Array.from({ length: nodes }, (_, node) => node);
    this.members = Array.from({ length: this.#regions }, (_, region) =>
      indexes.filter((node) => this.of(node) === region),
    );
  }

  of(node: number): number {
    return Math.floor((node * this.#regions) / this.#nodes);
  }
}

/** Extra one-way latency between two nodes: `wanMs` if they are in different regions, otherwise 0. */
export function distanceMs([from, to]: readonly [NodeId, NodeId], { nodes, settings }: Placed): number {
  const regions = new Regions(nodes.length, Number(settings.regions));
  const isRemote = regions.of(nodes.indexOf(from)) !== regions.of(nodes.indexOf(to));
  return isRemote ? Number(settings.wanMs) : 0;
}
