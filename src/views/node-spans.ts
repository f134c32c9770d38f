/**
 * The state of each node over time: leader in which term, down, paused, clock skewed. Roles come from log
 * events such as `became-leader {"term":3}` or from observed leaderships, downtime from the run's record of
 * its processes, and the rest from the evidence of faults. A role ends with the node's next role, or when it
 * goes down.
 */

import type { LeaderPeriod } from '../core/failover/leadership.ts';
import type { FaultRecord } from '../core/faults/faults.ts';
import { type History, NONE } from '../core/history/history.ts';
import { parseRoleEvent } from '../core/log-event.ts';
import type { LogLine } from '../core/log-line.ts';
import type { NodeOutage } from '../core/outage.ts';

export type NodeSpanKind = 'leader' | 'candidate' | 'down' | 'paused' | 'clock';

export interface NodeSpan
  extends Pick<LeaderPeriod, 'earliestMs' | 'lastSeenMs' | 'isDemoted' | 'isResumed'> {
  readonly node: string;
  readonly fromMs: number;
  readonly untilMs: number;
  readonly kind: NodeSpanKind;
  readonly label: string;
  /** The group in which the node has this role, if it runs several. */
  readonly group?: string | undefined;
  /** The term of the role, in digits, because it may exceed a safe integer. */
  readonly term?: string | undefined;
  /** The role is a server's claim, and the times are those at which faultline noticed its changes. */
  readonly isObserved?: true;
}

const GROUP_CHARS_MAX = 40;

export interface NodeSources {
  readonly history: History;
  readonly logs: readonly LogLine[];
  readonly faults: readonly FaultRecord[];
  /** Runs of earlier releases have none; their downtime is inferred from the faults and the exits. */
  readonly outages?: readonly NodeOutage[] | undefined;
  /** For servers that report their leader. */
  readonly leaderships?: readonly LeaderPeriod[] | undefined;
  /** Nodes that exited by themselves. */
  readonly exits?: readonly { readonly node: string; readonly atMs: number }[];
  readonly endMs: number;
}

/** A nemesis operation, from its invocation to its completion. */
interface NemesisEffect extends Pick<FaultRecord, 'atMs' | 'evidence'> {
  readonly completedMs: number;
}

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
  const { faults, outages, endMs } = sources;
  const spans = outages === undefined ? inferredSpans(sources) : recordedSpans(sources, outages);
  const clocks = faults.flatMap((fault) => clockSpans(fault, endMs));
  return [...spans, ...clocks].sort((a, b) => a.fromMs - b.fromMs);
}

function recordedSpans(sources: NodeSources, outages: readonly NodeOutage[]): NodeSpan[] {
  const { history, faults, endMs } = sources;
  const wipes = faults.filter(wipesDisk);
  const recorded = outages.flatMap(({ node, fromMs, untilMs }): Transition[] => {
    const isWiped = wipes.some(
      (wipe) =>
        wipe.nodes.includes(node) && wipe.atMs < (untilMs ?? endMs) && fromMs < (wipe.untilMs ?? endMs),
    );
    const end: Transition = { node, atMs: fromMs, to: isWiped ? 'wiped' : 'down' };
    return untilMs === null ? [end] : [end, { node, atMs: untilMs, to: 'started' }];
  });
  const pauses = [...faults.flatMap(transitionsOf), ...nemesisEffectsOf(history).flatMap(healsOf)].filter(
    ({ to }) => to === 'paused' || to === 'resumed',
  );
  const deaths = recorded.filter(({ to }) => to !== 'started');
  return [
    ...rolesOf(sources).map((role) => untilDeath(role, deaths)),
    ...outagesOf(inOrder([...recorded, ...pauses]), endMs).filter((span) => span.untilMs > span.fromMs),
  ];
}

function inferredSpans(sources: NodeSources): NodeSpan[] {
  const { history, faults, exits = [], endMs } = sources;
  const effects = nemesisEffectsOf(history);
  const transitions = [
    ...faults.flatMap(transitionsOf),
    ...exits.map((exit): Transition => ({ ...exit, to: 'down' })),
  ];
  // A role has ended when a restart begins, but the node is known to run only when the restart is complete.
  const deaths = inOrder([...transitions, ...effects.flatMap(healsOf)]).filter(
    ({ to }) => to === 'down' || to === 'wiped' || to === 'started',
  );
  const heals = effects.flatMap((effect) => healsOf({ ...effect, atMs: effect.completedMs }));
  const crashes = effects.flatMap((effect) => crashSpans(effect, faults));
  const roles = rolesOf(sources).map((role) => untilCrash(untilDeath(role, deaths), crashes, sources.logs));
  return [...roles, ...outagesOf(inOrder([...transitions, ...heals]), endMs), ...crashes];
}

function inOrder(transitions: readonly Transition[]): Transition[] {
  return transitions.toSorted((a, b) => a.atMs - b.atMs);
}

function wipesDisk({ evidence }: Pick<FaultRecord, 'evidence'>): boolean {
  return nodesIn(evidence.wiped).length > 0 || evidence.wiped === true;
}

function transitionsOf({ evidence, nodes, atMs, untilMs }: FaultRecord): Transition[] {
  const at = (ms: number | null, to: Transition['to'], which: readonly string[]) =>
    ms === null ? [] : which.map((node) => ({ node, atMs: ms, to }));
  const isDown = evidence.killed !== undefined || evidence.cut !== undefined;
  const isWiped = wipesDisk({ evidence });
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
    effects.push({
      atMs: history.timeNsAt(history.pairOf(i)) / 1e6,
      completedMs: history.timeNsAt(i) / 1e6,
      evidence: effect?.evidence ?? {},
    });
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
    const label = `clock ${seconds > 0 ? '+' : ''}${seconds} s`;
    return { node, fromMs: atMs, untilMs: untilMs ?? endMs, kind: 'clock', label };
  });
}

/** Role events have terms and exact times, so they take precedence. */
function rolesOf(sources: NodeSources): NodeSpan[] {
  const logged = loggedRoles(sources);
  if (logged.some(({ kind }) => kind === 'leader')) return logged;
  const observed = (sources.leaderships ?? []).map(({ group: _, ...period }): NodeSpan => {
    const untilMs = period.untilMs ?? sources.endMs;
    return { ...period, untilMs, kind: 'leader', label: 'seen as leader', isObserved: true };
  });
  return [...logged, ...observed];
}

/** Where a node runs several groups, each has roles of its own. */
function loggedRoles({ logs, endMs }: NodeSources): NodeSpan[] {
  const open = new Map<string, NodeSpan>();
  const spans: NodeSpan[] = [];
  for (const { node, timeNs, text } of logs) {
    const event = parseRoleEvent(text);
    if (event === undefined) continue;
    const { role, term, group } = event;
    const key = JSON.stringify([group, node]);
    const atMs = timeNs / 1e6;
    const before = open.get(key);
    if (before !== undefined) spans.push({ ...before, untilMs: atMs });
    open.delete(key);
    if (role === 'leader') spans.push(...endCandidates(open, { group, atMs }));
    if (role !== 'leader' && role !== 'candidate') continue;
    const name = group.replace(/-$/, '').slice(0, GROUP_CHARS_MAX) || undefined;
    const label = [role, name, term && `term ${term}`].filter(Boolean).join(' ');
    open.set(key, { node, fromMs: atMs, untilMs: endMs, kind: role, label, group: name, term });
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
