/** The operations, nodes and period of an anomaly. Facts are selected by their relation to these. */
import type { History } from '../../core/history/history.ts';
import { type ConclusionInput, fieldsOf, namesIn } from './facts.ts';

export interface Scope {
  /** The client operations of the witness, in order of completion. */
  readonly ops: readonly number[];
  /** The nodes that served the operations, or that the anomaly names. Empty if they are unknown. */
  readonly nodes: readonly string[];
  readonly fromMs: number;
  /** The time of the failure. Nothing that happened later can be its cause. */
  readonly untilMs: number;
}

/** A node may crash or step down while its response is on the way to the client. */
export const IN_FLIGHT_MS = 5;

export function startMsOf(history: History, op: number): number {
  return history.timeNsAt(op) / 1e6;
}

/** When the operation completed, or when it was invoked if it never completed. */
export function endMsOf(history: History, op: number): number {
  return history.timeNsAt(Math.max(op, history.pairOf(op))) / 1e6;
}

export function scopeOf({ history, anomaly }: Pick<ConclusionInput, 'history' | 'anomaly'>): Scope {
  const ops = [...new Set(Array.isArray(anomaly.ops) ? anomaly.ops : [])]
    .filter((op) => Number.isInteger(op) && op >= 0 && op < history.length)
    .filter((op) => history.isClient(op) && history.typeAt(op) === 'invoke')
    .sort((a, b) => Math.max(a, history.pairOf(a)) - Math.max(b, history.pairOf(b)));
  const detail = fieldsOf(anomaly.detail);
  const named = namesIn([detail.node, detail.nodes].flat());
  const nodes = [...new Set([...named, ...ops.flatMap((op) => history.nodeOf(op) ?? [])])];
  const datedMs = typeof detail.atMs === 'number' ? detail.atMs : (anomaly.atNs ?? Infinity) / 1e6;
  // With a witness, `detail.atMs` may be only the start of the problem, such as a lost job's first run.
  const isDated = ops.length === 0 || anomaly.atNs !== undefined;
  const untilMs = isDated ? datedMs : provenMsOf(history, ops);
  const fromMs = ops.reduce((ms, op) => Math.min(ms, startMsOf(history, op)), datedMs);
  return { ops, nodes, fromMs: Number.isFinite(fromMs) ? fromMs : 0, untilMs };
}

/** An operation that was in flight at the last response may time out long after the anomaly was proved. */
function provenMsOf(history: History, ops: readonly number[]): number {
  const answered = ops.findLast((op) => history.outcomeOf(op) !== 'info');
  const isLast = answered !== undefined && ops.every((op) => op < history.pairOf(answered));
  return endMsOf(history, isLast ? answered : ops.at(-1)!);
}
