/**
 * Describes the nodes during a witness: who led in which term, and who was down. Two leaders explain many
 * anomalies, so that comes first.
 */

import type { NodeSpan } from '../../../src/index.ts';
import { momentText, periodText } from '../format.ts';
import { nodesText } from './bands.ts';
import { nearest, overlaps, type Window } from './window.ts';

export interface NodeStates {
  /** Nodes that led one group in the same term, or claimed to at the same time. */
  readonly twoLeaders: string | null;
  readonly states: readonly string[];
}

const STATES_MAX = 4;

export function nodeStatesOf(spans: readonly NodeSpan[], window: Window | null): NodeStates {
  if (window === null) return { twoLeaders: null, states: [] };
  const during = spans.filter(
    (span) => span.kind !== 'candidate' && span.kind !== 'clock' && overlaps(span, window),
  );
  const merged = mergedOf(during);
  const listed = nearest(merged, window, STATES_MAX);
  const others = merged.length - listed.length;
  return {
    twoLeaders: sameTermOf(spans, window) ?? overlapOf(listed, window),
    states: [...listed.map(stateText), ...(others === 0 ? [] : [`${others} more on the timeline`])],
  };
}

/** Nodes that went down or paused together share one entry. */
function mergedOf(spans: readonly NodeSpan[]): NodeSpan[] {
  const groups = new Map<unknown, NodeSpan[]>();
  for (const span of spans) {
    const key = span.kind === 'leader' ? span : `${span.label} ${span.fromMs} ${span.untilMs}`;
    groups.set(key, [...(groups.get(key) ?? []), span]);
  }
  return [...groups.values()].map((group) => ({
    ...group[0]!,
    node: nodesText(group.map(({ node }) => node)),
  }));
}

/** `n1: leader of metadata in term 3 from 1.000 s to 2.000 s` */
function stateText({ node, label, fromMs, untilMs }: NodeSpan): string {
  const state = label.replace(/^leader (?!term \d+$)/, 'leader of ').replace(/ term \d+$/, ' in$&');
  return `${node}: ${state} ${periodText(fromMs, untilMs)}`;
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
function overlapOf(spans: readonly NodeSpan[], window: Window): string | null {
  const leaders = spans.filter(({ kind }) => kind === 'leader');
  const groupOf = ({ label }: NodeSpan) => label.replace(/ term \d+$/, '');
  const termOf = (span: NodeSpan) => span.label.slice(groupOf(span).length + 1);
  for (const [i, a] of leaders.entries()) {
    for (const b of leaders.slice(i + 1)) {
      const fromMs = Math.max(a.fromMs, b.fromMs);
      const untilMs = Math.min(a.untilMs, b.untilMs, window.untilMs);
      if (a.node === b.node || groupOf(a) !== groupOf(b) || Math.max(fromMs, window.fromMs) >= untilMs)
        continue;
      const both = [a, b].map((span) => `${span.node} (${termOf(span) || 'term unknown'})`).join(' and ');
      return `Two leaders from ${momentText(fromMs)}: ${both}`;
    }
  }
  return null;
}
