/** The end of an eventually consistent workload: a quiet period in which replicas converge, then reads. */
import { FINAL } from '../../checkers/convergence.ts';
import {
  eachThread,
  type GeneratorLike,
  type PlanOp,
  phases,
  sleep,
  type WorkloadOptions,
} from '../../src/index.ts';
import { retried } from '../shared/retried.ts';

const DEFAULT_QUIET_S = 10;
const ATTEMPTS_MAX = 3;
const RETRY_NS = 1e9;

export function afterQuietPeriod({ recoveryS = DEFAULT_QUIET_S }: WorkloadOptions, then: GeneratorLike) {
  return phases(sleep(recoveryS * 1e9), then);
}

export function finalReads(options: WorkloadOptions): GeneratorLike {
  const read = retried({ f: 'read', value: FINAL }, { gapNs: RETRY_NS, attemptsMax: ATTEMPTS_MAX });
  return afterQuietPeriod(options, eachThread(read));
}

/** A final read, or the `assign` that starts a final drain. */
function isFinal({ f, value }: PlanOp): boolean {
  return value === FINAL || (f === 'assign' && !Array.isArray(value));
}

/**
 * Shrinking must keep a final phase, and the quiet period between it and the last update or fault. Without
 * them a correct system would fail too. A plan without reads proves nothing about convergence, and is fair.
 */
export function hasQuietPeriod(
  ops: readonly PlanOp[],
  _nodeCount: number,
  recoveryS = DEFAULT_QUIET_S,
): boolean {
  const isRead = ({ f }: PlanOp) => f === 'read' || f === 'poll' || f === 'assign';
  const final = ops.find(isFinal);
  if (final === undefined) return !ops.some(isRead);
  const lastChangeNs = ops.findLast((op) => !isRead(op))?.timeNs ?? Number.NEGATIVE_INFINITY;
  return final.timeNs - lastChangeNs >= recoveryS * 1e9 && ops.at(-1)!.f !== 'assign';
}
