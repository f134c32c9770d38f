/**
 * The cycle search has a budget. Exhausting it on process or real-time edges does not affect a model that
 * guarantees neither order, so the search is repeated on smaller graphs without the orders that were not
 * requested.
 */
import { anomaliesRuledOut } from '../transactions/consistency-models.ts';
import { CYCLE_SUFFIXES } from '../transactions/cycle-kinds.ts';
import { findCycles } from '../transactions/cycles.ts';
import type { DependencyGraph } from '../transactions/dependency-graph.ts';
import { EDGE } from '../transactions/edge-types.ts';
import type { Layer } from './graph.ts';

/** By suffix: the edge types that occur only in cycles with that suffix. */
const ORDER_OF_SUFFIX: ReadonlyMap<string, number> = new Map([
  ['-process', EDGE.process],
  ['-realtime', EDGE.realtime],
]);

export interface Inconclusive {
  readonly layers: readonly Layer[];
  readonly graphOfLayer: (layer: Layer) => DependencyGraph;
  readonly models: readonly string[];
  readonly stepsMax: number;
}

/** Counts components that exhaust the budget on the edges that the requested models need. */
export function partialCountOf({ layers, graphOfLayer, models, stepsMax }: Inconclusive): number {
  const ruledOut = [...anomaliesRuledOut(models)];
  const unasked = CYCLE_SUFFIXES.filter(
    (suffix) => suffix !== '' && !ruledOut.some((type) => type.endsWith(suffix)),
  );
  const types = unasked.reduce((all, suffix) => all | ORDER_OF_SUFFIX.get(suffix)!, 0);
  // A cycle that needs a real-time inference proves at most a real-time anomaly.
  const isRequested = (layer: Layer) => layer !== 'realtime' || !unasked.includes('-realtime');
  const counts = layers
    .filter(isRequested)
    .map((layer) => findCycles(without(graphOfLayer(layer), types), { stepsMax }).partialCount);
  return Math.max(0, ...counts);
}

/** The graph without the edges of these types. */
function without(graph: DependencyGraph, unwanted: number): DependencyGraph {
  if (unwanted === 0) return graph;
  const offsets = new Int32Array(graph.nodeCount + 1);
  const targets = new Int32Array(graph.targets.length);
  const types = new Uint8Array(graph.types.length);
  let end = 0;
  for (let node = 0; node < graph.nodeCount; node++) {
    offsets[node] = end;
    for (let edge = graph.offsets[node]!; edge < graph.offsets[node + 1]!; edge++) {
      if ((graph.types[edge]! & unwanted) !== 0) continue;
      targets[end] = graph.targets[edge]!;
      types[end++] = graph.types[edge]!;
    }
  }
  offsets[graph.nodeCount] = end;
  return { ...graph, offsets, targets: targets.subarray(0, end), types: types.subarray(0, end) };
}
