/**
 * Checks the four session guarantees of Terry et al., "Session Guarantees for Weakly Consistent Replicated
 * Data" (PDIS 1994), for single `read` and `write` operations on registers (named by the operation's key)
 * with unique values per key. A session is a process. A history satisfies a set of guarantees if each key's
 * writes can be ordered so that every read returns the latest of the versions it must see:
 *
 * - `read-your-writes`: a read sees its session's earlier writes.
 * - `monotonic-reads`: a read sees what its session read earlier.
 * - `monotonic-writes`: a session's writes to one key are ordered as issued, and seeing a write implies
 *   seeing the session's earlier writes.
 * - `writes-follow-reads`: a session's write to a key follows the versions of that key it read earlier. If
 *   monotonic writes are also required, seeing the write implies seeing what was read.
 *
 * No version order is assumed: a violation means that no valid order exists. The checker searches for a
 * cycle, in O(n k) for n operations and k sessions. If the store returns `{value, version}` instead of a
 * plain value, the version numbers give the order and less evidence is needed. Together the four guarantees
 * amount to causal consistency with an agreed order per key (Brzezinski, Sobaniec and Wawrzyniak, "From
 * Session Causality to Causal Consistency", PDP 2004). Real-time order across processes is ignored.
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
import { unknownResult, validResult } from '../lib/findings.ts';
import { skippingMalformed } from '../lib/malformed-responses.ts';
import { optional, parseOptions, someOf } from '../lib/options.ts';
import {
  Analysis,
  CAUSALITY_CYCLE_DOC,
  examinedReads,
  uncheckedReason,
} from '../lib/weak-isolation/analysis.ts';
import { READ_FAULT_DOCS } from '../lib/weak-isolation/read-faults.ts';
import { type Recorded, recordedOf } from '../lib/weak-isolation/recorded.ts';
import { isMalformed } from '../lib/weak-isolation/transactions.ts';
import { counted, listed } from '../lib/wording.ts';
import { ExplicitVersions } from './explicit-versions.ts';
import { findBroken } from './find-broken.ts';
import { GUARANTEES, type Guarantee } from './guarantees.ts';

const NAME = 'sessions';

const ANOMALY_TRAITS: AnomalyTable = {
  'thin-air-read': TRAITS.inconsistent,
  'aborted-read': TRAITS.unexpected,
  'causality-cycle': TRAITS.inconsistent,
  'read-your-writes-violation': TRAITS.inconsistent,
  'monotonic-reads-violation': TRAITS.inconsistent,
  'monotonic-writes-violation': TRAITS.inconsistent,
  'writes-follow-reads-violation': TRAITS.inconsistent,
};

/** Options of `sessions`. */
export interface SessionsOptions {
  /** Guarantees that must hold. Default: all four. */
  readonly guarantees?: readonly Guarantee[];
}

export function sessions(options: SessionsOptions = {}): Checker {
  const { guarantees = GUARANTEES } = options;
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(sessions, options),
    check: skippingMalformed(isMalformed, (history, context) => check(history, context, new Set(guarantees))),
  };
}

/** Faults that a single read or write can have. */
const { 'thin-air-read': thinAir, 'aborted-read': aborted } = READ_FAULT_DOCS;

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'sessions read their writes, and see reads and writes in the order in which they were made',
  anomalies: {
    'thin-air-read': thinAir,
    'aborted-read': aborted,
    'causality-cycle': CAUSALITY_CYCLE_DOC,
    'read-your-writes-violation': 'A session read something older than what it had written.',
    'monotonic-reads-violation': 'A session read something older than what it had read before.',
    'monotonic-writes-violation': 'A write was seen without one that its session had made before.',
    'writes-follow-reads-violation': 'A write was seen without what its session had read before it.',
  },
  create(options) {
    return sessions(parseOptions(NAME, options, { guarantees: optional(someOf(GUARANTEES), GUARANTEES) }));
  },
};
export default plugin;

function check(history: History, context: CheckContext, guarantees: ReadonlySet<Guarantee>): CheckResult {
  const explicit = new ExplicitVersions();
  const recorded = recordedOf(history, explicit);
  if ('rejection' in recorded) return unknownResult(NAME, recorded.rejection);
  const rejection = composite(recorded);
  if (rejection !== undefined) return unknownResult(NAME, rejection);
  const analysis = new Analysis(history, recorded, context);
  analysis.faults();
  const causal = analysis.causality();
  if (causal !== undefined) findBroken({ analysis, causal, guarantees, explicit });
  const { findings, unknownReason } = analysis;
  const { txns, seen } = recorded;
  const scope = `${counted(seen.reads.length, 'read')} of ${counted(recorded.sessions.count, 'session')}`;
  const stats = {
    operations: txns.count,
    sessions: recorded.sessions.count,
    reads: seen.reads.length,
    ...analysis.stats,
  };
  const examined = examinedReads(recorded);
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const unknown = uncheckedReason(recorded) ?? unknownReason;
  if (unknown !== undefined) return unknownResult(NAME, unknown);
  return validResult({ checker: NAME, summary: `${scope} keep ${listed([...guarantees])}`, stats, examined });
}

/** Session guarantees apply to single operations; within a transaction they have no defined point in time. */
function composite({ txns }: Recorded): string | undefined {
  for (let txn = 0; txn < txns.count; txn++) {
    const count = txns.at[txn + 1]! - txns.at[txn]!;
    if (count <= 1) continue;
    return `operation ${txns.op[txn]} has ${count} micro-operations, and session guarantees are of single reads and writes`;
  }
  return undefined;
}
