/**
 * Causal memory: each session can arrange its causal past in one order that explains all its reads. The
 * constraints from a session's reads are added to the past of its last transaction until a fixed point is
 * reached. A cycle, or a write before the initial state, is a violation (the patterns CyclicHB and
 * WriteHBInitRead of Bouajjani et al., POPL 2017). A session whose reads add nothing to the causal order has
 * no violation.
 */

import type { Analysis } from '../lib/weak-isolation/analysis.ts';
import { causalCommitOrder } from '../lib/weak-isolation/causal-convergence.ts';
import type { CausalOrder } from '../lib/weak-isolation/causal-order.ts';
import type { CommitEdge, CommitOrder } from '../lib/weak-isolation/commit-order.ts';
import type { Step } from '../lib/weak-isolation/cycle-evidence.ts';
import type { ExplanationBuilder } from '../lib/weak-isolation/explanation-builder.ts';
import { Ints } from '../lib/weak-isolation/ints.ts';
import { okByProcess } from '../lib/weak-isolation/read-atomic.ts';
import { byCausality, shortestWay, visibilityAlong } from '../lib/weak-isolation/visibility.ts';
import { writersByKey } from '../lib/weak-isolation/writers-by-key.ts';
import { type Saturated, Saturation } from './saturation.ts';

/** The search stops after this many violating sessions. */
const WRONG_MAX = 8;
const COST = 'level cm makes a pass over the history for each session, which cc and ccv do not';

export function checkMemory(analysis: Analysis, causal: CausalOrder): void {
  const { recorded, findings } = analysis;
  const base = causalCommitOrder(recorded, { causal, ofEachReader: true, isWhole: true });
  analysis.stats.steps = base.steps;
  analysis.initialReads({
    order: base,
    visibilityOf: byCausality(recorded, causal),
    typeOf: () => 'causal-violation',
  });
  const byProcess = edgesByProcess(analysis, base);
  const saturation = new Saturation(recorded, causal, writersByKey(recorded));
  const { at, list } = okByProcess(recorded);
  const budget = { left: analysis.stepsMax };
  let wrong = 0;
  for (const [process, edges] of byProcess) {
    if (findings.count > 0 && wrong === WRONG_MAX) return;
    const session = list.subarray(at[process]!, at[process + 1]!);
    const saturated = saturation.saturate({ session, edges: () => edgesAt(base, edges.view()), budget });
    if (saturated === 'out of steps') {
      analysis.unknownReason = `the search reached its limit of ${analysis.stepsMax} steps; ${COST}`;
      return;
    }
    if (saturated === undefined) continue;
    wrong++;
    report(analysis, saturated);
  }
}

/** Edges grouped by their reader's process, without those to the initial state. */
function edgesByProcess({ recorded }: Analysis, { after, reader }: CommitOrder): Map<number, Ints> {
  const byProcess = new Map<number, Ints>();
  for (let edge = 0; edge < after.length; edge++) {
    if (after[edge]! < 0) continue;
    const process = recorded.txns.process[reader[edge]!]!;
    if (!byProcess.has(process)) byProcess.set(process, new Ints());
    byProcess.get(process)!.push(edge);
  }
  return byProcess;
}

function* edgesAt({ before, after, reader, read }: CommitOrder, edges: Int32Array): Generator<CommitEdge> {
  for (const edge of edges)
    yield { before: before[edge]!, after: after[edge]!, reader: reader[edge]!, read: read[edge]! };
}

function report(analysis: Analysis, saturated: Saturated): void {
  const { recorded } = analysis;
  const { order, initial } = saturated;
  const rounds = new Rounds(saturated);
  const search = {
    order,
    visibilityOf: (edge: CommitEdge, builder: ExplanationBuilder) => {
      const ways = { recorded, into: (txn: number) => rounds.into(txn, rounds.of(edge)) };
      return visibilityAlong(shortestWay(ways, { from: edge.before, to: edge.reader }), edge, builder);
    },
    typeOf: (edges: readonly CommitEdge[]) => {
      const isPlain = edges.every((edge) => edge.reader === edges[0]!.reader && rounds.of(edge) === 0);
      return isPlain ? 'causal-violation' : 'happens-before-cycle';
    },
  };
  if (initial === undefined) analysis.commitOrder(search);
  else analysis.initialRead(initial, search);
}

/** The round in which each edge was found. An edge depends only on edges from earlier rounds. */
class Rounds {
  readonly #saturated: Saturated;
  /** Edges by target. */
  readonly #into = new Map<number, number[]>();

  constructor(saturated: Saturated) {
    this.#saturated = saturated;
    for (const [edge, after] of saturated.order.after.entries()) {
      const known = this.#into.get(after);
      if (known === undefined) this.#into.set(after, [edge]);
      else known.push(edge);
    }
  }

  /** An edge to the initial state is not part of the order, and may depend on every edge that is. */
  of({ before, after }: CommitEdge): number {
    const { order, rounds } = this.#saturated;
    const edge = this.#into.get(after)?.find((each) => order.at(each).before === before);
    return edge === undefined ? Number.POSITIVE_INFINITY : rounds[edge]!;
  }

  /** Steps into a transaction that were known before the round. */
  into(txn: number, round: number): Step[] {
    const { order, rounds } = this.#saturated;
    const edges = (this.#into.get(txn) ?? []).filter((edge) => rounds[edge]! < round);
    return edges.map((edge) => ({ type: 'co', from: order.at(edge).before, to: txn, edge: order.at(edge) }));
  }
}
