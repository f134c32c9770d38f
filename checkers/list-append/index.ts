/**
 * Checks list-append transactions, `[["append", key, element], ["r", key, null], …]`, against a consistency
 * model. Append-only lists with unique elements reveal their own version order, so the dependencies between
 * transactions can be inferred, and isolation anomalies appear as dependency cycles. See Kingsbury and
 * Alvaro, "Elle: Inferring Isolation Anomalies from Experimental Observations" (VLDB 2021).
 *
 * The cost is linear in the history: one pass each finds the writers, the version order and the dependencies.
 * Then come the strongly connected components, of which a valid history has none.
 *
 * No list in the history is trusted. A read that contradicts the version order is an anomaly in itself, and a
 * key to which two transactions appended the same element is excluded and reported as such.
 */

import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { nothingExamined, unknownResult } from '../lib/findings.ts';
import { skippingMalformed } from '../lib/malformed-responses.ts';
import { parseOptions } from '../lib/options.ts';
import { CYCLE_DOCS } from '../lib/transactions/anomaly-types.ts';
import { findCycles } from '../lib/transactions/cycles.ts';
import { dataEdgeCount } from '../lib/transactions/dependency-graph.ts';
import { cycleAnomaly } from '../lib/transactions/evidence.ts';
import { conclude, Findings, TRANSACTION_TRAITS } from '../lib/transactions/findings.ts';
import { CONSISTENCY_MODELS, modelsOption } from '../lib/transactions/model-option.ts';
import { readTxns } from '../lib/transactions/txn-table.ts';
import { findBadElements } from './bad-elements.ts';
import { findDirtyUpdates } from './dirty-updates.ts';
import { explainer } from './explain.ts';
import { graphOf } from './graph.ts';
import { type Lists, listsOf } from './lists.ts';
import { findLostUpdates } from './lost-updates.ts';
import { findOwnReadAnomalies } from './own-reads.ts';
import { findIncompatible, findIntermediate, type Search } from './read-anomalies.ts';
import { isMalformed, looksLikeLists, shapeProblem } from './shape.ts';
import { ambiguityOf, type Graphed } from './unknown-reasons.ts';

const NAME = 'list-append';

/** Options of `listAppend`. */
export interface ListAppendOptions {
  /** Models that must hold. Default: strict serializability. */
  readonly consistencyModels?: readonly string[];
}

export function listAppend(options: ListAppendOptions = {}): Checker {
  const models = modelsOption(NAME, { ...options });
  return {
    name: NAME,
    anomalyTraits: {
      ...TRANSACTION_TRAITS,
      'dirty-update': TRAITS.inconsistent,
      'incompatible-order': TRAITS.inconsistent,
    },
    curableByWaiting: [],
    ...configurable(listAppend, options),
    check: skippingMalformed(isMalformed, (history, context) => check(history, context, models)),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'transactions over append-only lists satisfy their isolation level',
  anomalies: {
    ...CYCLE_DOCS,
    G1a: 'Aborted read: a list contains an element from an aborted transaction.',
    G1b: 'Intermediate read: a list ends in the middle of what another transaction appended to it.',
    'dirty-update': 'A committed transaction appended on top of an aborted one.',
    'duplicate-elements': 'A list has an element twice.',
    'future-read': 'A transaction read an element that it appended only later.',
    'garbage-read': 'A list contains an element that was never appended.',
    'incompatible-order': 'Two reads of a key, neither of which is a prefix of the other.',
    internal: 'A transaction read a list that contradicts its own earlier reads and appends.',
    'lost-update': 'Several transactions read the same state of a key and then appended to it.',
  },
  create(options) {
    return listAppend(parseOptions(NAME, options, { consistencyModels: CONSISTENCY_MODELS }));
  },
  suggest: (history) => (looksLikeLists(history) ? {} : undefined),
};
export default plugin;

function check(history: History, context: CheckContext, models: readonly string[]): CheckResult {
  const table = readTxns(history);
  if ('problem' in table) return unknownResult(NAME, table.problem);
  if (table.rowCount === 0) return nothingExamined(NAME, 'dependencies', 'the history has no transactions');
  const problem = shapeProblem(table);
  if (problem !== undefined) return unknownResult(NAME, problem);
  const lists = listsOf(table);
  const findings = new Findings();
  const search = { history, lists, findings };
  findBadElements(search);
  findIntermediate(search);
  findDirtyUpdates(search);
  findIncompatible(search);
  findOwnReadAnomalies(search);
  findLostUpdates(search);
  const graphed = findCyclesOf(search, context);
  return conclude({
    checker: NAME,
    findings,
    models,
    ambiguity: ambiguityOf(lists),
    examined: {
      count: graphed.dataEdges,
      unit: 'dependencies',
      ifNone: 'no transaction read or appended to what another one had appended, so nothing was tested',
    },
    txnCount: table.rowCount,
    stats: statsOf(lists, graphed),
  });
}

function findCyclesOf({ history, lists, findings }: Search, context: CheckContext): Graphed {
  const { table } = lists;
  const graph = graphOf(lists, context);
  const cycles = findCycles(graph, context);
  for (const kind of cycles.undecided) findings.undecided.add(kind);
  const clause = explainer(lists);
  for (const cycle of cycles.cycles) {
    findings.add(cycle.kind, () => cycleAnomaly({ history, table, cycle, clause }));
  }
  return { dataEdges: dataEdgeCount(graph), edges: graph.targets.length, nodes: graph.nodeCount, cycles };
}

function statsOf({ table, appends }: Lists, { cycles, ...sizes }: Graphed) {
  return {
    microOps: table.f.length,
    keys: table.keyCount,
    ambiguousKeys: appends.ambiguous.size,
    otherOps: table.otherCount,
    graph: sizes,
    components: cycles.componentCount,
    largestComponent: cycles.largest,
  };
}
