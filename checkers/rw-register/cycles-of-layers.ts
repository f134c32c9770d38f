/**
 * Finds cycles across all layers of the version order. The last layer's graph subsumes the others, so one
 * pass over it clears a valid history. Otherwise each layer reports what it proves, and a later layer reports
 * only cycles that need more than the layers before it.
 */
import type { CheckContext } from '../../src/index.ts';
import { impliedBy } from '../lib/transactions/anomaly-types.ts';
import type { Cycle } from '../lib/transactions/cycle-kinds.ts';
import { findCycles } from '../lib/transactions/cycles.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import { cycleAnomaly } from '../lib/transactions/evidence.ts';
import { explainer, pairOf } from './explain.ts';
import { graphOf } from './graph.ts';
import { type Layer, weakened } from './layers.ts';
import type { Search } from './read-anomalies.ts';
import { Reasons } from './reasons.ts';
import type { Graphed } from './unknown-reasons.ts';

export function findCyclesOf(
  search: Search,
  layers: readonly [Layer, ...Layer[]],
  context: CheckContext,
): Graphed {
  const { registers } = search;
  const graphOfLayer = ({ orders, hasWw }: Layer) => graphOf(registers, orders(), { ...context, hasWw });
  const graph = graphOfLayer(layers.at(-1)!);
  const last = findCycles(graph, context);
  const { componentCount, largest } = last;
  if (componentCount === 0) return { graph, componentCount, largest };
  /** By transaction: the types of the cycles through it, and every type that they imply. */
  const reported = new Map<number, Set<string>>();
  for (const [i, layer] of layers.entries()) {
    const isLast = i === layers.length - 1;
    const found = isLast ? last : findCycles(graphOfLayer(layer), context);
    for (const kind of found.undecided) search.findings.undecided.add(weakened(kind, layer.suffix));
    const reporter = new CycleReporter(
      search,
      layer,
      layers.findLast(({ suffix }, j) => j < i && suffix !== layer.suffix),
    );
    for (const cycle of found.cycles) reporter.report(cycle, reported);
  }
  return { graph, componentCount, largest };
}

/** Reports the cycles of one layer, after those of the earlier layers. */
class CycleReporter {
  readonly #search: Search;
  readonly #layer: Layer;
  readonly #before: Reasons | undefined;
  readonly #reasons: Reasons;

  constructor(search: Search, layer: Layer, before: Layer | undefined) {
    this.#search = search;
    this.#layer = layer;
    this.#before = before && new Reasons(search.registers, before.orders());
    this.#reasons = new Reasons(search.registers, layer.orders());
  }

  report(cycle: Cycle, reported: Map<number, Set<string>>): void {
    const { history, registers, findings } = this.#search;
    if (!this.#isNew(cycle)) return;
    const kind = weakened(cycle.kind, this.#layer.suffix);
    const { steps } = cycle;
    if (steps.some(({ from }) => reported.get(from)?.has(kind))) return;
    for (const { from } of steps) reported.set(from, impliedBy([...(reported.get(from) ?? []), kind]));
    const { table } = registers;
    const clause = explainer(registers, this.#reasons);
    findings.add(kind, () => cycleAnomaly({ history, table, cycle: { kind, steps }, clause }));
  }

  /** True if the cycle needs a version order that the earlier layers lack. */
  #isNew({ steps }: Cycle): boolean {
    const before = this.#before;
    if (before === undefined) return true;
    const { registers } = this.#search;
    return steps.some(
      (step) =>
        (step.type === EDGE.ww || step.type === EDGE.rw) && pairOf(registers, before, step) === undefined,
    );
  }
}
