/**
 * Finds cycles layer by layer (`LAYERS` in `graph.ts`) and classifies what each proves.
 *
 * An `-item` anomaly has only item anti-dependencies. A cycle that needs a predicate anti-dependency is
 * allowed wherever phantoms are, so it is named without `-item`. Adya's definition of G2-item would admit
 * cycles with both kinds, but item locks alone do not prevent those.
 *
 * A cycle that needs an inference proves the weaker of two anomalies: its own kind, or the cycle that would
 * exist if the inference were wrong. The latter has at most one anti-dependency, possibly a predicate one,
 * and includes real-time order if the inference assumed it. Such a cycle is therefore reported as G-single or
 * weaker, never as `-item`, and as `-realtime` if its inference is.
 *
 * Each layer counts only the cycles that need it; earlier layers have found or implied all others. A
 * transaction is not reported again if an earlier report implies the new one.
 */
import type { CheckContext } from '../../src/index.ts';
import { impliedBy } from '../lib/transactions/anomaly-types.ts';
import { CYCLE_SUFFIXES, type Cycle, type CycleKind } from '../lib/transactions/cycle-kinds.ts';
import { findCycles } from '../lib/transactions/cycles.ts';
import { type DependencyGraph, dataEdgeCount } from '../lib/transactions/dependency-graph.ts';
import { cycleAnomaly } from '../lib/transactions/evidence.ts';
import { Explainer } from './explain.ts';
import { graphOf, LAYERS, type Layer } from './graph.ts';
import { conclusionsOf, type Inferences, type REASONS } from './inferences.ts';
import type { Search } from './predicates.ts';
import type { Graphed } from './unknown-reasons.ts';

export function findCyclesOf(search: Search, context: CheckContext): Graphed {
  const { predicates } = search;
  const inferences = conclusionsOf(predicates, context);
  const layers = layersOf(inferences, predicates.records.hasDeletes);
  const last = layers.at(-1)!;
  const graphOfLayer = (layer: Layer) => graphOf(predicates, { ...context, layer, inferences });
  // The last layer's graph subsumes the others: if it is acyclic, they all are.
  const graph = graphOfLayer(last);
  const all = findCycles(graph, context);
  if (all.componentCount > 0) {
    const reporter = new CycleReporter(search, inferences, layers);
    for (const layer of layers) {
      const found = layer === last ? all : findCycles(graphOfLayer(layer), context);
      for (const kind of found.undecided) search.findings.undecided.add(nameOf(kind, layer));
      for (const cycle of found.cycles) reporter.report(cycle, layer);
    }
  }
  return { ...sizesOf(graph), componentCount: all.componentCount, largest: all.largest };
}

function sizesOf(graph: DependencyGraph) {
  return { dataEdges: dataEdgeCount(graph), edges: graph.targets.length, nodes: graph.nodeCount };
}

/** The layers that differ from their predecessor. */
function layersOf(inferences: Inferences, hasDeletes: boolean): readonly [Layer, ...Layer[]] {
  const reasons = new Set<string>();
  for (const all of inferences.values()) for (const { reason } of all) reasons.add(reason);
  const has = (reason: (typeof REASONS)[number]) => reasons.has(reason);
  const layers = LAYERS.filter(
    (layer) => (layer === 'item' && hasDeletes) || layer === 'predicate' || has(layer as 'together'),
  );
  return layers as [Layer, ...Layer[]];
}

class CycleReporter {
  readonly #search: Search;
  readonly #explainer: Explainer;
  readonly #first: Layer;
  /** By transaction: the types of the cycles through it, and every type that they imply. */
  readonly #reported = new Map<number, Set<string>>();

  constructor(search: Search, inferences: Inferences, layers: readonly [Layer, ...Layer[]]) {
    this.#search = search;
    this.#explainer = new Explainer(search.predicates, inferences);
    this.#first = layers[0];
  }

  report(cycle: Cycle, layer: Layer): void {
    const { history, predicates, findings } = this.#search;
    const own = this.#explainer.layerOf(cycle.steps);
    if (own !== layer && layer !== this.#first) return;
    const type = nameOf(cycle.kind, own);
    if (cycle.steps.some(({ from }) => this.#reported.get(from)?.has(type))) return;
    for (const { from } of cycle.steps) {
      this.#reported.set(from, impliedBy([...(this.#reported.get(from) ?? []), type]));
    }
    const { table } = predicates;
    const explainer = this.#explainer;
    findings.add(type, () =>
      cycleAnomaly({ history, table, cycle, type, clause: (step, names) => explainer.clause(step, names) }),
    );
  }
}

/** What the cycle proves if it needs this layer's additional edges. */
function nameOf(kind: CycleKind, layer: Layer): string {
  const isOfRw = kind.includes('-item');
  if (layer === 'item' || (layer === 'predicate' && !isOfRw)) return kind;
  const suffix = CYCLE_SUFFIXES.findLast((each) => kind.endsWith(each)) ?? '';
  const shape = (suffix === '' ? kind : kind.slice(0, -suffix.length)).replace(/-item$/, '');
  const weaker = shape === 'G0' || shape === 'G1c' ? 'G-single' : shape;
  return `${weaker}${layer === 'realtime' ? '-realtime' : suffix}`;
}
