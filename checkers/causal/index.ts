/**
 * Checks causal consistency of register transactions, `[["r", key, value], ["w", key, value], …]`, with
 * unique values per key. Keyed `read` and `write` operations also count as transactions. Seeing a transaction
 * implies seeing its causal past: the transitive closure of session order and reads-from. The `level` option
 * selects one of the three variants of Bouajjani, Enea, Guerraoui and Hamza ("On Verifying Causal
 * Consistency", POPL 2017), with transactions in place of their operations:
 *
 * - `cc`, weak causal consistency: no transaction reads a value overwritten in its own causal past.
 * - `ccv`, causal convergence (the default): in addition, all sessions agree on one commit order. This is
 *   what Biswas and Enea (OOPSLA 2019), Plume (OOPSLA 2024) and AWDIT (PLDI 2025) call causal consistency,
 *   and what a last-writer-wins store provides. O(n k) for k sessions.
 * - `cm`, causal memory (Ahamad et al., 1995): in addition to `cc`, each session has one order of its own
 *   that explains all its reads. `ccv` and `cm` are incomparable.
 *
 * Real-time order across processes is ignored.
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
} from '../../src/index.ts';
import { oneOf, optional, parseOptions } from '../lib/options.ts';
import { type Analysis, analyze, CAUSALITY_CYCLE_DOC } from '../lib/weak-isolation/analysis.ts';
import { causalCommitOrder } from '../lib/weak-isolation/causal-convergence.ts';
import type { CausalOrder } from '../lib/weak-isolation/causal-order.ts';
import { READ_FAULT_DOCS, READ_FAULT_TRAITS } from '../lib/weak-isolation/read-faults.ts';
import { looksLikeSessions } from '../lib/weak-isolation/suggestion.ts';
import { byCausality } from '../lib/weak-isolation/visibility.ts';
import { checkMemory } from './memory.ts';
import { checkWeak } from './weak.ts';

const NAME = 'causal';

const ANOMALY_TRAITS: AnomalyTable = {
  ...READ_FAULT_TRAITS,
  'causality-cycle': TRAITS.inconsistent,
  'causal-violation': TRAITS.inconsistent,
  'conflict-cycle': TRAITS.inconsistent,
  'happens-before-cycle': TRAITS.inconsistent,
};

const LEVELS = ['cc', 'ccv', 'cm'] as const;
export type CausalLevel = (typeof LEVELS)[number];

/** Options of `causal`. */
export interface CausalOptions {
  /** Default: `ccv`. */
  readonly level?: CausalLevel;
}

export function causal(options: CausalOptions = {}): Checker {
  const { level = 'ccv' } = options;
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(causal, options),
    check: (history, context) => check(history, context, level),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'causal consistency: a transaction is visible only with its causal past',
  anomalies: {
    ...READ_FAULT_DOCS,
    'causality-cycle': CAUSALITY_CYCLE_DOC,
    'causal-violation': 'A transaction read a value that was overwritten in its causal past.',
    'conflict-cycle': 'Transactions observed writes in orders that no single commit order explains.',
    'happens-before-cycle': 'A session read values that no order of its causal past explains together.',
  },
  create(options) {
    return causal(parseOptions(NAME, options, { level: optional(oneOf(LEVELS), 'ccv') }));
  },
  suggest: (history, known: Pick<CheckContext, 'realtime'> = {}) =>
    looksLikeSessions(history, known) ? {} : undefined,
};
export default plugin;

const PROMISES: Readonly<Record<CausalLevel, string>> = {
  cc: 'causally consistent',
  ccv: 'causally consistent and convergent',
  cm: 'consistent with causal memory',
};

const CHECKS: Readonly<Record<CausalLevel, (analysis: Analysis, causal: CausalOrder) => void>> = {
  cc: checkWeak,
  ccv: checkConvergence,
  cm: checkMemory,
};

function check(history: History, context: CheckContext, level: CausalLevel): CheckResult {
  return analyze({ checker: NAME, promise: PROMISES[level], history, context, check: CHECKS[level] });
}

function checkConvergence(analysis: Analysis, causal: CausalOrder): void {
  const order = causalCommitOrder(analysis.recorded, { causal });
  analysis.stats.steps = order.steps;
  analysis.commitOrder({
    order,
    visibilityOf: byCausality(analysis.recorded, causal),
    typeOf: (edges) =>
      edges.every(({ reader }) => reader === edges[0]!.reader) ? 'causal-violation' : 'conflict-cycle',
  });
}
