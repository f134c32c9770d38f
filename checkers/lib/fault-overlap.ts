/** Whether an operation overlapped a fault. */
import { type FaultRecord, type History, NONE, NS_PER_MS } from '../../src/index.ts';
import type { ClientOp } from './client-ops.ts';

export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** An operation that never ended lasted until the end of the history. */
export function spanOf(history: History, { index, completion }: ClientOp): Span {
  const end = completion === NONE ? history.length - 1 : completion;
  return { fromMs: history.timeNsAt(index) / NS_PER_MS, untilMs: history.timeNsAt(end) / NS_PER_MS };
}

export function overlapsFault({ atMs, untilMs }: FaultRecord, span: Span, graceMs: number): boolean {
  return atMs <= span.untilMs && (untilMs ?? Number.POSITIVE_INFINITY) + graceMs >= span.fromMs;
}

/** Whether a timed-out operation began before any with its timeout could have timed out under the fault. */
export function meetsOnset({ atMs }: FaultRecord, { fromMs, untilMs }: Span): boolean {
  return atMs <= untilMs && fromMs <= atMs + (untilMs - fromMs);
}
