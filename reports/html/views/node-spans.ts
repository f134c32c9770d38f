/**
 * The state of each node over time: leader in which term, down, paused, clock skewed. Roles come from log
 * events such as `became-leader {"term":3}`, and the rest from the evidence of faults. A role ends with the
 * node's next role, or when it goes down.
 */
import type { FaultRecord, LogLine } from '../../../src/index.ts';
import { downsample } from '../downsample.ts';
import { clip } from '../format.ts';

export type NodeSpanKind = 'leader' | 'candidate' | 'down' | 'paused' | 'clock';

export interface NodeSpan {
  readonly node: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly kind: NodeSpanKind;
  readonly label: string;
}

export const SPANS_MAX = 3000;
const LABEL_CHARS_MAX = 60;
const BECAME = /^became-(\w+)(?: (.*))?$/s;
/** A vote for another node, or a restart, ends any role. */
const ENDS_ROLE = /^(voted|recovered|journal-recovered)\b/;
/** Evidence that names nodes which were down from then on, or did not run. */
const DOWN = ['killed', 'cut', 'damaged'] as const;
/** Evidence that names nodes which the heal has restarted. */
const RESTARTED = ['started', 'crashed', 'crashedLate'] as const;

export interface NodeSources {
  readonly logs: readonly LogLine[];
  readonly faults: readonly FaultRecord[];
  readonly endMs: number;
}

export function nodeSpansOf(sources: NodeSources): NodeSpan[] {
  const spans = sources.faults
    .flatMap((fault) => faultSpans(fault, sources.endMs))
    .map((span) => untilRestart(span, sources.faults));
  const downs = spans.filter(({ kind }) => kind === 'down');
  const faults = spans.map((span) => (span.kind === 'paused' ? cutShort(span, downs) : span));
  const roles = rolesOf(sources).map((role) => cutShort(role, downs));
  const all = [...roles, ...faults].sort((a, b) => a.fromMs - b.fromMs);
  return [...downsample(all, SPANS_MAX)];
}

function faultSpans(fault: FaultRecord, endMs: number): NodeSpan[] {
  const { evidence, atMs, untilMs, nodes } = fault;
  const time = { fromMs: atMs, untilMs: untilMs ?? endMs };
  // A crash point is armed first, and the history does not say when it was reached.
  if (Array.isArray(evidence.crashed))
    return evidence.crashed.map((node) => ({ node, ...time, kind: 'down', label: 'crashed at some point' }));
  if (DOWN.some((name) => evidence[name] !== undefined))
    return nodes.map((node) => ({ node, ...time, kind: 'down', label: 'down' }));
  if (isSome(evidence.wiped))
    return nodes.map((node) => ({ node, ...time, kind: 'down', label: 'down, its disk wiped' }));
  if (evidence.paused !== undefined)
    return nodes.map((node) => ({ node, ...time, kind: 'paused', label: 'paused' }));
  if (typeof evidence.skewsMs !== 'object' || evidence.skewsMs === null) return [];
  return Object.entries(evidence.skewsMs).map(([node, skewMs]) => {
    const seconds = Number(skewMs) / 1000;
    const label = `clock ${seconds > 0 ? '+' : ''}${seconds} s`;
    return { node, ...time, kind: 'clock', label: clip(label, LABEL_CHARS_MAX) };
  });
}

/** Faults overlap, and the heal of any of them may restart the node. */
function untilRestart(span: NodeSpan, faults: readonly FaultRecord[]): NodeSpan {
  if (span.kind === 'clock') return span;
  let { untilMs } = span;
  for (const { evidence, untilMs: healedMs } of faults) {
    if (healedMs === null || healedMs <= span.fromMs || healedMs >= untilMs) continue;
    if (RESTARTED.some((name) => [evidence[name]].flat().includes(span.node))) untilMs = healedMs;
  }
  return { ...span, untilMs };
}

function isSome(evidence: unknown): boolean {
  return Array.isArray(evidence) ? evidence.length > 0 : Boolean(evidence);
}

/** Where a node runs several groups, each has roles of its own. */
function rolesOf({ logs, endMs }: NodeSources): NodeSpan[] {
  const open = new Map<string, NodeSpan>();
  const spans: NodeSpan[] = [];
  for (const { node, timeNs, text } of logs) {
    const became = BECAME.exec(text);
    if (became === null && !ENDS_ROLE.test(text)) continue;
    const group = /"of":"([^"]*)"/.exec(text)?.[1] ?? '';
    const key = JSON.stringify([group, node]);
    const atMs = timeNs / 1e6;
    const before = open.get(key);
    if (before !== undefined) spans.push({ ...before, untilMs: atMs });
    open.delete(key);
    const role = became?.[1];
    if (role === 'leader') spans.push(...endCandidates(open, { group, atMs }));
    if (role !== 'leader' && role !== 'candidate') continue;
    const term = /"term":(\d+)/.exec(text)?.[1];
    const what = [role, group.replace(/-$/, ''), term === undefined ? '' : `term ${term}`];
    const label = clip(what.filter((word) => word !== '').join(' '), LABEL_CHARS_MAX);
    open.set(key, { node, fromMs: atMs, untilMs: endMs, kind: role, label });
  }
  return [...spans, ...open.values()];
}

/** A candidate has lost once another node leads, and need not log that. */
function endCandidates(
  open: Map<string, NodeSpan>,
  { group, atMs }: { group: string; atMs: number },
): NodeSpan[] {
  const lost = [...open].filter(
    ([key, { kind }]) => kind === 'candidate' && key.startsWith(`[${JSON.stringify(group)},`),
  );
  for (const [key] of lost) open.delete(key);
  return lost.map(([, span]) => ({ ...span, untilMs: atMs }));
}

function cutShort(role: NodeSpan, downs: readonly NodeSpan[]): NodeSpan {
  const ends = downs.filter(
    ({ node, fromMs }) => node === role.node && fromMs > role.fromMs && fromMs < role.untilMs,
  );
  return { ...role, untilMs: Math.min(role.untilMs, ...ends.map(({ fromMs }) => fromMs)) };
}
