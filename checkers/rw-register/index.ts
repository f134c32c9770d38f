/**
 * Checks read/write register transactions, `[["w", key, value], ["r", key, null], …]`, against a consistency
 * model. Each value is written to a key once, so a read identifies its writer, and isolation anomalies appear
 * as dependency cycles. See Kingsbury and Alvaro, "Elle: Inferring Isolation Anomalies from Experimental
 * Observations" (VLDB 2021), section 4.
 *
 * Unlike a list, a register does not reveal its earlier values. The order of two versions is known if a
 * transaction read one and wrote the other (which gives the whole order if every write is a
 * read-modify-write: Wei et al., ICDE 2025); if one is the initial version; from process and real-time order,
 * as far as the model guarantees them; and from the user's assumptions about keys. Nothing is inferred from
 * unordered versions, so a history that passes may still contain anomalies among them.
 *
 * The cost is near linear in the history: real time orders versions by two timestamps each (`real-time.ts`),
 * and many-to-many edges go through relay nodes (`spans.ts`).
 */

import {
  type CheckContext,
  type Checker,
  type CheckerOptions,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { nothingExamined, unknownResult } from '../lib/findings.ts';
import { skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, optional, parseOptions } from '../lib/options.ts';
import { CYCLE_DOCS } from '../lib/transactions/anomaly-types.ts';
import { EDGE } from '../lib/transactions/edge-types.ts';
import { conclude, Findings, TRANSACTION_TRAITS } from '../lib/transactions/findings.ts';
import { CONSISTENCY_MODELS } from '../lib/transactions/model-option.ts';
import { readTxns } from '../lib/transactions/txn-table.ts';
import { findCyclesOf } from './cycles-of-layers.ts';
import { reportVersionCycles } from './cyclic-versions.ts';
import { layersOf } from './layers.ts';
import { findLostUpdates } from './lost-updates.ts';
import { findOwnReadAnomalies } from './own-reads.ts';
import { findBadReads } from './read-anomalies.ts';
import { type Registers, registersOf } from './registers.ts';
import { isMalformed, looksLikeRegisters, shapeProblem } from './shape.ts';
import { ambiguityOf, type Graphed } from './unknown-reasons.ts';
import type { OrderOptions } from './version-orders.ts';

const NAME = 'rw-register';

/** Options of `rwRegister`. */
export interface RwRegisterOptions {
  /** Models that must hold. Default: strict serializability. */
  readonly consistencyModels?: readonly string[];
  /**
   * Writes follow reads within a transaction. Default: true. Implied by read committed and stronger models.
   */
  readonly wfrKeys?: boolean;
  /** Assume that each key is sequentially consistent. Default: false. */
  readonly sequentialKeys?: boolean;
  /** Assume that each key is linearizable. Default: false. Has no effect without real-time order. */
  readonly linearizableKeys?: boolean;
  /**
   * Infer version order from process order and real-time order, if the model guarantees that order; the
   * resulting anomalies are named after it. Default: true. False, with `wfrKeys: false`, matches Elle.
   */
  readonly orderedKeys?: boolean;
}

interface Settings extends OrderOptions {
  readonly models: readonly string[];
}

function settingsOf(options: CheckerOptions): Settings {
  const { consistencyModels, ...orders } = parseOptions(NAME, options, {
    consistencyModels: CONSISTENCY_MODELS,
    wfrKeys: optional(FLAG, true),
    sequentialKeys: optional(FLAG, false),
    linearizableKeys: optional(FLAG, false),
    orderedKeys: optional(FLAG, true),
  });
  return { models: consistencyModels, ...orders };
}

export function rwRegister(options: RwRegisterOptions = {}): Checker {
  const settings = settingsOf({ ...options });
  return {
    name: NAME,
    anomalyTraits: { ...TRANSACTION_TRAITS, 'cyclic-versions': TRAITS.inconsistent },
    curableByWaiting: [],
    ...configurable(rwRegister, options),
    check: skippingMalformed(isMalformed, (history, context) => check(history, context, settings)),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'transactions over read-write registers satisfy their isolation level',
  anomalies: {
    ...CYCLE_DOCS,
    G1a: 'Aborted read: a read of a value from an aborted transaction.',
    G1b: 'Intermediate read: a read of a value that its own transaction overwrote.',
    'cyclic-versions': 'The inferred version order of a key has a cycle.',
    'future-read': 'A transaction read a value that it wrote only later.',
    'garbage-read': 'A read of a value that was never written.',
    internal: 'A read contradicts an earlier read or write of the same transaction.',
    'lost-update': 'Several transactions read the same value of a key and then wrote it.',
  },
  create: (options) => rwRegister(options as RwRegisterOptions),
  suggest: (history) => (looksLikeRegisters(history) ? {} : undefined),
};
export default plugin;
export { writesOf } from './shape.ts';

function check(history: History, context: CheckContext, settings: Settings): CheckResult {
  const table = readTxns(history);
  if ('problem' in table) return unknownResult(NAME, table.problem);
  if (table.rowCount === 0) return nothingExamined(NAME, 'dependencies', 'the history has no transactions');
  const problem = shapeProblem(table);
  if (problem !== undefined) return unknownResult(NAME, problem);
  const registers = registersOf(table);
  const findings = new Findings();
  const search = { history, registers, findings };
  findBadReads(search);
  findOwnReadAnomalies(search);
  findLostUpdates(search);
  const { layers, requested, versionCycles } = layersOf(registers, settings, context);
  reportVersionCycles(search, requested, versionCycles);
  const graphed = findCyclesOf(search, layers, context);
  return conclude({
    checker: NAME,
    findings,
    models: settings.models,
    ambiguity: ambiguityOf(registers),
    examined: {
      count: graphed.graph.types.reduce((sum, type) => sum + Number(type === EDGE.wr || type === EDGE.rw), 0),
      unit: 'dependencies',
      ifNone: 'no read depends on the final write of another transaction, so no cycle could be tested',
    },
    txnCount: table.rowCount,
    stats: statsOf(registers, graphed),
  });
}

function statsOf({ table, writes }: Registers, { graph, componentCount, largest }: Graphed) {
  return {
    microOps: table.f.length,
    keys: table.keyCount,
    ambiguousKeys: writes.ambiguous.size,
    otherOps: table.otherCount,
    graph: { nodes: graph.nodeCount, edges: graph.targets.length },
    components: componentCount,
    largestComponent: largest,
  };
}
