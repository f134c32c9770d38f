/**
 * Clients that follow the leader learn of its demotion late, so some of their reads may reach a follower. A
 * follower may serve stale data by design. A failed check is therefore repeated without those reads: an
 * anomaly stands only if the other operations prove it.
 */
import type { LeaderPeriod } from '../../core/failover/leadership.ts';
import { claimedUntilMs } from '../../core/failover/rivalry.ts';
import { History, type NewOp } from '../../core/history/history.ts';
import { recipientOf } from '../../core/history/recipient.ts';
import { NS_PER_MS } from '../../core/time.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import { warning, withWarnings } from '../../core/warnings/warning.ts';
import { counted, listed, moment } from '../../core/wording.ts';

const ADVICE =
  'faultline notices a demotion sooner if `leader` has the patterns `log` and `until` in place of `request` or `run`';

/** `check` gets a copy of the history with the same indices, so its witnesses apply to the original. */
export function withoutUnconfirmedReads(
  result: CheckResult,
  history: History,
  leaderships: readonly LeaderPeriod[],
  check: (history: History) => CheckResult,
): CheckResult {
  // A delay does not depend on what a read has returned.
  if (result.valid !== false || result.anomalies.every(({ span }) => span !== undefined)) return result;
  const reads = unconfirmedReads(history, leaderships);
  if (reads.length === 0) return result;
  const { accesses, notation } = history;
  const rest = check(Object.assign(History.of(asRefused(history, new Set(reads))), { accesses, notation }));
  const subject = readsText(history, reads);
  if (rest.valid === false) return withWarnings(rest, [warning('unconfirmed-reads', { subject })]);
  return {
    ...result,
    valid: 'unknown',
    summary: `${result.summary}; but the check finds no anomaly without ${subject}; ${ADVICE}`,
    anomalies: [],
    excused: { by: 'unconfirmed-reads', anomalies: result.anomalies },
  };
}

/** The invocations of the successful reads that a former leader may have served as a follower. */
function unconfirmedReads(history: History, leaderships: readonly LeaderPeriod[]): number[] {
  const periodsByNode = Map.groupBy(leaderships, ({ node }): string | undefined => node);
  const msAt = (index: number): number => history.timeNsAt(index) / NS_PER_MS;
  const reads: number[] = [];
  for (let op = 0; op < history.length; op++) {
    if (!history.isClient(op) || history.typeAt(op) !== 'invoke' || history.outcomeOf(op) !== 'ok') continue;
    const periods = periodsByNode.get(recipientOf(history, op)) ?? [];
    if (mayHaveFollowed(periods, msAt(op), msAt(history.pairOf(op))) && onlyReads(history, op))
      reads.push(op);
  }
  return reads;
}

/** `periods` are those of one node. The times are those of an operation that the node has served. */
function mayHaveFollowed(periods: readonly LeaderPeriod[], invokedMs: number, completedMs: number): boolean {
  const index = periods.findLastIndex(({ fromMs }) => fromMs <= invokedMs);
  const period = periods[index];
  if (period === undefined || period.untilMs === null) return false;
  if (period.isDemoted) return completedMs > claimedUntilMs(period);
  // A leader that is killed or stops responding has led until then, but it may come back as a follower.
  return invokedMs > period.untilMs && !periods[index + 1]?.isResumed;
}

/** A transaction is declared as a write, but a follower can serve one that has only reads. */
function onlyReads(history: History, op: number): boolean {
  if (history.accessAt(op) === 'read') return true;
  const value = history.valueAt(op);
  return (
    Array.isArray(value) &&
    value.length > 0 &&
    value.every((micro) => micro?.[0] === 'r' && Array.isArray(micro))
  );
}

/** Records the reads as they would have ended if the node's new role had been known. */
function* asRefused(history: History, reads: ReadonlySet<number>): Generator<NewOp> {
  for (const op of history) {
    const invocation = history.pairOf(op.index);
    yield op.type === 'ok' && reads.has(invocation)
      ? { ...op, type: 'fail', error: 'not-leader', value: history.valueAt(invocation) }
      : op;
  }
}

function readsText(history: History, reads: readonly number[]): string {
  const nodes = [...new Set(reads.map((op) => recipientOf(history, op)!))];
  const firstMs = history.timeNsAt(reads[0]!) / NS_PER_MS;
  return (
    `${counted(reads.length, 'read')} from ${listed(nodes)}, starting at ${moment(firstMs)}, which a former ` +
    'leader may have served as a follower, before faultline had noticed its new role'
  );
}
