/**
 * Weak causal consistency: each transaction on its own can arrange its past in an order that explains its
 * reads. Each read yields commit-order edges, as for causal convergence, but other readers' edges do not
 * apply. If the union of all edges is acyclic, the history passes. Otherwise the edges in each component are
 * checked per reader: edge e leads to edge f if e's target is in the causal past of f's source, which vector
 * clocks answer directly, and a cycle of such edges is a violation.
 */

import { ANY_EDGE, componentOf, components } from '../lib/transactions/components.ts';
import { EdgeList } from '../lib/transactions/dependency-graph.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import type { Analysis } from '../lib/weak-isolation/analysis.ts';
import { causalCommitOrder } from '../lib/weak-isolation/causal-convergence.ts';
import type { CausalOrder } from '../lib/weak-isolation/causal-order.ts';
import { Pasts } from '../lib/weak-isolation/causal-pasts.ts';
import type { CommitOrder } from '../lib/weak-isolation/commit-order.ts';
import { dependenciesOf } from '../lib/weak-isolation/dependencies.ts';
import { byCausality } from '../lib/weak-isolation/visibility.ts';

const TYPE = 'causal-violation';

export function checkWeak(analysis: Analysis, causal: CausalOrder): void {
  const { recorded, findings } = analysis;
  const order = causalCommitOrder(recorded, { causal, ofEachReader: true });
  analysis.stats.steps = order.steps;
  const visibilityOf = byCausality(recorded, causal);
  const search = { order, visibilityOf, typeOf: () => TYPE };
  if (order.length === 0) return;
  analysis.initialReads(search);
  const byReader = edgesByReader(order, componentOf(dependenciesOf(recorded, order), ANY_EDGE));
  const pasts = new Pasts(recorded, causal);
  const { before, reader: readers } = order;
  for (const edges of byReader.values()) for (const edge of edges) pasts.keep(before[edge]!);
  if (byReader.size > 0) pasts.each(() => {});
  let steps = 0;
  for (const [reader, edges] of byReader) {
    steps += edges.length * edges.length;
    if (steps > analysis.stepsMax) {
      analysis.unknownReason = `the search reached its limit of ${analysis.stepsMax} steps`;
      return;
    }
    if (!hasCycle(order, edges, pasts)) continue;
    const chosen = (edge: number) => readers[edge] === reader;
    findings.add(TYPE, () => analysis.shortestCycle({ ...search, chosen }));
  }
}

/** Edges that may be in a cycle, by reader. */
function edgesByReader({ before, after, reader }: CommitOrder, of: Int32Array): Map<number, number[]> {
  const byReader = new Map<number, number[]>();
  for (let edge = 0; edge < before.length; edge++) {
    if (after[edge]! < 0 || of[before[edge]!] !== of[after[edge]!]) continue;
    const known = byReader.get(reader[edge]!);
    if (known === undefined) byReader.set(reader[edge]!, [edge]);
    else known.push(edge);
  }
  return byReader;
}

function hasCycle({ before, after }: CommitOrder, edges: readonly number[], pasts: Pasts): boolean {
  const leads = new EdgeList();
  for (const [i, e] of edges.entries()) {
    for (const [j, f] of edges.entries()) {
      if (!pasts.includes({ txn: before[f]!, other: after[e]! })) continue;
      if (i === j) return true;
      leads.add(i, j, EDGE.ww);
    }
  }
  return components(leads.graph({ txnCount: edges.length, nodeCount: edges.length })).length > 0;
}
