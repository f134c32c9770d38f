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
const LATE_NOTICE =
  'A node counts as down from when faultline saw that it had ended. Its connections may close earlier.';
const OBSERVED_ROLES = "Leaders are the nodes' own claims, which faultline notices with a delay.";

export function nodeStatesOf(spans: readonly NodeSpan[], window: Window | null, isReal = false): NodeStates {
  if (window === null) return { twoLeaders: null, states: [] };
  const during = spans.filter(
    (span) => span.kind !== 'candidate' && span.kind !== 'clock' && overlaps(span, window),
  );
  const merged = mergedOf(during);
  const listed = nearest(merged, window, STATES_MAX);
  const others = merged.length - listed.length;
  const notes = isReal && listed.some(({ kind }) => kind === 'down') ? [LATE_NOTICE] : [];
  if (listed.some(({ isObserved }) => isObserved)) notes.push(OBSERVED_ROLES);
  return {
    twoLeaders: sameTermOf(spans, window) ?? overlapOf(listed, window),
    states: [...listed.map(stateText), ...(others === 0 ? [] : [`${others} more on the timeline`]), ...notes],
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
function stateText({ node, kind, label, group, term, fromMs, untilMs, lastSeenMs }: NodeSpan): string {
  const role = [group && `of ${group}`, term && `in term ${term}`].filter(Boolean);
  const state = role.length === 0 ? label : [kind, ...role].join(' ');
  // A polled period ends at the first poll that no longer saw the claim.
  return `${node}: ${state} ${periodText(fromMs, Math.max(fromMs, lastSeenMs ?? untilMs))}`;
}

/** Two leaders in one term violate election safety, even if they did not overlap. */
function sameTermOf(spans: readonly NodeSpan[], { untilMs }: Window): string | null {
  const latest = new Map<string, NodeSpan>();
  let found: string | null = null;
  for (const span of spans) {
    if (span.kind !== 'leader' || span.fromMs > untilMs || span.term === undefined) continue;
    const other = latest.get(span.label);
    latest.set(span.label, span);
    if (other === undefined || other.node === span.node) continue;
    const both = [other, span].map(({ node, fromMs }) => `${node} (from ${momentText(fromMs)})`);
    found = `Two leaders in ${span.group ? `${span.group} ` : ''}term ${span.term}: ${both.join(' and ')}`;
  }
  return found;
}

function overlapOf(spans: readonly NodeSpan[], window: Window): string | null {
  // Two servers are not polled at the same instant, and a deposed one may claim a role that it cannot use.
  const leaders = spans.filter(({ kind, isObserved }) => kind === 'leader' && !isObserved);
  for (const [i, a] of leaders.entries()) {
    for (const b of leaders.slice(i + 1)) {
      const fromMs = Math.max(a.fromMs, b.fromMs);
      const untilMs = Math.min(a.untilMs, b.untilMs, window.untilMs);
      if (a.node === b.node || a.group !== b.group || Math.max(fromMs, window.fromMs) >= untilMs) continue;
      const both = [a, b].map((span) => `${span.node} (term ${span.term ?? 'unknown'})`).join(' and ');
      return `Two leaders from ${momentText(fromMs)}: ${both}`;
    }
  }
  return null;
}
