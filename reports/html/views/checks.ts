/** What each checker found: its verdict, statistics, and anomalies with their witnesses. */
import {
  type CheckResult,
  type History,
  inReadingOrder,
  type LogLine,
  type RunResult,
} from '../../../src/index.ts';
import type { Explain } from '../explained.ts';
import { clip, plainText } from '../format.ts';
import { verdictLabel } from './hero.ts';
import { witnessOf } from './witness.ts';

/** Anomalies of one checker that are shown in full; result.json holds them all. */
const ANOMALIES_MAX = 20;
const SUMMARY_CHARS_MAX = 600;

export interface ChecksSource {
  readonly result: RunResult;
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly explain: Explain;
}

export function checksOf(source: ChecksSource) {
  const { result } = source;
  return result.results.map((check) => ({
    checker: check.label ?? check.checker,
    verdict: verdictLabel(check.valid),
    summary: clip(check.summary, SUMMARY_CHARS_MAX),
    stats: Object.entries(check.stats ?? {}).map(([name, value]) => ({ name, value: plainText(value) })),
    anomalies: anomaliesOf(check, source),
    hiddenCount: Math.max(0, check.anomalies.length - ANOMALIES_MAX),
  }));
}

function anomaliesOf(check: CheckResult, { result, history, logs, explain }: ChecksSource) {
  const source = { history, logs, faults: result.faults, check, explain };
  return inReadingOrder(check.anomalies)
    .slice(0, ANOMALIES_MAX)
    .map((anomaly) => witnessOf(anomaly, source));
}
