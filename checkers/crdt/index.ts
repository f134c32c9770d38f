/**
 * Checks conflict-free replicated data types (CRDTs). Each replica responds from its local state, replicas
 * may diverge temporarily, and replicas that have seen the same updates return the same value (strong
 * eventual consistency; Shapiro et al., "A comprehensive study of convergent and commutative replicated data
 * types", 2011).
 *
 * Each key is a separate object. `increment` and `decrement` take an integer, or null for 1; `add` and
 * `remove` take an element; `write` takes a value. `read` returns the count, the list of elements, the value
 * of a last-writer-wins register (null if none), or the list of values of a multi-value register. A
 * completion may name the responding replica: `{replica}` for an update, `{value, replica, seen}` for a read,
 * where `seen` describes the updates that the replica had seen, in any format.
 *
 * The updates visible to a read are unknown but bounded (Burckhardt, "Principles of eventual consistency",
 * 2014, defines visibility as a relation). A read *may* see every non-failed update invoked before it
 * completed. It *must* see:
 *
 * - everything that its own replica acknowledged or returned before the read was invoked: a replica never
 *   loses state;
 * - everything that any replica acknowledged or returned at least `convergenceMs` before the read was
 *   invoked, provided that the last fault also ended at least that long before.
 *
 * Each type has its own rules for violations of these bounds; see `counter-checker.ts`, `set-checker.ts` and
 * `register-checker.ts`. A history is valid if it has no violations and its replicas agree at the end. If
 * they disagree but might still converge, the verdict is unknown and the summary names a difference.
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
import { Findings, unknownResult, withSkippedResponses } from '../lib/findings.ts';
import { oneOf, optional, POSITIVE, parseOptions } from '../lib/options.ts';
import { conclusion } from './conclusion.ts';
import { isOfReplicas } from './suggestion.ts';
import { Sweep } from './sweep.ts';
import { CRDT_TYPES, type CrdtType, type TypeOfKey, typesByKey } from './types.ts';

export { CRDT_TYPES, type CrdtType } from './types.ts';

const NAME = 'crdt';

const ANOMALY_TRAITS: AnomalyTable = {
  'unwritten-value': TRAITS.inconsistent,
  'lost-update': TRAITS.lost,
  resurrected: TRAITS.inconsistent,
  'counter-out-of-bounds': TRAITS.inconsistent,
  'impossible-count': TRAITS.inconsistent,
  'non-monotonic-read': TRAITS.inconsistent,
  divergent: TRAITS.inconsistent,
  'strong-convergence': TRAITS.inconsistent,
};

const CONVERGENCE_MS = 10_000;

/** Options of `crdt`. */
export interface CrdtOptions {
  /** One type for all keys, or one per key. Default: inferred per key from its updates and reads. */
  readonly type?: CrdtType | TypeOfKey;
  /**
   * Milliseconds after an update and the last fault within which every replica must have it. Default: 10000.
   */
  readonly convergenceMs?: number;
}

export function crdt(options: CrdtOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [
      'lost-update',
      'resurrected',
      'counter-out-of-bounds',
      'impossible-count',
      'divergent',
    ],
    ...configurable(crdt, options),
    check: (history, context) => check(history, context, options),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'replicated counters, sets and registers converge, with no lost or fabricated updates',
  anomalies: {
    'unwritten-value': 'A read shows a value that had not been added or written.',
    'lost-update': 'A read lacks an update that its replica must have had.',
    resurrected: 'A read shows what its replica must have seen removed or overwritten.',
    'counter-out-of-bounds': 'A counter is below its lower bound or above its upper bound.',
    'impossible-count': 'A counter is not the sum of its acknowledged updates and some indeterminate ones.',
    'non-monotonic-read': 'A replica reverted to an earlier state.',
    divergent: 'Replicas differ, long after all updates and faults.',
    'strong-convergence': 'Two reads had seen the same updates but returned different values.',
  },
  measuresDurations: () => true,
  create(options) {
    const parsed = parseOptions(NAME, options, {
      type: optional(oneOf(CRDT_TYPES)),
      convergenceMs: optional(POSITIVE, CONVERGENCE_MS),
    });
    return crdt(parsed);
  },
  suggest: (history, known) => (known?.realtime !== false && isOfReplicas(history) ? {} : undefined),
};
export default plugin;

function check(
  history: History,
  { faults, realtime = true }: CheckContext,
  options: CrdtOptions,
): CheckResult {
  if (!realtime) {
    const why =
      'the history has no real-time order, so the updates that a replica must have seen are unknown';
    return unknownResult(NAME, why);
  }
  const types = typesByKey(history, options.type);
  if (typeof types === 'string') return unknownResult(NAME, types);
  const { convergenceMs = CONVERGENCE_MS } = options;
  const findings = new Findings(ANOMALY_TRAITS);
  const sweep = new Sweep({ history, types, findings, faults, convergenceMs });
  const inputError = sweep.run();
  if (inputError !== undefined) return unknownResult(NAME, inputError);
  return withSkippedResponses(conclusion({ checker: NAME, sweep, findings }), sweep.malformedRead);
}
