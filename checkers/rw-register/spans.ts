/**
 * Connects a node to a whole span of a list, optionally with a few exclusions, without one edge per target.
 * Relay nodes stand for halves, quarters and so on of the list (a segment tree, Bentley 1977), so any span is
 * covered by a few relays. A list of n nodes needs n - 1 relays with two edges each, and a span at most two
 * edges per tree level.
 */
import { NONE } from '../../src/index.ts';
import type { GraphBuilder } from '../lib/transactions/dependency-graph.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import type { Lists } from './lists.ts';

/** A range of item indices within one list, and the type of the edges that lead to it. */
export interface Span {
  readonly from: number;
  readonly to: number;
  readonly type: number;
}

export interface SpanBut extends Span {
  readonly without: readonly number[];
}

/** A version without a writer has no node. */
function edge(graph: GraphBuilder, to: number, type: number): void {
  if (to !== NONE) graph.edge(to, type);
}

export class Spans {
  readonly #lists: Lists;
  /** By item index: the node; `NONE` if there is none. */
  readonly #nodes: Int32Array;
  /** By list: its first relay; `NONE` if all its edges are direct. */
  readonly #first: Int32Array;
  readonly #firstRelay: number;
  readonly #directMax: number;
  readonly relayCount: number;

  /**
   * `hasRelays` selects the lists that get relays, which are numbered from `firstRelay`. Spans of up to
   * `directMax` nodes use direct edges.
   */
  constructor(input: {
    readonly lists: Lists;
    readonly nodes: Int32Array;
    readonly firstRelay: number;
    readonly hasRelays: (list: number) => boolean;
    readonly directMax: number;
  }) {
    const { start } = input.lists;
    this.#lists = input.lists;
    this.#nodes = input.nodes;
    this.#firstRelay = input.firstRelay;
    this.#directMax = input.directMax;
    this.#first = new Int32Array(start.length - 1).fill(NONE);
    let count = 0;
    for (let list = 0; list < this.#first.length; list++) {
      if (start[list + 1]! - start[list]! < 2 || !input.hasRelays(list)) continue;
      this.#first[list] = count;
      count += start[list + 1]! - start[list]! - 1;
    }
    this.relayCount = count;
  }

  /** Adds edges from the current node to every node in a span. */
  edges(graph: GraphBuilder, list: number, span: Span): void {
    if (this.#first[list] !== NONE && span.to - span.from > this.#directMax) this.#through(graph, list, span);
    else
      for (let position = span.from; position < span.to; position++)
        edge(graph, this.#nodes[position]!, span.type);
  }

  /** Like `edges`, but skips the given indices (ascending) if they fall in the span. */
  edgesBut(graph: GraphBuilder, list: number, { without, ...span }: SpanBut): void {
    let from = span.from;
    for (const position of without) {
      if (position < from || position >= span.to) continue;
      this.edges(graph, list, { ...span, from, to: position });
      from = position + 1;
    }
    this.edges(graph, list, { ...span, from });
  }

  /** Bottom-up traversal: relay 1 is the root, relay r has children 2r and 2r + 1, and leaves start at n. */
  #through(graph: GraphBuilder, list: number, { from, to, type }: Span): void {
    const { start } = this.#lists;
    const count = start[list + 1]! - start[list]!;
    let left = from - start[list]! + count;
    let right = to - start[list]! + count;
    for (; left < right; left >>= 1, right >>= 1) {
      if ((left & 1) === 1) edge(graph, this.#node(list, left++), type);
      if ((right & 1) === 1) edge(graph, this.#node(list, --right), type);
    }
  }

  #node(list: number, relay: number): number {
    const { start } = this.#lists;
    const count = start[list + 1]! - start[list]!;
    if (relay >= count) return this.#nodes[start[list]! + relay - count]!;
    return this.#firstRelay + this.#first[list]! + relay - 1;
  }

  /** The relays of all lists, in order. */
  addRelays(graph: GraphBuilder): void {
    const { start } = this.#lists;
    for (let list = 0; list < this.#first.length; list++) {
      if (this.#first[list] === NONE) continue;
      for (let relay = 1; relay < start[list + 1]! - start[list]!; relay++) {
        graph.next();
        edge(graph, this.#node(list, 2 * relay), EDGE.free);
        edge(graph, this.#node(list, 2 * relay + 1), EDGE.free);
      }
    }
  }
}
