/**
 * Checks that what goes into a queue comes out: every acknowledged value is dequeued or drained exactly once,
 * and nothing else is. Losses are detectable only if the queue is drained at the end. This is Jepsen's
 * `total-queue`, with three differences:
 *
 * - A value dequeued more often than it was enqueued is a violation, unless the `duplicates` option allows
 *   it, as for at-least-once queues.
 * - Without a drain, losses are unknown rather than definite.
 * - An indeterminate dequeue may have taken a value, which excuses one missing value. If unacknowledged
 *   deliveries are requeued (as in AMQP), set `unknownDequeues: take-nothing`.
 *
 * Linear, apart from sorting latencies.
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
  lastHealMs,
  NS_PER_MS,
  TRAITS,
  withExamined,
} from '../../src/index.ts';
import { withExcused } from '../lib/excused.ts';
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, oneOf, optional, parseOptions } from '../lib/options.ts';
import { findWrongTakes } from '../lib/queues/invalid-dequeues.ts';
import { isMalformed, type QueuePart, queuesOf } from '../lib/queues/queue-part.ts';
import { isOfQueues } from '../lib/queues/suggestion.ts';
import { counted } from '../lib/wording.ts';
import { explainLoss, explainLosses } from './explain.ts';
import { type Losses, lossesOf } from './losses.ts';
import { tallyOf } from './tally.ts';

const NAME = 'total-queue';

const ANOMALY_TRAITS: AnomalyTable = {
  lost: TRAITS.lost,
  unexpected: TRAITS.unexpected,
  duplicated: TRAITS.duplicated,
};

const ADVICE =
  'if such a dequeue never removes a value, --checker-option unknownDequeues=take-nothing reports missing values as lost; ' +
  'otherwise, a run with a large --backlog dequeues only after the faults';

const DEFERRED_DEQUEUES =
  '; this run dequeued only after the faults, so also try other seeds or a small --backlog';

export type UnknownDequeues = 'may-take' | 'take-nothing';

/** Options of `totalQueue`. */
export interface TotalQueueOptions {
  /** Allow values to be dequeued more often than they were enqueued. Default: false. */
  readonly duplicates?: boolean;
  /** The effect of an indeterminate dequeue or drain. By default it may have taken the missing values. */
  readonly unknownDequeues?: UnknownDequeues;
}

export function totalQueue(options: TotalQueueOptions = {}): Checker {
  const { duplicates = false, unknownDequeues = 'may-take' } = options;
  const rules = { duplicates, unknownDequeues };
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: ['lost'],
    ...configurable(totalQueue, options),
    check: skippingMalformed(isMalformed, (history, context, skipped) =>
      check(history, context, rules, skipped),
    ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'every enqueued value is dequeued exactly once, and no other value is',
  anomalies: {
    lost: 'An enqueued value was never dequeued, although the queue was seen empty afterwards.',
    unexpected: 'A value was dequeued whose enqueues failed or had not been invoked.',
    duplicated: 'A value was dequeued more often than it was enqueued; allowed with the option `duplicates`.',
  },
  create(options) {
    const parsed = parseOptions(NAME, options, {
      duplicates: optional(FLAG, false),
      unknownDequeues: optional(oneOf(['may-take', 'take-nothing']), 'may-take'),
    });
    return totalQueue(parsed);
  },
  suggest: (history) => (isOfQueues(history) ? {} : undefined),
};
export default plugin;

function check(
  history: History,
  { realtime = true, faults }: CheckContext,
  { duplicates, unknownDequeues }: Required<TotalQueueOptions>,
  skipped: Skipped,
): CheckResult {
  const parts = queuesOf(history);
  if (typeof parts === 'string') return unknownResult(NAME, parts);
  const findings = new Findings(ANOMALY_TRAITS);
  const allowed = new Findings(ANOMALY_TRAITS);
  const unknownReasons: string[] = [];
  let lost = 0;
  let tolerated = 0;
  for (const part of parts) {
    findWrongTakes({ history, part, realtime }, (type) =>
      type === 'duplicated' && duplicates ? allowed : findings,
    );
    // A malformed drain may have returned any missing value.
    if (skipped.hasKey(part.key)) continue;
    const losses = lossesOf({ history, part, realtime, mayTake: unknownDequeues === 'may-take' });
    lost += findLosses(history, { part, losses }, findings);
    tolerated += Math.min(losses.missing.length, losses.takers.length);
    if (losses.unknownReason !== undefined) unknownReasons.push(losses.unknownReason);
  }
  const stats = { ...tallyOf(history, parts), lost, excused: tolerated, duplicates: allowed.count };
  const scope = `${counted(stats.acknowledged, 'value')} enqueued`;
  const examined: Examined = {
    count: Math.max(
      stats.acknowledged,
      parts.reduce((sum, { takes }) => sum + takes.length, 0),
    ),
    unit: 'values',
    ifNone: 'nothing was enqueued or dequeued, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const [unknownReason] = unknownReasons;
  if (unknownReason !== undefined)
    return withExamined({ ...unknownResult(NAME, unknownReason), stats }, examined);
  const again = allowed.count === 0 ? '' : `, ${allowed.count} more than once`;
  const unseen = `, but for ${tolerated} that dequeues of unknown outcome may have taken`;
  const gap = dequeuesOnlyAfter(history, faults) ? DEFERRED_DEQUEUES : '';
  const summary = `${scope}: all were dequeued${again}${tolerated === 0 ? '' : unseen}${gap}`;
  const reason =
    `dequeues of unknown outcome may have taken ${tolerated} of ` +
    `${counted(stats.acknowledged, 'acknowledged value')}, which no dequeue returned`;
  return withExcused(validResult({ checker: NAME, summary, stats, examined }), {
    total: stats.acknowledged,
    excused: tolerated,
    reason,
    advice: ADVICE,
    isEachSuspect: true,
  });
}

/** Such a run cannot find a bug that a fault triggers during a delivery. */
function dequeuesOnlyAfter(history: History, faults: CheckContext['faults']): boolean {
  const effective = faults.filter(({ effectCount }) => effectCount > 0);
  if (effective.length === 0) return false;
  const healedMs = lastHealMs(effective);
  for (const { type, f, timeNs } of history)
    if (type === 'invoke' && (f === 'dequeue' || f === 'drain')) return timeNs > healedMs * NS_PER_MS;
  return false;
}

/** Returns a lower bound on the number of lost values. */
function findLosses(
  history: History,
  { part, losses }: { readonly part: QueuePart; readonly losses: Losses },
  findings: Findings,
): number {
  const { missing, takers } = losses;
  if (missing.length <= takers.length) return 0;
  if (takers.length > 0)
    findings.addAtLeast('lost', missing.length - takers.length, () =>
      explainLosses(history, { part, losses }),
    );
  else
    for (const enqueue of missing)
      findings.add('lost', () => explainLoss(history, { part, losses }, enqueue));
  return missing.length - takers.length;
}
