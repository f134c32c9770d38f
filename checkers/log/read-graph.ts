/**
 * Builds a dependency graph over the table's operations: a wr edge from each message's sender to every
 * successful operation that polled it, plus process order and real-time order. Real-time edges go through
 * relays, one per point at which invocations follow completions, which keeps the number of edges linear in
 * the operations.
 */
import { NONE, TYPE } from '../../src/index.ts';
import { type DependencyGraph, EdgeList } from '../lib/transactions/dependency-graph.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import type { Subject } from './subject.ts';

export function readGraph(subject: Subject): DependencyGraph {
  const { table, realtime } = subject;
  const edges = new EdgeList();
  addReads(subject, edges);
  addProcessOrder(subject, edges);
  const nodeCount = realtime ? addRealTime(subject, edges) : table.count;
  return edges.graph({ txnCount: table.count, nodeCount });
}

function addReads({ table, history, realtime }: Subject, edges: EdgeList): void {
  const { polls, sends } = table;
  let lastReader = NONE;
  let lastWriter = NONE;
  for (let row = 0; row < polls.count; row++) {
    const reader = polls.op.at(row);
    const writer = table.writerOf(polls.message.at(row));
    if (writer === NONE || (writer === lastWriter && reader === lastReader)) continue;
    if (table.outcome(reader) !== 'ok' || table.outcome(writer) === 'fail') continue;
    // A non-transactional operation's sends may be visible before it polls.
    if (table.isTxn.at(reader) === 0 && sends.endOf(reader) > sends.startOf(reader)) continue;
    // A poll of a message that was not yet sent is reported separately.
    if (realtime && table.index.at(writer) > history.pairOf(table.index.at(reader))) continue;
    edges.add(writer, reader, EDGE.wr);
    lastReader = reader;
    lastWriter = writer;
  }
}

function addProcessOrder({ table, history }: Subject, edges: EdgeList): void {
  const last = new Map<number, number>();
  for (let op = 0; op < table.count; op++) {
    if (table.outcome(op) === 'fail') continue;
    const process = history.processAt(table.index.at(op)) as number;
    const before = last.get(process);
    if (before !== undefined) edges.add(before, op, EDGE.process);
    last.set(process, op);
  }
}

/** Returns the number of nodes, including relays. */
function addRealTime({ table, history }: Subject, edges: EdgeList): number {
  const opAt = new Int32Array(history.length).fill(NONE);
  for (let op = 0; op < table.count; op++) if (table.outcome(op) !== 'fail') opAt[table.index.at(op)] = op;
  const { type, pair } = history.columns();
  /** The latest relay; completions link to the next one. There is no relay before the first. */
  let relay = table.count - 1;
  let hasCompletions = false;
  for (let i = 0; i < history.length; i++) {
    const isInvocation = type[i] === TYPE.invoke;
    const op = opAt[isInvocation ? i : pair[i]!] ?? NONE;
    if (op === NONE || (!isInvocation && type[i] !== TYPE.ok)) continue;
    if (!isInvocation) {
      edges.add(op, relay + 1, EDGE.realtime);
      hasCompletions = true;
      continue;
    }
    if (hasCompletions) {
      if (relay >= table.count) edges.add(relay, relay + 1, EDGE.free);
      relay++;
      hasCompletions = false;
    }
    if (relay >= table.count) edges.add(relay, op, EDGE.free);
  }
  return relay + 2;
}
