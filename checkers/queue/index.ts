/**
 * Checks a queue's dequeues: every value must have been enqueued, and must not be dequeued more often than it
 * was enqueued. An enqueue counts from its invocation, even if indeterminate, and a dequeue from its
 * completion. This is Jepsen's `queue` with its unordered queue model. Use `total-queue` to detect lost
 * values.
 *
 * With `order: fifo`, reorderings that real-time order proves are also rejected; see `overtakings`. Linear,
 * or O(n log n) with the order check.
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
import { Findings, unknownResult, validResult } from '../lib/findings.ts';
import { type Skipped, skippingMalformed } from '../lib/malformed-responses.ts';
import { FLAG, oneOf, optional, parseOptions } from '../lib/options.ts';
import { findWrongTakes } from '../lib/queues/invalid-dequeues.ts';
import { isMalformed, queuesOf } from '../lib/queues/queue-part.ts';
import { isOfQueues } from '../lib/queues/suggestion.ts';
import { counted } from '../lib/wording.ts';
import { explainOvertaking } from './explain.ts';
import { overtakings } from './reorderings.ts';

const NAME = 'queue';

const ANOMALY_TRAITS: AnomalyTable = {
  unexpected: TRAITS.unexpected,
  duplicated: TRAITS.duplicated,
  overtaken: TRAITS.inconsistent,
};

export type QueueOrder = 'any' | 'fifo';

/** Options of `queue`. */
export interface QueueOptions {
  /** By default, values may be dequeued in any order. */
  readonly order?: QueueOrder;
  /** Allows at-least-once delivery. Default: false. */
  readonly duplicates?: boolean;
}

export function queue(options: QueueOptions = {}): Checker {
  const { order = 'any', duplicates = false } = options;
  return {
    name: NAME,
    anomalyTraits: ANOMALY_TRAITS,
    curableByWaiting: [],
    ...configurable(queue, options),
    check: skippingMalformed(isMalformed, (history, context, skipped) =>
      check(history, context, { order, duplicates }, skipped),
    ),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'every dequeued value was enqueued before, and is dequeued once',
  anomalies: {
    unexpected: 'A value was dequeued whose enqueues failed or had not been invoked.',
    duplicated: 'A value was dequeued more often than it was enqueued; allowed with the option `duplicates`.',
    overtaken:
      'A value was dequeued before one that was enqueued earlier; only with the option `order: fifo`.',
  },
  create(options) {
    const parsed = parseOptions(NAME, options, {
      order: optional(oneOf(['any', 'fifo']), 'any'),
      duplicates: optional(FLAG, false),
    });
    return queue(parsed);
  },
  suggest: (history) => (isOfQueues(history) ? {} : undefined),
};
export default plugin;

function check(
  history: History,
  { realtime = true }: CheckContext,
  { order, duplicates }: Required<QueueOptions>,
  skipped: Skipped,
): CheckResult {
  const parts = queuesOf(history);
  if (typeof parts === 'string') return unknownResult(NAME, parts);
  const takes = parts.reduce((sum, part) => sum + part.takes.length, 0);
  const [findings, allowed] = [new Findings(ANOMALY_TRAITS), new Findings(ANOMALY_TRAITS)];
  for (const part of parts) {
    findWrongTakes({ history, part, realtime }, (type) =>
      type === 'duplicated' && duplicates ? allowed : findings,
    );
    // A malformed drain may have been the first delivery of a value that seems overtaken.
    if (order !== 'fifo' || (duplicates && skipped.hasKey(part.key))) continue;
    for (const overtaking of overtakings({ history, part, realtime })) {
      findings.add('overtaken', () => explainOvertaking(history, overtaking));
    }
  }
  const stats = {
    queues: parts.length,
    enqueues: parts.reduce((sum, part) => sum + part.enqueues.length, 0),
    takes,
  };
  const scope = `${counted(takes, 'value')} taken`;
  const examined: Examined = {
    count: takes,
    unit: 'dequeued values',
    ifNone: 'nothing was dequeued, so there is nothing to check',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  const inTurn = order === 'fifo' ? ', in an order that real time allows' : '';
  const summary = `${scope}: all were enqueued before${allowed.count === 0 ? ', and dequeued once each' : ''}${inTurn}`;
  return validResult({ checker: NAME, summary, stats, examined });
}
