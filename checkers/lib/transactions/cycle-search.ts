/**
 * Finds a short cycle of each kind in a component. Kinds are tried from the most to the least severe: without
 * process and real-time edges first, and ww before wr before rw. As in Elle, a kind implied by one already
 * found is skipped. Existence is decided by one SCC pass per kind: G0 exists if the ww edges have a
 * component; G1c if a wr edge lies in a component of ww and wr edges; G-nonadjacent if an rw edge lies in a
 * component of the doubled graph, where each node is split by whether an rw edge entered it. A breadth-first
 * search then closes the shortest cycle through such an edge, which always succeeds. Only G-single has no
 * such test: its candidate edges are those in a component of the doubled graph, tried in order of time
 * distance until the budget runs out.
 */
import { impliedBy } from './anomaly-types.ts';
import type { Component } from './component.ts';
import { componentOf, type Rows } from './components.ts';
import {
  CYCLE_SHAPES,
  CYCLE_SUFFIXES,
  type Cycle,
  type CycleKind,
  type CycleShape,
  type CycleStep,
  type CycleSuffix,
  hasAdjacent,
  kindOf,
} from './cycle-kinds.ts';
import { EDGE } from './edge-types.ts';
import { type Budget, PathSearch } from './path-search.ts';

/** Further edges tried for a shorter cycle after the first is found. */
const TRIES_MAX = 32;
/** The minimum cycle length: no transaction depends on itself. */
const LENGTH_MIN = 2;

/** The edge type that gives a cycle its suffix, and the other order edges that it may use. */
const ORDERS: Readonly<Record<CycleSuffix, { readonly must: number; readonly walk: number }>> = {
  '': { must: 0, walk: 0 },
  '-process': { must: EDGE.process, walk: EDGE.process },
  '-realtime': { must: EDGE.realtime, walk: EDGE.process | EDGE.realtime },
};

/** The edge types that a cycle of this shape may use, and those of which it needs at least one. */
const SHAPES: Readonly<Record<CycleShape, { readonly walk: number; readonly must: number }>> = {
  G0: { walk: EDGE.ww, must: EDGE.ww },
  G1c: { walk: EDGE.ww | EDGE.wr, must: EDGE.wr },
  'G-single-item': { walk: EDGE.ww | EDGE.wr, must: EDGE.rw },
  'G-nonadjacent-item': { walk: EDGE.ww | EDGE.wr | EDGE.rw, must: EDGE.rw },
  'G2-item': { walk: EDGE.ww | EDGE.wr | EDGE.rw, must: EDGE.rw },
};

export interface CyclesFound {
  /** At most one of each kind. */
  readonly cycles: readonly Cycle[];
  /** The kinds that were neither found nor excluded when the budget ran out. */
  readonly undecided: readonly CycleKind[];
}

export interface Budgets {
  /**
   * For G-single without process or real-time edges. Only this search can decide a verdict, under a model
   * that forbids G-single and allows G-nonadjacent, so no other may use up its steps.
   */
  readonly single: Budget;
  readonly rest: Budget;
}

export function cyclesOf(component: Component, budgets: Budgets): CyclesFound {
  return new CycleSearch(component, budgets).run();
}

/** An edge through which to close a cycle. */
interface Candidate {
  readonly edge: number;
  readonly from: number;
}

class CycleSearch {
  readonly #component: Component;
  readonly #budgets: Budgets;
  readonly #paths: PathSearch;
  readonly #present: number;
  readonly #undecided: CycleKind[] = [];
  #doubled: { readonly types: number; readonly of: Int32Array } | undefined;

  constructor(component: Component, budgets: Budgets) {
    this.#component = component;
    this.#budgets = budgets;
    this.#paths = new PathSearch(component);
    this.#present = component.types.reduce((all, type) => all | type, 0);
  }

  run(): CyclesFound {
    const cycles: Cycle[] = [];
    const implied = new Set<string>();
    for (const suffix of CYCLE_SUFFIXES) {
      for (const shape of CYCLE_SHAPES) {
        if (implied.has(`${shape}${suffix}`) || !this.#isPossible(shape, suffix)) continue;
        const cycle = this.#find(shape, suffix);
        if (cycle === undefined || implied.has(cycle.kind)) continue;
        cycles.push(cycle);
        for (const kind of impliedBy([cycle.kind])) implied.add(kind);
      }
    }
    return { cycles, undecided: this.#undecided };
  }

  #isPossible(shape: CycleShape, suffix: CycleSuffix): boolean {
    const must = SHAPES[shape].must | ORDERS[suffix].must;
    return (this.#present & must) === must;
  }

  #find(shape: CycleShape, suffix: CycleSuffix): Cycle | undefined {
    const { walk, must } = SHAPES[shape];
    const types = walk | ORDERS[suffix].walk;
    const isNonadjacent = shape === 'G-nonadjacent-item';
    const isSingle = shape === 'G-single-item';
    const budget = isSingle && suffix === '' ? this.#budgets.single : this.#budgets.rest;
    const candidates =
      isSingle || isNonadjacent
        ? this.#nonadjacentCandidates(types | EDGE.rw)
        : this.#candidates(componentOf(this.#component, types), must);
    let best: readonly CycleStep[] | undefined;
    let mismatched: readonly CycleStep[] | undefined;
    let tries = 0;
    for (const { edge, from } of candidates) {
      const lengthMax = best === undefined ? Number.POSITIVE_INFINITY : best.length - 1;
      if (lengthMax < LENGTH_MIN || tries === TRIES_MAX) break;
      if (budget.left <= 0 && (isSingle || (best ?? mismatched) !== undefined)) {
        if (best === undefined) this.#undecided.push(`${shape}${suffix}`);
        break;
      }
      const closed = this.#paths.close({ edge, from, types, isNonadjacent, lengthMax }, budget);
      if ((best ?? mismatched) !== undefined) tries++;
      if (closed === undefined) continue;
      const found = isNonadjacent ? simple(closed) : closed;
      if (found.some(({ type }) => type === must)) best = found;
      else mismatched = found;
    }
    const steps = best ?? mismatched;
    return steps === undefined ? undefined : { kind: kindOf(steps.map(({ type }) => type)), steps };
  }

  /** Edges of the type within a component, ordered by the time distance of their ends. */
  #candidates(of: Int32Array, must: number): Candidate[] {
    const { nodeCount, offsets, targets, types } = this.#component;
    const found: Candidate[] = [];
    for (let from = 0; from < nodeCount; from++) {
      for (let edge = offsets[from]!; edge < offsets[from + 1]!; edge++) {
        if (types[edge] === must && of[from] === of[targets[edge]!]) found.push({ edge, from });
      }
    }
    return this.#nearestFirst(found);
  }

  #nonadjacentCandidates(types: number): Candidate[] {
    const { nodeCount, offsets, targets } = this.#component;
    const of = this.#doubledComponents(types);
    const found: Candidate[] = [];
    for (let from = 0; from < nodeCount; from++) {
      for (let edge = offsets[from]!; edge < offsets[from + 1]!; edge++) {
        if (this.#component.types[edge] !== EDGE.rw) continue;
        if (of[2 * from] === of[2 * targets[edge]! + 1]) found.push({ edge, from });
      }
    }
    return this.#nearestFirst(found);
  }

  /** Cached, because consecutive shapes need the same components. */
  #doubledComponents(types: number): Int32Array {
    if (this.#doubled?.types !== types)
      this.#doubled = { types, of: componentOf(doubled(this.#component), types) };
    return this.#doubled.of;
  }

  /** Bucket by powers of two of the distance: nearly sorted, in linear time. */
  #nearestFirst(candidates: readonly Candidate[]): Candidate[] {
    const { txnCount, nodes, targets } = this.#component;
    const buckets: Candidate[][] = [];
    for (const candidate of candidates) {
      const to = targets[candidate.edge]!;
      const distance = to < txnCount ? Math.abs(nodes[to]! - nodes[candidate.from]!) : txnCount;
      const bucket = 32 - Math.clz32(distance);
      buckets[bucket] ??= [];
      buckets[bucket].push(candidate);
    }
    return buckets.flat();
  }
}

/** Splits each node v into 2v and 2v + 1; the latter is entered by an rw edge and cannot be left by one. */
function doubled({ nodeCount, offsets, targets, types }: Component): Rows {
  const rows = {
    nodeCount: 2 * nodeCount,
    offsets: new Int32Array(2 * nodeCount + 1),
    targets: new Int32Array(2 * targets.length),
    types: new Uint8Array(2 * targets.length),
  };
  let end = 0;
  for (let state = 0; state < 2 * nodeCount; state++) {
    rows.offsets[state] = end;
    const layer = state & 1;
    for (let edge = offsets[state >> 1]!; edge < offsets[(state >> 1) + 1]!; edge++) {
      const type = types[edge]!;
      if (layer === 1 && type === EDGE.rw) continue;
      const next = type === EDGE.free ? layer : type === EDGE.rw ? 1 : 0;
      rows.targets[end] = 2 * targets[edge]! + next;
      rows.types[end++] = type;
    }
  }
  rows.offsets[2 * nodeCount] = end;
  return rows;
}

/**
 * A closed walk without adjacent rw edges may visit a transaction twice, once through an rw edge and once
 * through another. It then splits into two closed walks, at least one of which has no adjacent rw edges; keep
 * one that contains an rw edge.
 */
function simple(steps: readonly CycleStep[]): readonly CycleStep[] {
  const seenAt = new Map<number, number>();
  for (const [i, { from }] of steps.entries()) {
    const earlier = seenAt.get(from);
    if (earlier !== undefined) {
      const parts = [steps.slice(earlier, i), [...steps.slice(i), ...steps.slice(0, earlier)]];
      const fitting = parts.filter((part) => !hasAdjacent(part.map(({ type }) => type)));
      return simple(fitting.find((part) => part.some(({ type }) => type === EDGE.rw)) ?? fitting[0]!);
    }
    seenAt.set(from, i);
  }
  return steps;
}
