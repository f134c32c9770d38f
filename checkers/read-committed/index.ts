/**
 * Checks read committed isolation of register transactions, `[["r", key, value], ["w", key, value], …]`, with
 * unique values per key. Keyed `read` and `write` operations also count as transactions.
 *
 * The definition is that of Biswas and Enea (OOPSLA 2019), which AWDIT and Plume also check: there is a
 * single commit order, extending session order and reads-from, in which a transaction never reads a version
 * older than that of a transaction it has already read from. This is stronger than Adya's PL-2; without
 * session order it is his PL-2L, monotonic view. An anomaly's `rulesOut` lists the models that it violates.
 *
 * O(n^1.5) for n micro-operations (AWDIT, PLDI 2025). Real-time order across processes is ignored.
 */
import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { parseOptions } from '../lib/options.ts';
import { analyze, CAUSALITY_CYCLE_DOC } from '../lib/weak-isolation/analysis.ts';
import { readCommittedOrder } from '../lib/weak-isolation/read-committed.ts';
import { READ_FAULT_DOCS, READ_FAULT_TRAITS } from '../lib/weak-isolation/read-faults.ts';
import { looksLikeSessions } from '../lib/weak-isolation/suggestion.ts';
import { bySomeReadBefore } from '../lib/weak-isolation/visibility.ts';

const NAME = 'read-committed';

export function readCommitted(): Checker {
  return {
    name: NAME,
    anomalyTraits: {
      ...READ_FAULT_TRAITS,
      'causality-cycle': TRAITS.inconsistent,
      'non-monotonic-read': TRAITS.inconsistent,
    },
    curableByWaiting: [],
    check,
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'transactions read only committed values, and their reads are monotonic',
  anomalies: {
    ...READ_FAULT_DOCS,
    'causality-cycle': CAUSALITY_CYCLE_DOC,
    'non-monotonic-read': 'A transaction read from another transaction, and then read an older value.',
  },
  create(options) {
    parseOptions(NAME, options, {});
    return readCommitted();
  },
  suggest: (history, known: Pick<CheckContext, 'realtime'> = {}) =>
    looksLikeSessions(history, known) ? {} : undefined,
};
export default plugin;

function check(history: History, context: CheckContext): CheckResult {
  return analyze({
    checker: NAME,
    promise: 'reads are of committed values, and never go back within a transaction',
    history,
    context,
    check(analysis, causal) {
      const order = readCommittedOrder(analysis.recorded, causal);
      analysis.stats.steps = order.steps;
      analysis.commitOrder({ order, visibilityOf: bySomeReadBefore, typeOf: () => 'non-monotonic-read' });
    },
  });
}
