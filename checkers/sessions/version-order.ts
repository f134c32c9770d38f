/**
 * The known version order of each key: edges from a write to one that must follow it, each with a reason. A
 * key's writes can be ordered iff these edges are acyclic.
 */

import { NONE } from '../../src/index.ts';
import { type DependencyGraph, EdgeList } from '../lib/transactions/dependency-graph.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import type { CausalOrder } from '../lib/weak-isolation/causal-order.ts';
import { Ints } from '../lib/weak-isolation/ints.ts';
import { INITIAL } from '../lib/weak-isolation/observations.ts';

/**
 * Why one write precedes another:
 * - `version`: the store's version numbers say so.
 * - `MW`: a session wrote both, in this order.
 * - `WFR`: a session read the first before writing the second.
 * - `RYW`: a session wrote the first before reading the second.
 * - `MR`: a session read the first before reading the second.
 * - `seen`: a session read the second when its earlier observations required it to see the first.
 */
export const REASONS = ['version', 'MW', 'WFR', 'RYW', 'MR', 'seen'] as const;
export type Reason = (typeof REASONS)[number];

export interface OrderEdge {
  readonly from: number;
  /** If INITIAL, this edge alone is a violation, because nothing precedes the initial state. */
  readonly to: number;
  readonly reason: Reason;
  /** The operation that requires the edge: a read for `RYW`, `MR` and `seen`, otherwise the later write. */
  readonly by: number;
}

/** An ordered pair of writes. */
export interface WritePair {
  readonly from: number;
  readonly to: number;
}

export class VersionOrder {
  readonly #from = new Ints();
  readonly #to = new Ints();
  readonly #reason = new Ints();
  readonly #by = new Ints();

  get length(): number {
    return this.#from.length;
  }

  add({ from, to, reason, by }: OrderEdge): void {
    this.#from.push(from);
    this.#to.push(to);
    this.#reason.push(REASONS.indexOf(reason));
    this.#by.push(by);
  }

  at(edge: number): OrderEdge {
    return {
      from: this.#from.view()[edge]!,
      to: this.#to.view()[edge]!,
      reason: REASONS[this.#reason.view()[edge]!]!,
      by: this.#by.view()[edge]!,
    };
  }

  /** For each pair, the edge with the simplest reason (in the order of `REASONS`), found in one pass. */
  between(pairs: readonly WritePair[]): (pair: WritePair) => OrderEdge {
    const best = new Map<number, Map<number, number>>();
    for (const { from, to } of pairs) {
      const ends = best.get(from) ?? new Map<number, number>();
      best.set(from, ends.set(to, NONE));
    }
    const [froms, tos, reasons] = [this.#from.view(), this.#to.view(), this.#reason.view()];
    for (let edge = 0; edge < froms.length; edge++) {
      const ends = best.get(froms[edge]!);
      const known = ends?.get(tos[edge]!);
      if (known === undefined || (known !== NONE && reasons[known]! <= reasons[edge]!)) continue;
      ends!.set(tos[edge]!, edge);
    }
    return ({ from, to }) => this.at(best.get(from)!.get(to)!);
  }

  /** True if no edge contradicts the causal order. */
  agreesWith({ rank }: CausalOrder): boolean {
    const tos = this.#to.view();
    return this.#from.view().every((from, edge) => rank[from]! <= rank[tos[edge]!]!);
  }

  /** Reads that returned the initial state although they had to see a write. */
  beforeInitial(): OrderEdge[] {
    const found: OrderEdge[] = [];
    this.#to.view().forEach((to, edge) => {
      if (to === INITIAL) found.push(this.at(edge));
    });
    return found;
  }

  graph(nodeCount: number): DependencyGraph {
    const edges = new EdgeList();
    const [froms, tos] = [this.#from.view(), this.#to.view()];
    for (let edge = 0; edge < froms.length; edge++) {
      if (tos[edge] !== INITIAL) edges.add(froms[edge]!, tos[edge]!, EDGE.ww);
    }
    return edges.graph({ txnCount: nodeCount, nodeCount });
  }
}
