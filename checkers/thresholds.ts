/**
 * Compares measurements of a history with limits: the fraction of operations that succeed, and the time until
 * an element of a set is visible to all reads (the stable latency of `set-full`).
 */

import {
  type CheckContext,
  type Checker,
  type CheckerPlugin,
  type CheckResult,
  configurable,
  type Examined,
  type History,
  TRAITS,
} from '../src/index.ts';
import { eachClientOp } from './lib/client-ops.ts';
import { describeOp } from './lib/describe-op.ts';
import { Findings, unknownResult, validResult } from './lib/findings.ts';
import { outOfRange } from './lib/mismatch.ts';
import { optional, POSITIVE, parseOptions } from './lib/options.ts';
import type { QuantilesMs } from './lib/quantiles.ts';
import { setFull } from './set-full/index.ts';

const NAME = 'thresholds';

/** Options of `thresholds`. */
export interface ThresholdsOptions {
  /** The least fraction of operations that must be `ok`. */
  readonly availability?: number | undefined;
  /** It must also hold in this many seconds from the start, which the load after the faults cannot dilute. */
  readonly timeLimitS?: number | undefined;
  /** Limits on the median and on the greatest stable latency. */
  readonly medianLatencyMs?: number | undefined;
  readonly maxLatencyMs?: number | undefined;
}

export function thresholds(options: ThresholdsOptions = {}): Checker {
  return {
    name: NAME,
    anomalyTraits: { 'low-availability': TRAITS.unserved, 'high-latency': TRAITS.unserved },
    curableByWaiting: ['low-availability', 'high-latency'],
    measuresSpeed: true,
    ...configurable(thresholds, options),
    check: (history, context) => check(history, context, options),
  };
}

const plugin: CheckerPlugin = {
  name: NAME,
  summary: 'enough operations succeed, and the elements of a set become visible soon enough',
  anomalies: {
    'low-availability': 'A smaller fraction of the operations succeeded than is required.',
    'high-latency': 'The median or the greatest stable latency exceeds its limit.',
  },
  create(options) {
    const parsed = parseOptions(NAME, options, {
      availability: optional(POSITIVE),
      medianLatencyMs: optional(POSITIVE),
      maxLatencyMs: optional(POSITIVE),
    });
    return thresholds(parsed);
  },
  measuresDurations: (options) => 'medianLatencyMs' in options || 'maxLatencyMs' in options,
};
export default plugin;

function check(history: History, context: CheckContext, options: ThresholdsOptions): CheckResult {
  const { availability = 0, medianLatencyMs, maxLatencyMs } = options;
  const findings = new Findings();
  const [all, early] = [tally(history, Infinity), tally(history, options.timeLimitS ?? Infinity)];
  const { count, okCount, firstFailure } =
    early.okCount / early.count < all.okCount / all.count ? early : all;
  const okFraction = count === 0 ? 1 : okCount / count;
  const measured = [`${okCount} of ${count} operations ok`];
  if (okFraction < availability)
    findings.add('low-availability', () => {
      const completion = history.pairOf(firstFailure);
      const error = (completion < 0 ? undefined : history.errorAt(completion)) ?? 'no result';
      return {
        message: `${okCount} of ${count} operations succeeded, and the required fraction is ${availability}`,
        mismatch: outOfRange(
          `the successes among ${count} operations`,
          { min: Math.ceil(Number((availability * count).toFixed(6))) },
          okCount,
        ),
        steps: [
          `The first that did not is ${describeOp(history, firstFailure)}, which ended with: ${error}.`,
        ],
        ops: [firstFailure],
        span: { fromNs: 0, untilNs: history.timeNsAt(history.length - 1) },
      };
    });
  const hasLatencyLimit = medianLatencyMs !== undefined || maxLatencyMs !== undefined;
  const latency = hasLatencyLimit ? stableLatencyOf(history, context) : null;
  if (latency !== null) {
    measured.push(`stable latency median ${latency.p50} ms, max ${latency.max} ms`);
    const limits = [
      ['median', latency.p50, medianLatencyMs],
      ['greatest', latency.max, maxLatencyMs],
    ] as const;
    for (const [which, ms, limitMs = Number.POSITIVE_INFINITY] of limits) {
      const message = `the ${which} stable latency is ${ms} ms, and the limit is ${limitMs} ms`;
      if (ms > limitMs)
        findings.add('high-latency', () => ({
          message,
          mismatch: outOfRange(`the ${which} stable latency`, { max: limitMs }, ms, 'ms'),
          ops: [],
        }));
    }
  }
  const [scope, stats] = [measured.join('; '), { okFraction }];
  const examined: Examined = {
    count: all.okCount + findings.count > 0 ? all.count : 0,
    unit: 'operations',
    ifNone: 'no operation succeeded',
  };
  if (findings.count > 0) return findings.result({ checker: NAME, scope, stats, examined });
  if (hasLatencyLimit && latency === null) return unknownResult(NAME, 'no element has a stable latency');
  return validResult({ checker: NAME, summary: scope, stats, examined });
}

/** Counts the operations that were invoked within `withinS` of the first. */
function tally(history: History, withinS: number) {
  let [count, okCount, firstFailure] = [0, 0, -1];
  let endNs: number | undefined;
  eachClientOp(history, ({ index, completion, outcome }) => {
    endNs ??= history.timeNsAt(index) + withinS * 1e9;
    if (history.timeNsAt(index) > endNs) return;
    if (completion >= 0 && history.errorAt(completion) === 'rate-limited') return;
    count++;
    if (outcome === 'ok') okCount++;
    else if (firstFailure < 0) firstFailure = index;
  });
  return { count, okCount, firstFailure };
}

function stableLatencyOf(history: History, context: CheckContext): QuantilesMs | null {
  return (setFull().check(history, context).stats?.stableLatencyMs as QuantilesMs | undefined) ?? null;
}
