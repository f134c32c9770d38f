/**
 * The order in which a person reads a run's anomalies: first what clients saw, then what went wrong inside
 * the nodes. Severity alone identifies a failure, because suites and regressions have stored that identity.
 */
import type { History } from '../history/history.ts';
import { bySeverity } from './anomalies.ts';
import { type AnomalyOrigin, type AnomalyTraits, anomalyTraits, ORIGINS } from './anomaly-traits.ts';
import { invariantParts } from './invariant-message.ts';
import type { Anomaly, CheckResult } from './verdict.ts';

export interface FoundAnomaly {
  readonly check: CheckResult;
  readonly anomaly: Anomaly;
}

type Ranked = AnomalyTraits & Pick<Anomaly, 'type' | 'message' | 'atNs' | 'detail'>;

/** The declared origin. Earlier releases stored invariants and assertions without one. */
export function anomalyOrigin(anomaly: Ranked): AnomalyOrigin {
  const declared = ORIGINS.find((each) => each === anomaly.origin);
  if (declared !== undefined) return declared;
  const { symptom, severity } = anomalyTraits(anomaly);
  const isAssertion = symptom === 'inconsistent' && severity === 'internal';
  return isAssertion || invariantParts(anomaly) !== undefined ? 'node' : 'client';
}

/** Sorts by origin, and then by severity. */
export function inReadingOrder<T extends Ranked>(anomalies: readonly T[]): T[] {
  const ranked = bySeverity(anomalies);
  return ORIGINS.flatMap((origin) => ranked.filter((each) => anomalyOrigin(each) === origin));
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
