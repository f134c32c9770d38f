/** Finds the cycles of a dependency graph, smallest component first. */
import { ComponentCutter } from './component.ts';
import { components } from './components.ts';
import type { Cycle, CycleKind } from './cycle-kinds.ts';
import { cyclesOf } from './cycle-search.ts';
import type { DependencyGraph } from './dependency-graph.ts';

export interface Cycles {
  /** At most one of each kind per component, shortest first. */
  readonly cycles: readonly Cycle[];
  readonly componentCount: number;
  /** Size of the largest component. */
  readonly largest: number;
  /** The kinds that may also exist: a component in which the budget ran out lists a less severe cycle. */
  readonly undecided: readonly CycleKind[];
}

/**
 * `stepsMax` bounds the search for shorter cycles and for G-single; every component yields a cycle
 * regardless.
 */
export function findCycles(graph: DependencyGraph, { stepsMax }: { readonly stepsMax: number }): Cycles {
  const budgets = { single: { left: stepsMax }, rest: { left: stepsMax } };
  const cutter = new ComponentCutter(graph);
  const found: Cycle[] = [];
  const undecided = new Set<CycleKind>();
  let largest = 0;
  const all = components(graph).sort((a, b) => a.length - b.length);
  for (const nodes of all) {
    const component = cutter.cut(nodes);
    largest = Math.max(largest, component.txnCount);
    const own = cyclesOf(component, budgets);
    for (const kind of own.undecided) undecided.add(kind);
    found.push(...own.cycles);
  }
  found.sort((a, b) => a.steps.length - b.steps.length);
  return { cycles: found, componentCount: all.length, largest, undecided: [...undecided] };
}
