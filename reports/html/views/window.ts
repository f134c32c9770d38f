/** When an anomaly happened, and which faults and node states of that period are worth listing. */
import { type Anomaly, type History, NONE, NS_PER_MS } from '../../../src/index.ts';

export interface Span {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface Window extends Span {
  /** Its most relevant instant. */
  readonly focusMs: number;
}

/** How long before a dated anomaly its causes are looked for. */
const LOOKBACK_MS = 5000;

/**
 * The moments before the anomaly if the checker dates it, and otherwise the extent of its operations. The
 * last of those is often a final read, long after the damage, so the focus is on the first.
 */
export function windowOf(anomaly: Anomaly, invocations: readonly number[], history: History): Window | null {
  const { atMs = (anomaly.atNs ?? Number.NaN) / NS_PER_MS } = (anomaly.detail ?? {}) as { atMs?: number };
  const last = invocations.reduce((latest, op) => Math.max(latest, op, history.pairOf(op)), NONE);
  const provenMs = last === NONE ? Infinity : history.timeNsAt(last) / NS_PER_MS;
  if (Number.isFinite(atMs)) {
    // Nothing that happened after the witness was complete can be its cause.
    const untilMs = Math.min(atMs, provenMs);
    return { fromMs: Math.max(0, untilMs - LOOKBACK_MS), untilMs, focusMs: untilMs };
  }
  if (last === NONE) return null;
  const fromMs = history.timeNsAt(invocations[0]!) / NS_PER_MS;
  return { fromMs, untilMs: provenMs, focusMs: fromMs };
}

export function overlaps(span: Span, window: Span): boolean {
  return span.fromMs <= window.untilMs && span.untilMs >= window.fromMs;
}

/** The `max` spans that are nearest to the focus, in their given order. */
export function nearest<T extends Span>(spans: readonly T[], { focusMs }: Window, max: number): T[] {
  const distance = ({ fromMs, untilMs }: Span) => Math.max(0, fromMs - focusMs, focusMs - untilMs);
  const kept = new Set(spans.toSorted((a, b) => distance(a) - distance(b)).slice(0, max));
  return spans.filter((span) => kept.has(span));
}
