/**
 * The faults of a run as they happened: what was injected, where, when, and the proof that it took effect.
 * They are derived from the history by pairing each injection with the operations that heal it on its
 * nodes.
 */

import type { History } from '../history/history.ts';
import { NONE } from '../history/history.ts';
import type { NodeId } from '../node.ts';
import { isRecord } from '../record.ts';
import { NS_PER_MS } from '../time.ts';
import { declaredFaultTraits } from './fault-kind.ts';
import { type FaultRecord, sparesNodes } from './fault-record.ts';
import type { Nemesis } from './nemesis.ts';

export type { FaultRecord };

/** The part of a nemesis that is needed to derive its faults. */
export type FaultSource = Pick<
  Nemesis,
  'name' | 'faults' | 'endsTogether' | 'whyNegligible' | 'isPreparatory'
>;

type Evidence = Record<string, unknown>;

/** A record under construction. `left` holds the nodes on which the fault is still active. */
interface Draft extends Pick<FaultRecord, 'kind' | 'variant' | 'healedBy' | 'isPreparatory' | 'links'> {
  readonly nemesis: string;
  readonly f: string;
  readonly nodes: readonly NodeId[];
  readonly left: Set<NodeId>;
  /** A triggered fault of nodes. The scheduled faults beside it may heal an empty list of victims. */
  readonly isHealedByName: boolean;
  readonly atMs: number;
  untilMs: number | null;
  effectCount: number;
  evidence: Evidence;
  repeatedEvidence?: string[];
  isNegligible?: true;
  readonly scheduleIndex?: number;
  readonly whyNegligible: (fault: FaultRecord) => string | undefined;
}

/** The nodes of a completed nemesis operation, and the effect that the interpreter added to it. */
interface Outcome {
  readonly nodes: readonly NodeId[];
  readonly count: number;
  readonly evidence: Evidence;
}

/**
 * The faults of a run in order of injection. A fault lasts from the invocation that injected it to the
 * completion that healed it on the last of its nodes, so it was certainly not active outside that interval.
 * A heal without nodes applies to all nodes. A heal that failed or never completed heals nothing.
 *
 * The counts of injection and heal are added up, so a nemesis must count only what proves an effect.
 * Cutting a link counts 0, and its heal counts the dropped messages; restarting a killed node counts 0. A
 * heal that ends several faults proves all of them, unless its evidence `byFault` has an effect for each.
 */
export function faultsOf(history: History, nemeses: readonly FaultSource[]): FaultRecord[] {
  const beginnings = new Map<string, FaultSource>();
  const endings = new Map<string, Set<string>>();
  for (const nemesis of nemeses) {
    for (const { begin, end } of nemesis.faults) {
      beginnings.set(begin, nemesis);
      endings.set(end, (endings.get(end) ?? new Set()).add(begin));
    }
  }
  const drafts: Draft[] = [];
  for (let index = 0; index < history.length; index++) {
    if (history.isClient(index)) continue;
    const f = history.fAt(index);
    const nemesis = beginnings.get(f);
    if (history.typeAt(index) === 'invoke') {
      if (nemesis !== undefined) drafts.push(injected(history, index, nemesis));
    } else if (history.errorAt(index) === undefined) {
      const begins = endings.get(f);
      if (begins !== undefined) end(history, index, drafts, begins);
    }
  }
  for (const draft of drafts) if (draft.untilMs === null) discountIfNegligible(draft);
  return drafts.map(({ left: _, isHealedByName: __, whyNegligible: ___, ...record }) => record);
}

function discountIfNegligible(draft: Draft): void {
  const reason = draft.effectCount > 0 ? draft.whyNegligible(draft) : undefined;
  if (reason === undefined) return;
  draft.effectCount = 0;
  draft.isNegligible = true;
  draft.evidence = { ...draft.evidence, reason };
}

/** False if the heal of a triggered fault with this value ends all faults of its nemesis. */
export function isHealedByName({ endsTogether }: FaultSource, value: object): boolean {
  return endsTogether !== true && !('links' in value);
}

function injected(history: History, invocation: number, nemesis: FaultSource): Draft {
  const completion = history.pairOf(invocation);
  const outcome = outcomeOf(history.valueAt(completion === NONE ? invocation : completion));
  const error = completion === NONE ? undefined : history.errorAt(completion);
  const value = recordOf(history.valueAt(invocation));
  const f = history.fAt(invocation);
  const pair = nemesis.faults.find(({ begin }) => begin === f)!;
  return {
    nemesis: nemesis.name,
    isHealedByName: 'trigger' in value && isHealedByName(nemesis, value),
    whyNegligible: (fault) => nemesis.whyNegligible?.(fault, value),
    f,
    healedBy: pair.end,
    ...declaredFaultTraits(pair),
    ...(pair.generatorFields && { generatorFields: pair.generatorFields }),
    nodes: outcome.nodes,
    ...(needsLinks(value.links, outcome.nodes) && { links: value.links }),
    left: new Set(outcome.nodes),
    atMs: history.timeNsAt(invocation) / NS_PER_MS,
    untilMs: null,
    effectCount: outcome.count,
    ...(nemesis.isPreparatory?.(value) && { isPreparatory: true }),
    evidence: error === undefined ? outcome.evidence : withError(outcome.evidence, error),
    ...(typeof value.scheduleIndex === 'number' && { scheduleIndex: value.scheduleIndex }),
  };
}

/** The nodes alone would suggest that the fault cuts them off, and in both directions. */
function needsLinks(links: unknown, nodes: readonly NodeId[]): links is string[][] {
  const isLink = (link: unknown): boolean =>
    Array.isArray(link) && link.length === 2 && link.every((end) => typeof end === 'string');
  if (!Array.isArray(links) || !links.every(isLink)) return false;
  const all = new Set(links.map(([from, to]) => `${from} ${to}`));
  return links.some(([from, to]) => !all.has(`${to} ${from}`)) || sparesNodes({ nodes, links });
}

/** The error's code replaces its message in the evidence, so the message becomes the reason. */
function withError(evidence: Evidence, error: string): Evidence {
  const message = evidence.error;
  return {
    ...(typeof message === 'string' && { reason: `the injection failed: ${message}` }),
    ...evidence,
    error,
  };
}

function end(history: History, completion: number, drafts: readonly Draft[], begins: ReadonlySet<string>) {
  const f = history.fAt(completion);
  const heal = outcomeOf(history.valueAt(completion));
  const { nodes } = heal;
  const { byFault, ...shared } = heal.evidence;
  const own: Outcome[] = Array.isArray(byFault) ? byFault.map((effect) => outcomeOf({ effect })) : [];
  // Totals cover the faults that took effect, so the first of those accounts for the heal.
  let isAccounted = false;
  for (const draft of drafts) {
    if (draft.untilMs !== null || !begins.has(draft.f)) continue;
    const ended =
      nodes.length === 0 && !draft.isHealedByName
        ? draft.nodes
        : nodes.filter((node) => draft.left.has(node));
    if (ended.length === 0 && draft.nodes.length > 0) continue;
    for (const node of ended) draft.left.delete(node);
    const { count, evidence } = own.shift() ?? { count: heal.count, evidence: {} };
    draft.effectCount += count;
    const before = { ...draft.evidence, ...evidence };
    draft.evidence = merged(before, shared, f);
    const added = Object.keys(draft.evidence).filter((name) => !(name in before));
    if (isAccounted && added.length > 0)
      draft.repeatedEvidence = [...(draft.repeatedEvidence ?? []), ...added];
    if (draft.left.size === 0) {
      draft.untilMs = history.timeNsAt(completion) / NS_PER_MS;
      discountIfNegligible(draft);
    }
    isAccounted ||= draft.effectCount > 0;
  }
}

/**
 * Keeps both. A field of the heal that conflicts with one of the injection is prefixed with the heal's
 * name, and numbered if that is taken too.
 */
function merged(begin: Evidence, end: Evidence, f: string): Evidence {
  const all = { ...begin };
  for (const [name, value] of Object.entries(end)) {
    const differs = name in all && JSON.stringify(all[name]) !== JSON.stringify(value);
    let key = differs ? `${f}.${name}` : name;
    for (let heal = 2; differs && key in all; heal++) key = `${f}.${heal}.${name}`;
    all[key] = value;
  }
  return all;
}

export function outcomeOf(value: unknown): Outcome {
  const fields = recordOf(value);
  const effect = recordOf(fields.effect);
  return {
    nodes: Array.isArray(fields.nodes) ? fields.nodes.filter((node) => typeof node === 'string') : [],
    count: typeof effect.count === 'number' ? effect.count : 0,
    evidence: recordOf(effect.evidence),
  };
}

function recordOf(value: unknown): Evidence {
  return isRecord(value) ? (value as Evidence) : {};
}
