/** The operations that an anomaly is about: its witness, and the others that would explain it. */
import { type History, NONE } from '../history/history.ts';
import type { Anomaly } from './verdict.ts';

/** A larger witness is a sum or an outage, and does not point at any of its operations. */
export const POINTED_OPS_MAX = 4;

/**
 * Returns invocations. A failed operation is no part of a linearizability witness, because it must have had
 * no effect. If the anomaly names one, it is the likely cause.
 */
export function citedOperations({ ops, failedOps = [], misapplied }: Anomaly): number[] {
  const blamed = [...failedOps, ...(misapplied?.writes ?? []).map(({ op }) => op)];
  return [...new Set([...blamed.filter((op) => !ops.includes(op)), ...ops])];
}

/** Whether one of these operations was in flight at some time of the period. */
export function isAnyInFlight(
  history: History,
  ops: readonly number[],
  fromMs: number,
  untilMs: number,
): boolean {
  return ops.some((op) => {
    const end = history.pairOf(op);
    return history.timeNsAt(op) / 1e6 <= untilMs && (end === NONE || history.timeNsAt(end) / 1e6 >= fromMs);
  });
}
