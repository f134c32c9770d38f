/** How anomalies are ranked, counted and attributed to nodes, the same way in every output. */

import type { History } from '../history/history.ts';
import { recipientOf } from '../history/recipient.ts';
import { type AnomalyTable, anomalyTraits, SEVERITIES } from './anomaly-traits.ts';
import type { Anomaly, CheckResult, ServedOp, WitnessExchange } from './verdict.ts';

type Ranked = Pick<Anomaly, 'type' | 'severity'>;

/** Operations of one witness whose nodes are recorded in the result. */
const SERVED_MAX = 30;

/**
 * Whether an anomaly is a lack of progress, such as `unavailable`, and not a wrong result. Given only a type,
 * the function has to guess from that name.
 */
export function isLiveness(anomaly: string | Ranked): boolean {
  return anomalyTraits(typeof anomaly === 'string' ? { type: anomaly } : anomaly).severity === 'liveness';
}

function rankOf(anomaly: Ranked): number {
  return SEVERITIES.indexOf(anomalyTraits(anomaly).severity);
}

/** Copies what a checker has declared into its anomalies, which are stored and read without the checker. */
export function withDeclaredTraits(result: CheckResult, declared: AnomalyTable | undefined): CheckResult {
  if (declared === undefined || result.anomalies.length === 0) return result;
  const anomalies = result.anomalies.map(({ type, ...rest }) => ({ type, ...declared[type], ...rest }));
  return { ...result, anomalies };
}

/**
 * Most severe first: crashes, whose error is the best lead; data loss, other consistency violations,
 * duplicates, failed assertions, unavailability. The order within a class is preserved.
 */
export function bySeverity<T extends Pick<Anomaly, 'type'>>(anomalies: readonly T[]): T[] {
  return anomalies.toSorted((a, b) => rankOf(a) - rankOf(b));
}

/** The invalid results, ordered by their most severe anomalies. */
export function invalidBySeverity(results: readonly CheckResult[]): CheckResult[] {
  const worst = ({ anomalies }: CheckResult) =>
    anomalies.reduce((least, each) => Math.min(least, rankOf(each)), SEVERITIES.length as number);
  return results.filter(({ valid }) => valid === false).sort((a, b) => worst(a) - worst(b));
}

/** How many anomalies of one type a checker found. */
export interface AnomalyCount {
  readonly count: number;
  /** The history proves only that there are at least this many. */
  readonly isLowerBound: boolean;
}

/** How often a checker found a type of anomaly, including those for which it lists no witness. */
export function anomalyCount({ anomalies, stats = {} }: CheckResult, type: string): AnomalyCount {
  const counts = (stats.anomalies ?? stats.anomalyCounts) as Readonly<Record<string, unknown>> | undefined;
  const total = counts?.[type] ?? stats.failingKeys;
  const listed = anomalies.filter((each) => each.type === type).length;
  return {
    count: typeof total === 'number' ? Math.max(total, listed) : listed,
    isLowerBound: Array.isArray(stats.lowerBounds) && stats.lowerBounds.includes(type),
  };
}

/** Adds to each anomaly the serving nodes and the requests of its operations, if the history has them. */
export function withServingNodes(result: CheckResult, history: History): CheckResult {
  if (result.anomalies.length === 0) return result;
  const anomalies = result.anomalies.map((anomaly) => {
    // A user's checker may name anything.
    const ops = (anomaly.ops ?? []).filter((op) => Number.isInteger(op) && op >= 0 && op < history.length);
    const servedBy = ops.slice(-SERVED_MAX).flatMap((op): ServedOp[] => {
      const node = recipientOf(history, op);
      return node === undefined ? [] : [{ op, process: history.processAt(op), f: history.fAt(op), node }];
    });
    const exchanges = witnessExchanges(anomaly, history);
    const served = servedBy.length === 0 ? anomaly : { ...anomaly, servedBy };
    return exchanges.length === 0 ? served : { ...served, exchanges };
  });
  return { ...result, anomalies };
}

/** An anomaly has the requests of its last operations, up to this number. */
const EXCHANGED_OPS_MAX = 12;

function witnessExchanges({ ops, failedOps, misapplied }: Anomaly, history: History): WitnessExchange[] {
  // Once the wrong writes of a sum are known, its other writes say nothing.
  const shown = misapplied
    ? [...misapplied.writes.map(({ op }) => op), ...ops.filter((op) => history.accessAt(op) === 'read')]
    : (ops ?? []);
  const last = [...shown.slice(-EXCHANGED_OPS_MAX), ...(failedOps ?? [])].slice(-EXCHANGED_OPS_MAX);
  return [...new Set(last)]
    .filter(Number.isInteger)
    .sort((a, b) => a - b)
    .flatMap((op) =>
      (history.exchangesAt(op) ?? []).map((each) => ({
        op,
        process: history.processAt(op),
        f: history.fAt(op),
        ...each,
      })),
    );
}
