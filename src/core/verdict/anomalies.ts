/** How anomalies are ranked, counted and attributed to nodes, the same way in every output. */
import type { History } from '../history/history.ts';
import type { Anomaly, CheckResult, ServedOp } from './verdict.ts';

/** From the most severe down. A type that matches nothing is a consistency violation. */
const CRASH = /^node-exit$/;
const LOSS = /^lost(-|$)|-lost$|^(unseen|wrong-total|missing-account|skipped-run)$/;
const DUPLICATION = /^(duplicated?|doubled?)(-(effect|event|elements|row|run))?$/;
const INTERNAL = /^(always-violated|unreachable-reached|hang|log-pattern|unexpected-error)$/;
const LIVENESS = new RegExp(
  '^((partly-)?unavailable|partial-outage|unanswered|unhealthy|interrupted|livelock|' +
    'stalled-watch|unfinished-job|late-(run|recovery|failover))$',
);
const RANKS: readonly (RegExp | null)[] = [CRASH, LOSS, null, DUPLICATION, INTERNAL, LIVENESS];

/** Operations of one witness whose nodes are recorded in the result. */
const SERVED_MAX = 30;

/** Whether an anomaly of this type is a lack of progress, such as `unavailable`, and not a wrong result. */
export function isLiveness(type: string): boolean {
  return LIVENESS.test(type);
}

function rankOf(type: string): number {
  const rank = RANKS.findIndex((pattern) => pattern?.test(type));
  return rank < 0 ? RANKS.indexOf(null) : rank;
}

/**
 * Most severe first: crashes, whose error is the best lead; data loss, other consistency violations,
 * duplicates, failed assertions, unavailability. The order within a class is preserved.
 */
export function bySeverity<T extends Pick<Anomaly, 'type'>>(anomalies: readonly T[]): T[] {
  return anomalies.toSorted((a, b) => rankOf(a.type) - rankOf(b.type));
}

/** The invalid results, ordered by their most severe anomalies. */
export function invalidBySeverity(results: readonly CheckResult[]): CheckResult[] {
  const worst = ({ anomalies }: CheckResult) =>
    anomalies.reduce((least, { type }) => Math.min(least, rankOf(type)), RANKS.length);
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
  const total = counts?.[type] ?? (type === 'nonlinearizable' ? stats.failingKeys : undefined);
  const listed = anomalies.filter((each) => each.type === type).length;
  return {
    count: typeof total === 'number' ? Math.max(total, listed) : listed,
    isLowerBound: Array.isArray(stats.lowerBounds) && stats.lowerBounds.includes(type),
  };
}

/** Adds to each anomaly the nodes that served its operations, as far as the history records them. */
export function withServingNodes(result: CheckResult, history: History): CheckResult {
  if (result.anomalies.length === 0) return result;
  const anomalies = result.anomalies.map((anomaly) => {
    // A user's checker may name anything.
    const ops = (anomaly.ops ?? []).filter((op) => Number.isInteger(op) && op >= 0 && op < history.length);
    const servedBy = ops.slice(-SERVED_MAX).flatMap((op): ServedOp[] => {
      const node = history.nodeOf(op);
      return node === undefined ? [] : [{ op, process: history.processAt(op), f: history.fAt(op), node }];
    });
    return servedBy.length === 0 ? anomaly : { ...anomaly, servedBy };
  });
  return { ...result, anomalies };
}
