/**
 * Breadth-first search for the shortest path that closes a cycle within a component. Each transaction costs
 * one, and relays are free. If anti-dependencies must not be adjacent, each node is split by whether an
 * anti-dependency entered it.
 */
import { NONE } from '../../../src/index.ts';
import type { Component } from './component.ts';
import type { CycleStep } from './cycle-kinds.ts';
import { EDGE } from './edge-types.ts';

/** Remaining search steps, shared by several searches. */
export interface Budget {
  left: number;
}

export interface Wanted {
  /** The edge that the cycle begins with. */
  readonly edge: number;
  /** The source of that edge, where the cycle ends. */
  readonly from: number;
  /** Bits of the other edges that it may take. */
  readonly types: number;
  /** Forbids adjacent anti-dependencies, including the first edge. */
  readonly isNonadjacent?: boolean;
  /** Maximum cycle length in transactions. */
  readonly lengthMax: number;
}

export class PathSearch {
  readonly #component: Component;
  /** For each state: the search that visited it, its predecessor, and the connecting edge. */
  readonly #seen: Int32Array;
  readonly #before: Int32Array;
  readonly #via: Int32Array;
  #search = 0;
  /** That of the current search. */
  #budget: Budget = { left: 0 };

  constructor(component: Component) {
    this.#component = component;
    this.#seen = new Int32Array(2 * component.nodeCount);
    this.#before = new Int32Array(2 * component.nodeCount);
    this.#via = new Int32Array(2 * component.nodeCount);
  }

  /** The shortest cycle that starts with the edge; undefined if none is short enough. */
  close(wanted: Wanted, budget: Budget): CycleStep[] | undefined {
    const { edge, from, isNonadjacent = false, lengthMax } = wanted;
    const { targets, types } = this.#component;
    const isSecond = isNonadjacent && types[edge] === EDGE.rw;
    const start = 2 * targets[edge]! + (isSecond ? 1 : 0);
    const goal = 2 * from;
    this.#search++;
    this.#budget = budget;
    let level: number[] = [];
    this.#see(start, { before: NONE, via: edge, into: level });
    for (let length = 1; level.length > 0; length++) {
      this.#throughRelays(level);
      if (this.#seen[goal] === this.#search) return this.#steps(goal, from);
      if (length === lengthMax) return undefined;
      level = this.#nextLevel(level, wanted);
    }
    return undefined;
  }

  #see(state: number, { before, via, into }: { before: number; via: number; into: number[] }): void {
    if (this.#seen[state] === this.#search) return;
    this.#seen[state] = this.#search;
    this.#before[state] = before;
    this.#via[state] = via;
    into.push(state);
  }

  /** Adds the successors of the level's relays. */
  #throughRelays(level: number[]): void {
    const { txnCount, offsets, targets } = this.#component;
    for (const state of level) {
      const node = state >> 1;
      if (node < txnCount) continue;
      this.#budget.left -= offsets[node + 1]! - offsets[node]!;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        this.#see(2 * targets[edge]! + (state & 1), { before: state, via: edge, into: level });
      }
    }
  }

  /** The successors of the level's transactions. */
  #nextLevel(level: readonly number[], { types: allowed, isNonadjacent = false }: Wanted): number[] {
    const { txnCount, offsets, targets, types } = this.#component;
    const next: number[] = [];
    for (const state of level) {
      const node = state >> 1;
      if (node >= txnCount) continue;
      this.#budget.left -= offsets[node + 1]! - offsets[node]!;
      for (let edge = offsets[node]!; edge < offsets[node + 1]!; edge++) {
        const type = types[edge]!;
        if ((type & allowed) === 0) continue;
        const layer = isNonadjacent && type === EDGE.rw ? 1 : 0;
        if (layer === 1 && (state & 1) === 1) continue;
        this.#see(2 * targets[edge]! + layer, { before: state, via: edge, into: next });
      }
    }
    return next;
  }

  /** The path to the goal, without relays. */
  #steps(goal: number, first: number): CycleStep[] {
    const { txnCount, nodes, types } = this.#component;
    const way: number[] = [];
    for (let state = goal; state !== NONE; state = this.#before[state]!) way.push(state);
    const steps: CycleStep[] = [];
    let from = first;
    let type = 0;
    for (const state of way.reverse()) {
      const edgeType = types[this.#via[state]!]!;
      if (edgeType !== EDGE.free) type = edgeType;
      const node = state >> 1;
      if (node >= txnCount) continue;
      steps.push({ from: nodes[from]!, to: nodes[node]!, type });
      from = node;
    }
    return steps;
  }
}
