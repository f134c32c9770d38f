/**
 * Checks locks and semaphores: there are never more definite holders than permits (`holds.ts` defines
 * "definite"), and fencing tokens are valid and enforced. Each key is a separate lock. Operations:
 *
 * - `acquire` returns null (or echoes its argument), or a fencing token as a number or as {token}.
 * - `release` takes null, or the token of the acquire that it ends. Locks have owners: a release has no
 *   effect if its process holds nothing and it names no other holder's token.
 * - `effect` or `write` with {token, ...} is a request to the protected resource, `ok` if accepted. Once a
 *   token has been accepted, smaller ones must be rejected (Kleppmann, "How to do distributed locking", 2016;
 *   Burrows, "The Chubby lock service", OSDI 2006, section 2.4, calls it a sequencer).
 *
 * Other operations are ignored. This checker cannot detect a lost release or a lock that can never be
 * acquired; use the linearizability checker with a mutex model, and the availability checker, for those.
 */

import {
  type AnomalyTable,
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  TRAITS,
} from '../../src/index.ts';
import { clientFs, eachClientOp } from '../lib/client-ops.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, optional, POSITIVE, POSITIVE_INTEGER, parseOptions } from '../lib/options.ts';
import { counted, listed } from '../lib/wording.ts';
import { explainOverlap } from './explain.ts';
import { Holds, overlaps } from './holds.ts';
import { givesTokens, isMalformed, scan } from './scan.ts';
import { Tokens } from './tokens.ts';

const NAME = 'mutual-exclusion';

const ANOMALY_TRAITS: AnomalyTable = {
  'too-many-holders': TRAITS.inconsistent,
  'duplicate-token': TRAITS.inconsistent,
  'token-not-increasing': TRAITS.inconsistent,
  'stale-token-accepted': TRAITS.inconsistent,
};

/** The kind of lock. Default: a non-reentrant lock with one holder, held until released. */
export interface MutualExclusionOptions {
  /** Maximum concurrent holders; above 1, the lock is a semaphore. */
  readonly permits?: number;
  /** The holder may acquire again, and must itself release as many times. */
  readonly reentrant?: boolean;
  /** A hold expires after this time. */
  readonly leaseMs?: number;
}

export function mutualExclusion(options: MutualExclusionOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(mutualExclusion, options),
    check: skippingMalformed(isMalformed, (history, context, skipped) =>
      check(history, context, options, skipped),
    ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'no two processes hold a lock at once, and fencing tokens increase',
  anomalies: {
    'too-many-holders': 'A lock had more concurrent holders than permits.',
    'duplicate-token': 'Two holds of one lock got the same fencing token.',
    'token-not-increasing': 'An acquire got a smaller token than one that had completed before it began.',
    'stale-token-accepted': 'The resource accepted a token although it had accepted a larger one before.',
  },
  measuresDurations: ({ leaseMs }) => leaseMs !== undefined,
  create(options) {
    const parsed = parseOptions(NAME, options, {
      permits: optional(POSITIVE_INTEGER, 1),
      reentrant: optional(FLAG, false),
      leaseMs: optional(POSITIVE),
    });
    return mutualExclusion(parsed);
  },
  suggest(history) {
    const fs = clientFs(history);
    const known = [...fs].every((f) => ['acquire', 'release', 'effect'].includes(f));
    // Without tokens, this could be a semaphore with an unknown number of permits.
    return known && fs.has('acquire') && givesTokens(history) ? {} : undefined;
  },
};
export default plugin;

function check(
  history: History,
  { realtime = true }: CheckContext,
  options: MutualExclusionOptions,
  skipped: Skipped,
): CheckResult {
  const { permits = 1, reentrant = false, leaseMs } = options;
  const findings = new Findings();
  const holds = new Holds(history, { reentrant, leaseMs });
  const tokens = new Tokens({ history, findings, realtime });
  const acquires = scan(
    { history, holds, tokens },
    (index) => reentrant && skipped.hasKey(history.keyAt(index)),
  );
  if (typeof acquires === 'string') return unknownResult(NAME, acquires);
  const byKey = holds.all();
  let holdCount = 0;
  // Overlap of holds can be checked only if events have a real-time order.
  for (const list of realtime ? byKey.values() : []) {
    holdCount += list.length;
    for (const overlap of overlaps(list, permits)) {
      findings.add('too-many-holders', () => explainOverlap({ history, overlap, permits }));
    }
  }
  const stats = {
    locks: byKey.size,
    acquires,
    holds: holdCount,
    tokens: tokens.acquired,
    effects: tokens.accepted,
  };
  let refusals = 0;
  eachClientOp(history, ({ index, outcome }) => {
    if (outcome === 'fail' && history.fAt(index) === 'acquire') refusals++;
  });
  return conclusion(findings, stats, { permits, realtime, refusals });
}

type Stats = {
  readonly locks: number;
  readonly acquires: number;
  /** Number of definite holds checked. */
  readonly holds: number;
  readonly tokens: number;
  readonly effects: number;
};

function conclusion(
  findings: Findings,
  stats: Stats,
  {
    permits,
    realtime,
    refusals,
  }: { readonly refusals: number; readonly permits: number; readonly realtime: boolean },
): CheckResult {
  const { locks, acquires, holds, tokens, effects } = stats;
  const ofLocks = `${counted(acquires, 'acquire')} of ${counted(locks, 'lock')}`;
  const ofEffects = counted(effects, 'fenced effect');
  const scope = listed([...(acquires > 0 ? [ofLocks] : []), ...(effects > 0 ? [ofEffects] : [])]);
  const examined: Examined = {
    // Every anomaly needs two operations. A refused acquire is one that the lock could have granted.
    count: acquires + refusals + effects > 1 ? holds + tokens + effects : 0,
    unit: 'holds, tokens and effects',
    ifNone:
      holds + tokens + effects > 0
        ? 'only one acquire or effect succeeded, so there is nothing to compare'
        : whyNothing(acquires, realtime),
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const most = permits === 1 ? 'one holder' : `${permits} holders`;
  const claims = [
    ...(holds > 0 ? [`no evidence of more than ${most}`] : []),
    ...(tokens > 0 ? ['tokens only grow'] : []),
    ...(effects > 0 ? ['no token is accepted after a larger one'] : []),
  ];
  return validResult({ checker: NAME, summary: `${scope}: ${listed(claims)}`, stats, examined });
}

function whyNothing(acquires: number, realtime: boolean): string {
  if (acquires === 0) return 'no acquire succeeded, so there is nothing to check';
  return realtime
    ? 'no lock was provably held and there are no tokens, so there is nothing to check'
    : 'the history has no order across processes and no tokens, so there is nothing to check';
}
