/** The first sign inside the system that something was wrong. It is usually close to the bug. */

import { type History, NONE } from '../../core/history/history.ts';
import { anomalyTraits } from '../../core/verdict/anomaly-traits.ts';
import { firstViolation } from '../../core/verdict/first-violation.ts';
import type { Anomaly } from '../../core/verdict/verdict.ts';
import { type ConclusionInput, fieldsOf, type ViolationFact } from './facts.ts';
import { type Scope, scopeOf } from './scope.ts';

export function isOutage(anomaly: Anomaly): boolean {
  return anomalyTraits(anomaly).symptom === 'outage';
}

/** The error that clients got most often during an outage, if its checker has recorded that. */
export function outageError(anomaly: Anomaly): string | undefined {
  const { error } = fieldsOf(anomaly.detail);
  return isOutage(anomaly) && typeof error === 'string' ? error : undefined;
}

/** The error of the one failed write that took effect. It shows whether the system or the client gave up. */
export function rejectionError({ anomaly, history }: ConclusionInput): string | undefined {
  const failed = scopeOf({ anomaly, history }).ops.filter(
    (op) => history.outcomeOf(op) === 'fail' && history.accessAt(op) === 'write',
  );
  const isRejected = anomalyTraits(anomaly).symptom === 'extra' && failed.length === 1;
  return isRejected ? history.errorAt(history.pairOf(failed[0]!)) : undefined;
}

/** Why the client does not know the outcome of an operation. Undefined for a timeout, which says nothing. */
export function indeterminateError(history: History, op: number): string | undefined {
  const completion = history.pairOf(op);
  if (completion === NONE || history.outcomeOf(op) !== 'info') return undefined;
  const error = history.errorAt(completion);
  return error === 'timeout' ? undefined : history.messageAt(completion) || error;
}

/** The first violated invariant or assertion, or the first crash, unless that is the anomaly itself. */
export function earlierViolation(
  { results, anomaly, faults, isMinimal }: ConclusionInput,
  scope: Scope,
): ViolationFact | undefined {
  const violation = firstViolation(results);
  if (violation === undefined || violation.message === anomaly.message) return undefined;
  const atMs = violation.atNs / 1e6;
  const firstFaultMs = faults[0]?.atMs ?? Infinity;
  const isBeforeFaults = !isMinimal && atMs < firstFaultMs && firstFaultMs <= scope.untilMs;
  return atMs <= scope.untilMs ? { kind: 'violation', atMs, violation, isBeforeFaults } : undefined;
}
