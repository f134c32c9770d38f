/**
 * Finds G1c cycles (Adya 1999) among operations that polled each other's messages, from wr edges alone or
 * combined with process or real-time order. None exist if consumers see only committed messages. To see why,
 * timestamp each transaction at its commit, each send at its first message, and each poll at its last: a
 * message is polled after its sender's timestamp, and both orders agree with the timestamps. The cycle search
 * is shared with the transaction checkers.
 */

import type { AnomalyEdge } from '../../src/index.ts';
import { inWords } from '../lib/mismatch.ts';
import { boundaryOf } from '../lib/transactions/consistency-models.ts';
import type { Cycle, CycleStep } from '../lib/transactions/cycle-kinds.ts';
import { findCycles } from '../lib/transactions/cycles.ts';
import { EDGE, edgeName } from '../lib/transactions/edge-types.ts';
import { readGraph } from './read-graph.ts';
import type { Subject } from './subject.ts';

/** Finds `G1c`, `G1c-process` and `G1c-realtime`. */
export function checkCycles(subject: Subject, options: { readonly stepsMax: number }): void {
  const { cycles } = findCycles(readGraph(subject), options);
  for (const cycle of cycles) subject.findings.add(cycle.kind, () => explain(subject, cycle));
}

function explain(subject: Subject, { kind, steps }: Cycle) {
  const { explainer, table } = subject;
  const edges = steps.map((step) => edgeOf(subject, step));
  const ops = steps.map(({ from }) => from);
  const indices = ops.map((op) => table.index.at(op));
  return {
    ...explainer.evidence({
      ops,
      message: messageOf(subject, steps.find(({ type }) => type === EDGE.wr)!),
      claim: `operations ${[...indices, indices[0]].join(' -> ')} form a dependency cycle`,
      mismatch: inWords(
        'the order of the operations',
        'an order in which each message is sent before it is polled',
        `a cycle: ${[...indices, indices[0]].map((index) => `op ${index}`).join(' before ')}`,
      ),
      steps: edges.map(({ why }) => why),
      rulesOut: boundaryOf([kind]).not,
      detail: { cycle: indices },
    }),
    edges,
  };
}

function edgeOf(subject: Subject, step: CycleStep): AnomalyEdge {
  const { table, explainer } = subject;
  const ends = { from: table.index.at(step.from), to: table.index.at(step.to), type: edgeName(step.type) };
  if (step.type !== EDGE.wr) {
    const also = step.type === EDGE.process ? ', in the same process' : '';
    return { ...ends, why: `Operation ${ends.from} completed before operation ${ends.to} began${also}.` };
  }
  const row = rowOf(subject, step);
  const key = table.messages.keyNameOf(table.polls.message.at(row));
  const why = `Operation ${ends.to} polled ${explainer.at(table.polls, row)} of key ${key}, which operation ${ends.from} sent.`;
  return { ...ends, why, key };
}

function messageOf(subject: Subject, step: CycleStep): number {
  return subject.table.polls.message.at(rowOf(subject, step));
}

/** The row in which `to` polled what `from` sent. */
function rowOf({ table }: Subject, { from, to }: CycleStep): number {
  let row = table.polls.startOf(to);
  while (table.writerOf(table.polls.message.at(row)) !== from) row++;
  return row;
}
