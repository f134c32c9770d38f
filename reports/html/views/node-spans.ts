/**
 * The state of each node over time: leader in which term, down, paused, clock skewed. Roles come from log
 * events such as `became-leader {"term":3}`, and the rest from the evidence of faults. A role ends with the
 * node's next role, or when it goes down.
 */
import { type FaultRecord, type History, type LogLine, NONE } from '../../../src/index.ts';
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

export interface NodeSources {
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly faults: readonly FaultRecord[];
  /** Nodes that exited by themselves. */
  readonly exits?: readonly { readonly node: string; readonly atMs: number }[];
  readonly endMs: number;
}

type NemesisEffect = Pick<FaultRecord, 'atMs' | 'evidence'>;

/** What happened to the process of a node. */
interface Transition {
  readonly node: string;
  readonly atMs: number;
  readonly to: 'down' | 'wiped' | 'started' | 'paused' | 'resumed' | 'healed';
}

/** The fields of a heal's evidence that name nodes. */
const HEALS = [
  ...['started', 'crashed', 'crashedLate', 'repaired', 'endedThemselves'].map(
    (field) => [field, 'started'] as const,
  ),
  ['resumed', 'resumed'],
] as const;

const OUTAGES = {
  down: { kind: 'down', label: 'down' },
  wiped: { kind: 'down', label: 'down, its disk wiped' },
  paused: { kind: 'paused', label: 'paused' },
} as const;

/** The transitions that do not change a node in this state. */
const IGNORED: Partial<Record<NodeSpanKind, readonly Transition['to'][]>> = {
  down: ['down', 'paused', 'resumed'],
  paused: ['paused', 'healed'],
};

export function nodeSpansOf(sources: NodeSources): NodeSpan[] {
  const { history, faults, exits = [], endMs } = sources;
  const effects = nemesisEffectsOf(history);
  const transitions = [
    ...faults.flatMap(transitionsOf),
    ...effects.flatMap(healsOf),
    ...exits.map((exit): Transition => ({ ...exit, to: 'down' })),
  ].sort((a, b) => a.atMs - b.atMs);
  const deaths = transitions.filter(({ to }) => to === 'down' || to === 'wiped' || to === 'started');
  const crashes = effects.flatMap((effect) => crashSpans(effect, faults));
  const roles = rolesOf(sources).map((role) => untilCrash(untilDeath(role, deaths), crashes, sources.logs));
  const all = [
    ...roles,
    ...outagesOf(transitions, endMs),
    ...crashes,
    ...faults.flatMap((fault) => clockSpans(fault, endMs)),
  ];
  return [
    ...downsample(
      all.sort((a, b) => a.fromMs - b.fromMs),
      SPANS_MAX,
    ),
  ];
}

function transitionsOf({ evidence, nodes, atMs, untilMs }: FaultRecord): Transition[] {
  const at = (ms: number | null, to: Transition['to'], which: readonly string[]) =>
    ms === null ? [] : which.map((node) => ({ node, atMs: ms, to }));
  const isDown = evidence.killed !== undefined || evidence.cut !== undefined;
  const isWiped = nodesIn(evidence.wiped).length > 0 || evidence.wiped === true;
  return [
    ...at(atMs, isWiped ? 'wiped' : 'down', isDown || isWiped ? nodes : []),
    // A node that is asked to stop runs until its shutdown is complete.
    ...nodesIn(evidence.stopped).flatMap((node) => [
      ...at(atMs + Number(Object(evidence.shutdownMs)[node] ?? 0), 'down', [node]),
      ...at(untilMs, 'healed', [node]),
    ]),
    // Corrupting a disk restarts its node at once, and so does the repair.
    ...at(atMs, 'started', evidence.damaged === undefined ? [] : nodes),
    // A node that is down cannot be paused.
    ...at(
      atMs,
      'paused',
      Array.isArray(evidence.paused) ? nodesIn(evidence.paused) : evidence.paused ? nodes : [],
    ),
    ...at(untilMs, 'resumed', evidence.paused === undefined ? [] : nodes),
    ...at(untilMs, 'healed', isDown || isWiped ? nodes : []),
  ];
}

/** A fault's record has only its last heal, but any earlier one may restart or resume some of its nodes. */
function nemesisEffectsOf(history: History): NemesisEffect[] {
  const effects: NemesisEffect[] = [];
  for (let i = 0; i < history.length; i++) {
    if (history.isClient(i) || history.typeAt(i) === 'invoke' || history.pairOf(i) === NONE) continue;
    const { effect } = (history.valueAt(i) ?? {}) as { effect?: Partial<NemesisEffect> };
    effects.push({ atMs: history.timeNsAt(history.pairOf(i)) / 1e6, evidence: effect?.evidence ?? {} });
  }
  return effects;
}

function healsOf({ atMs, evidence }: NemesisEffect): Transition[] {
  return HEALS.flatMap(([field, to]) => nodesIn(evidence[field]).map((node) => ({ node, atMs, to })));
}

/** Evidence lists nodes, or has a field for each. */
function nodesIn(evidence: unknown): string[] {
  if (Array.isArray(evidence)) return evidence.map(String);
  return typeof evidence === 'object' && evidence !== null ? Object.keys(evidence) : [];
}

/** Faults overlap, and the heal of any of them may restart or resume a node. */
function outagesOf(transitions: readonly Transition[], endMs: number): NodeSpan[] {
  const open = new Map<string, NodeSpan>();
  const spans: NodeSpan[] = [];
  for (const { node, atMs, to } of transitions) {
    const current = open.get(node);
    if (current !== undefined && IGNORED[current.kind]!.includes(to)) continue;
    if (current !== undefined) spans.push({ ...current, untilMs: atMs });
    if (to === 'down' || to === 'wiped' || to === 'paused')
      open.set(node, { node, fromMs: atMs, untilMs: endMs, ...OUTAGES[to] });
    else open.delete(node);
  }
  return [...spans, ...open.values()];
}

/** A crash point is armed first, and the history does not say when it was reached. */
function crashSpans({ atMs: untilMs, evidence }: NemesisEffect, faults: readonly FaultRecord[]): NodeSpan[] {
  return nodesIn(evidence.crashed).flatMap((node) => {
    const armed = faults.find(
      (fault) =>
        'crashed' in fault.evidence && fault.nodes.includes(node) && (fault.untilMs ?? Infinity) >= untilMs,
    );
    return armed === undefined
      ? []
      : { node, fromMs: armed.atMs, untilMs, kind: 'down', label: 'crashed at some point' };
  });
}

function clockSpans({ evidence, atMs, untilMs }: FaultRecord, endMs: number): NodeSpan[] {
  if (typeof evidence.skewsMs !== 'object' || evidence.skewsMs === null) return [];
  return Object.entries(evidence.skewsMs).map(([node, skewMs]) => {
    const seconds = Number(skewMs) / 1000;
    const label = clip(`clock ${seconds > 0 ? '+' : ''}${seconds} s`, LABEL_CHARS_MAX);
    return { node, fromMs: atMs, untilMs: untilMs ?? endMs, kind: 'clock', label };
  });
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

/** A restart ends a role too. A role that begins at that instant belongs to the new process. */
function untilDeath(role: NodeSpan, deaths: readonly Transition[]): NodeSpan {
  const death = deaths.find(({ node, atMs }) => node === role.node && atMs > role.fromMs);
  return { ...role, untilMs: Math.min(role.untilMs, death?.atMs ?? Infinity) };
}

/** Once a crash point is armed, only its log proves that a node is still running. */
function untilCrash(role: NodeSpan, crashes: readonly NodeSpan[], logs: readonly LogLine[]): NodeSpan {
  const crash = crashes.find(
    ({ node, fromMs, untilMs }) => node === role.node && fromMs < role.untilMs && untilMs > role.fromMs,
  );
  if (crash === undefined) return role;
  const last = logs.findLast(({ node, timeNs }) => node === role.node && timeNs / 1e6 < role.untilMs);
  return { ...role, untilMs: Math.max(role.fromMs, crash.fromMs, (last?.timeNs ?? 0) / 1e6) };
}
