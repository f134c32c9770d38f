/**
 * The order in which a person reads a run's anomalies: first what clients saw, then what went wrong inside
 * the nodes. Severity alone identifies a failure, because suites and regressions have stored that identity.
 */
import type { History } from '../history/history.ts';
import { bySeverity } from './anomalies.ts';
import {
  type AnomalyOrigin,
  type AnomalySeverity,
  type AnomalyTraits,
  anomalyTraits,
  ORIGINS,
} from './anomaly-traits.ts';
import { invariantParts } from './invariant-message.ts';
import type { Anomaly, CheckResult } from './verdict.ts';

export interface FoundAnomaly {
  readonly check: CheckResult;
  readonly anomaly: Anomaly;
}

type Ranked = AnomalyTraits & Pick<Anomaly, 'type' | 'message' | 'atNs' | 'detail'>;

const OF_DATA: readonly AnomalySeverity[] = ['loss', 'inconsistency', 'duplication'];

/** The declared origin. Earlier releases stored invariants and assertions without one. */
export function anomalyOrigin(anomaly: Ranked): AnomalyOrigin {
  const declared = ORIGINS.find((each) => each === anomaly.origin);
  if (declared !== undefined) return declared;
  const { symptom, severity } = anomalyTraits(anomaly);
  const isAssertion = symptom === 'inconsistent' && severity === 'internal';
  return isAssertion || invariantParts(anomaly) !== undefined ? 'node' : 'client';
}

/**
 * The anomaly is accepted work that has had no effect yet, so it may be queued for a node that is down. An
 * effect that was seen and then vanished is a loss in any case.
 */
export function mayBeWaiting(anomaly: Ranked): boolean {
  const { effects, wasSeen } = (anomaly.detail ?? {}) as { effects?: unknown; wasSeen?: unknown };
  return anomalyTraits(anomaly).symptom === 'missing' && effects === 0 && wasSeen !== true;
}

/**
 * 0: clients got lost or wrong data. 1: they saw a crash, errors or an outage. 2: only a node's state shows
 * the anomaly.
 */
export function readingRank(anomaly: Ranked): number {
  if (anomalyOrigin(anomaly) === 'node') return 2;
  return OF_DATA.includes(anomalyTraits(anomaly).severity) && !mayBeWaiting(anomaly) ? 0 : 1;
}

/** Sorts by `readingRank`, and then by severity. */
export function inReadingOrder<T extends Ranked>(anomalies: readonly T[]): T[] {
  // Without a crash, severity alone orders what clients saw, because no work is queued for a crashed node.
  const hasCrash = anomalies.some((each) => anomalyTraits(each).severity === 'crash');
  const rankOf = (anomaly: T): number => Math.max(readingRank(anomaly), hasCrash ? 0 : 1);
  return bySeverity(anomalies).sort((a, b) => rankOf(a) - rankOf(b));
}

/** The anomalies of the invalid results, in reading order. */
export function provenAnomalies(results: readonly CheckResult[]): FoundAnomaly[] {
  const invalid = results.filter(({ valid }) => valid === false);
  const checks = new Map(invalid.flatMap((check) => check.anomalies.map((each) => [each, check] as const)));
  return inReadingOrder([...checks.keys()]).map((anomaly) => ({ check: checks.get(anomaly)!, anomaly }));
}

/** The anomaly with which the console and the report open. */
export function leadingAnomaly(results: readonly CheckResult[]): FoundAnomaly | undefined {
  return provenAnomalies(results)[0];
}

/** The invalid results, in the reading order of their anomalies. */
export function invalidInReadingOrder(results: readonly CheckResult[]): CheckResult[] {
  const proven = provenAnomalies(results).map(({ check }) => check);
  return [...new Set([...proven, ...results.filter(({ valid }) => valid === false)])];
}

/** The first anomaly inside a node, if clients saw the leading anomaly no earlier than that. */
export function likelyCause(results: readonly CheckResult[], history: History): Anomaly | undefined {
  const [lead, ...others] = provenAnomalies(results).map(({ anomaly }) => anomaly);
  if (lead === undefined || anomalyOrigin(lead) === 'node') return undefined;
  const untilNs = seenNs(lead, history);
  return others
    .filter((each) => anomalyOrigin(each) === 'node' && (each.atNs ?? Infinity) <= untilNs)
    .sort((a, b) => a.atNs! - b.atNs!)[0];
}

/** When the anomaly was evident. An anomaly without any time gets -Infinity, so that nothing precedes it. */
export function seenNs({ atNs, span, ops = [] }: Anomaly, history: History): number {
  // An indeterminate operation may time out long after the anomaly, so its invocation counts.
  const events = ops
    .filter((op) => Number.isInteger(op) && op >= 0 && op < history.length)
    .map((op) => (history.outcomeOf(op) === 'info' ? op : Math.max(op, history.pairOf(op))));
  return atNs ?? span?.untilNs ?? events.reduce((ns, i) => Math.max(ns, history.timeNsAt(i)), -Infinity);
}

/** Marks the likely cause for outputs that have no history, and removes the mark of an earlier check. */
export function withLikelyCause(results: readonly CheckResult[], history: History): CheckResult[] {
  const cause = likelyCause(results, history);
  const marked = (anomaly: Anomaly): Anomaly => {
    const { isLikelyCause: _, ...unmarked } = anomaly;
    return anomaly === cause ? { ...unmarked, isLikelyCause: true } : unmarked;
  };
  return results.map((check) => ({ ...check, anomalies: check.anomalies.map(marked) }));
}
