/** The neighbours that broadcast nodes are advised to use. The network does not enforce them. */
import type { NodeId } from '../../core/node.ts';

/** The indices of a node's neighbours. Those outside the cluster are ignored. */
type Neighbours = (index: number, count: number) => number[];

function tree(children: number): Neighbours {
  return (index) => [
    Math.floor((index - 1) / children),
    ...Array.from({ length: children }, (_, i) => index * children + i + 1),
  ];
}

const TOPOLOGIES: Readonly<Record<string, Neighbours>> = {
  grid(index, count) {
    const side = Math.ceil(Math.sqrt(count));
    const column = index % side;
    return [index + side, index - side, column < side - 1 ? index + 1 : -1, column > 0 ? index - 1 : -1];
  },
  line: (index) => [index - 1, index + 1],
  total: (index, count) => Array.from({ length: count }, (_, other) => (other === index ? -1 : other)),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

export const TOPOLOGY_NAMES: readonly string[] = Object.keys(TOPOLOGIES);

export function topologyOf(name: string, nodes: readonly NodeId[]): Record<NodeId, NodeId[]> {
  const neighbours = (index: number) => TOPOLOGIES[name]!(index, nodes.length).flatMap((i) => nodes[i] ?? []);
  return Object.fromEntries(nodes.map((node, index) => [node, neighbours(index)]));
}
