/**
 * Checks transactions with predicate reads for phantoms, against a consistency model. A key stands for a
 * predicate, and its rows are all rows that match it. There are two kinds of operations:
 *
 * - `txn`: a list of `["rp", key, rows]` (read all rows of the key), `["i", key, row]` (insert a row) and
 *   `["d", key, row]` (delete a row). A row is inserted into a key at most once per history. A delete must
 *   find its row, or its transaction fails.
 * - `insert`, with `[key, [a, null]]` or `[key, [null, b]]`: Jepsen's G2 test; see `pairs.ts`.
 *
 * A row is absent, then present, then possibly deleted, so its version order is known without any read.
 * Dependencies can therefore be inferred, including those on rows that a read does *not* return, and
 * anomalies appear as cycles. See Adya, "Weak Consistency: A Generalized Theory and Optimistic
 * Implementations for Distributed Transactions" (MIT 1999), chapter 3. Kingsbury and Alvaro, "Elle" (VLDB
 * 2021), do not cover predicates.
 *
 * Without deletes the check is complete: a history is serializable iff it has no anomaly. An absent deletable
 * row may be either not yet inserted or already deleted. `inferences.ts` describes when that can be decided;
 * elsewhere anomalies may go undetected.
 *
 * The cost is near linear in the history. Anti-dependencies on missing rows, of which there are reads × rows,
 * are encoded as paths through relay nodes (`lines.ts`).
 */

import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type History,
  TRAITS,
  TYPE,
} from '../../src/index.ts';
import { nothingExamined, unknownResult } from '../lib/findings.ts';
import { skippingMalformed } from '../lib/malformed-responses.ts';
import { parseOptions } from '../lib/options.ts';
import { CYCLE_DOCS } from '../lib/transactions/anomaly-types.ts';
import { conclude, Findings, TRANSACTION_TRAITS } from '../lib/transactions/findings.ts';
import { CONSISTENCY_MODELS, modelsOption } from '../lib/transactions/model-option.ts';
import { readTxns, type TxnTable } from '../lib/transactions/txn-table.ts';
import { findBadRecords } from './bad-records.ts';
import { findCyclesOf } from './cycles-of-layers.ts';
import { findOwnReadAnomalies } from './own-reads.ts';
import { findPairs, type Pairs } from './pairs.ts';
import { type Predicates, predicatesOf } from './predicates.ts';
import { isMalformed, looksLikePredicates, shapeProblem } from './shape.ts';
import { ambiguityOf, type Graphed } from './unknown-reasons.ts';

/** A one-line description of each cycle type that involves a predicate, like `CYCLE_DOCS`. */
const PREDICATE_CYCLE_DOCS: Readonly<Record<string, string>> = {
  'G-single': 'A phantom: a cycle with one anti-dependency, on a row that a predicate read lacks.',
  'G-nonadjacent': 'A cycle with several predicate anti-dependencies, no two of them adjacent.',
  G2: 'A cycle with adjacent predicate anti-dependencies: two transactions each found no row and inserted one.',
  'G-single-process': 'A cycle with one predicate anti-dependency that involves process order.',
  'G-nonadjacent-process': 'A G-nonadjacent cycle that involves process order.',
  'G2-process': 'A G2 cycle of predicates that involves process order.',
  'G-single-realtime': 'A stale read by predicate: it lacks a row that had been inserted before it began.',
  'G-nonadjacent-realtime': 'A G-nonadjacent cycle that involves real-time order.',
  'G2-realtime': 'A G2 cycle of predicates that involves real-time order.',
};

const NAME = 'predicate';

const ANOMALY_TRAITS: AnomalyTable = {
  ...TRANSACTION_TRAITS,
  'G-single': TRAITS.inconsistent,
  'G-nonadjacent': TRAITS.inconsistent,
  G2: TRAITS.inconsistent,
  'G-single-process': TRAITS.inconsistent,
  'G-nonadjacent-process': TRAITS.inconsistent,
  'G2-process': TRAITS.inconsistent,
  'G-single-realtime': TRAITS.inconsistent,
  'G-nonadjacent-realtime': TRAITS.inconsistent,
  'G2-realtime': TRAITS.inconsistent,
  phantom: TRAITS.inconsistent,
};

/** Options of `predicate`. */
export interface PredicateOptions {
  /** Models that must hold. Default: strict serializability. */
  readonly consistencyModels?: readonly string[];
}

export function predicate(options: PredicateOptions = {}): Checker {
  const models = modelsOption(NAME, { ...options });
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(predicate, options),
    check: skippingMalformed(isMalformed, (history, context) => check(history, context, models)),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'predicate reads see no phantoms that the isolation level forbids',
  anomalies: {
    ...CYCLE_DOCS,
    ...PREDICATE_CYCLE_DOCS,
    G1a: 'Aborted read: a row of a transaction that failed was seen.',
    G1b: 'Intermediate read: a row was seen that its own transaction deleted again.',
    'duplicate-elements': 'A read shows a row twice.',
    'future-read': 'A transaction saw a row that it inserted only later.',
    'garbage-read': 'A read shows a row that was never inserted.',
    internal: 'A transaction did not see a row that it had inserted, or saw one that it had deleted.',
    'lost-update': 'Two transactions deleted the same row, and both found it there.',
    phantom: 'Two reads of a predicate in one transaction differ, and it changed nothing between them.',
  },
  create(options) {
    return predicate(parseOptions(NAME, options, { consistencyModels: CONSISTENCY_MODELS }));
  },
  suggest: (history) => (looksLikePredicates(history) ? {} : undefined),
};
export default plugin;

function check(history: History, context: CheckContext, models: readonly string[]): CheckResult {
  const findings = new Findings();
  const pairs = findPairs(history, findings);
  if (pairs.problem !== undefined) return unknownResult(NAME, pairs.problem);
  const table = readTxns(history);
  if ('problem' in table) return unknownResult(NAME, table.problem);
  if (table.rowCount + pairs.inserts === 0)
    return nothingExamined(NAME, 'dependencies', 'the history has no transactions');
  const problem = shapeProblem(table);
  if (problem !== undefined) return unknownResult(NAME, problem);
  const predicates = predicatesOf(table);
  if ('problem' in predicates) return unknownResult(NAME, predicates.problem);
  const search = { history, predicates, findings };
  findBadRecords(search);
  findOwnReadAnomalies(search);
  const graphed = findCyclesOf(search, context);
  return conclude({
    checker: NAME,
    findings,
    models,
    ambiguity: ambiguityOf(predicates),
    examined: {
      // An indeterminate insert and its indeterminate delete have a dependency, which proves nothing.
      count: (table.outcome.includes(TYPE.ok) ? graphed.dataEdges : 0) + pairs.contested,
      unit: 'dependencies',
      ifNone:
        pairs.inserts > 0
          ? 'no key had two insert attempts of which one succeeded, so nothing was tested'
          : 'no transaction saw or missed what another one had inserted, so nothing was tested',
    },
    txnCount: table.rowCount + pairs.inserts,
    stats: statsOf(table, predicates, graphed, pairs),
  });
}

function statsOf(table: TxnTable, { records }: Predicates, graphed: Graphed, pairs: Pairs) {
  const { nodes, edges, componentCount, largest } = graphed;
  return {
    microOps: table.f.length,
    keys: table.keyCount + pairs.keys,
    ambiguousKeys: records.ambiguous.size,
    otherOps: table.otherCount - pairs.inserts,
    graph: { nodes, edges },
    components: componentCount,
    largestComponent: largest,
  };
}
