/**
 * Describes the nodes during a witness: who led in which term, and who was down. Two leaders explain many
 * anomalies, so that comes first.
 */
import { momentText } from '../format.ts';
import type { NodeSpan } from './node-spans.ts';

export interface NodesThen {
  /** Nodes that led one group in the same term, or claimed to at the same time. */
  readonly rivals: string | null;
  readonly states: readonly string[];
}

const STATES_MAX = 8;

interface Window {
  readonly fromMs: number;
  readonly untilMs: number;
}

export interface NodesSource {
  readonly nodes: readonly string[];
  readonly spans: readonly NodeSpan[];
  readonly window: Window | null;
}

export function nodesThen({ nodes, spans, window }: NodesSource): NodesThen {
  if (window === null) return { rivals: null, states: [] };
  const then = spans.filter(
    ({ kind, fromMs, untilMs }) =>
      kind !== 'candidate' && kind !== 'clock' && fromMs <= window.untilMs && untilMs >= window.fromMs,
  );
  const healthy = nodes.filter((node) => !then.some((span) => span.node === node));
  const states = then.slice(-STATES_MAX).map(stateText);
  if (states.length > 0 && healthy.length > 0) states.push(`${healthy.join(', ')} up throughout`);
  return { rivals: sameTermOf(spans, window) ?? rivalsOf(then, window), states };
}

function stateText({ node, label, fromMs, untilMs }: NodeSpan): string {
  return `${node} ${label} from ${momentText(fromMs)} to ${momentText(untilMs)}`;
}

/** Two leaders in one term violate election safety, even if they did not overlap. */
function sameTermOf(spans: readonly NodeSpan[], { untilMs }: Window): string | null {
  const latest = new Map<string, NodeSpan>();
  let found: string | null = null;
  for (const span of spans) {
    if (span.kind !== 'leader' || span.fromMs > untilMs || !/ term \d+$/.test(span.label)) continue;
    const other = latest.get(span.label);
    latest.set(span.label, span);
    if (other === undefined || other.node === span.node) continue;
    const both = [other, span].map(({ node, fromMs }) => `${node} (from ${momentText(fromMs)})`);
    found = `Two leaders in ${span.label.replace('leader ', '')}: ${both.join(' and ')}`;
  }
  return found;
}

/** Labels are `leader`, the group where there are several, and the term. */
function rivalsOf(spans: readonly NodeSpan[], window: Window): string | null {
  const leaders = spans.filter(({ kind }) => kind === 'leader');
  const groupOf = ({ label }: NodeSpan) => label.replace(/ term \d+$/, '');
  const termOf = (span: NodeSpan) => span.label.slice(groupOf(span).length + 1);
  for (const [i, a] of leaders.entries()) {
    for (const b of leaders.slice(i + 1)) {
      const fromMs = Math.max(a.fromMs, b.fromMs, window.fromMs);
      const untilMs = Math.min(a.untilMs, b.untilMs, window.untilMs);
      if (a.node === b.node || groupOf(a) !== groupOf(b) || fromMs >= untilMs) continue;
      const both = [a, b].map((span) => `${span.node} (${termOf(span)})`).join(' and ');
      return `Two leaders from ${momentText(fromMs)}: ${both}`;
    }
  }
  return null;
}
