/**
 * Checks read atomic isolation of register transactions, `[["r", key, value], ["w", key, value], …]`, with
 * unique values per key. Keyed `read` and `write` operations also count as transactions.
 *
 * Either all or none of a transaction's writes are visible (Bailis et al., "Scalable Atomic Visibility with
 * RAMP Transactions", SIGMOD 2014), and a session sees its own writes. The definition is that of Biswas and
 * Enea (OOPSLA 2019), with a single commit order that extends session order.
 *
 * O(n^1.5) for n micro-operations (AWDIT, PLDI 2025). Real-time order across processes is ignored.
 */
import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { parseOptions } from '../lib/options.ts';
import { analyze, CAUSALITY_CYCLE_DOC } from '../lib/weak-isolation/analysis.ts';
import { readAtomicOrder } from '../lib/weak-isolation/read-atomic.ts';
import {
  nonRepeatableAnomaly,
  READ_FAULT_DOCS,
  READ_FAULT_TRAITS,
} from '../lib/weak-isolation/read-faults.ts';
import { looksLikeSessions } from '../lib/weak-isolation/suggestion.ts';
import { byReadOrSession } from '../lib/weak-isolation/visibility.ts';

const NAME = 'read-atomic';

const ANOMALY_TRAITS: AnomalyTable = {
  ...READ_FAULT_TRAITS,
  'causality-cycle': TRAITS.inconsistent,
  'non-repeatable-read': TRAITS.inconsistent,
  'fractured-read': TRAITS.inconsistent,
};

export function readAtomic(): Checker {
  return { name: NAME, anomalyTraits: ANOMALY_TRAITS, curableByWaiting: [], check };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'the writes of a transaction become visible atomically',
  anomalies: {
    ...READ_FAULT_DOCS,
    'causality-cycle': CAUSALITY_CYCLE_DOC,
    'non-repeatable-read': 'A transaction read a key twice and got different values.',
    'fractured-read': 'A transaction saw some writes of another transaction and missed others.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return readAtomic();
  },
  suggest: (history, known: Pick<CheckContext, 'realtime'> = {}) =>
    looksLikeSessions(history, known) ? {} : undefined,
};
export default plugin;

function check(history: History, context: CheckContext): CheckResult {
  return analyze({
    checker: NAME,
    promise: 'no fractured reads',
    history,
    context,
    check(analysis, causal) {
      const { recorded, findings } = analysis;
      const { order, nonRepeatable } = readAtomicOrder(recorded, causal);
      analysis.stats.steps = order.steps;
      for (const reads of nonRepeatable) {
        findings.add('non-repeatable-read', () => nonRepeatableAnomaly(history, recorded, reads));
      }
      analysis.commitOrder({ order, visibilityOf: byReadOrSession, typeOf: () => 'fractured-read' });
    },
  });
}
