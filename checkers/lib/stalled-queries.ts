/**
 * Finds the timeouts of the `goodput` workload that a busy machine may have caused. A rejection needs no work
 * from the database, and a client gives up at its deadline without the system's help. If either is late,
 * processes may have been waiting for a CPU, which no admission control can prevent.
 */
import { type History, NONE } from '../../src/index.ts';
import { type ClientOp, eachClientOp } from './client-ops.ts';
import { type Span, spanOf } from './fault-overlap.ts';

/** A delay is a stall if it exceeds this fraction of the client's timeout. */
const STALL_RATIO = 0.5;

/** Counts the timed-out queries that were in flight during a stall. */
export function countStalled(history: History, timeouts: readonly Span[]): number {
  const stalls: Span[] = [];
  eachClientOp(history, (op) => {
    const stall = stallOf(history, op);
    if (stall !== undefined) stalls.push(stall);
  });
  stalls.sort((a, b) => a.fromMs - b.fromMs);

  let count = 0;
  let next = 0;
  let stalledUntilMs = Number.NEGATIVE_INFINITY;
  for (const timeout of timeouts.toSorted((a, b) => a.untilMs - b.untilMs)) {
    for (; next < stalls.length && stalls[next]!.fromMs <= timeout.untilMs; next++)
      stalledUntilMs = Math.max(stalledUntilMs, stalls[next]!.untilMs);
    if (timeout.fromMs <= stalledUntilMs) count++;
  }
  return count;
}

/** The period for which the query was overdue, if that period was long enough to be a stall. */
function stallOf(history: History, op: ClientOp): Span | undefined {
  const { patienceMs } = history.valueAt(op.index) as { readonly patienceMs?: unknown };
  if (typeof patienceMs !== 'number' || op.outcome === 'ok' || op.completion === NONE) return undefined;
  const { fromMs, untilMs } = spanOf(history, op);
  const dueMs = op.outcome === 'fail' ? fromMs : fromMs + patienceMs;
  return untilMs - dueMs > STALL_RATIO * patienceMs ? { fromMs: dueMs, untilMs } : undefined;
}
