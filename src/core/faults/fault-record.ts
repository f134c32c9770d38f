/** The record of one fault, as checkers and reports read it. */

import type { NodeId } from '../node.ts';
import type { FaultTraits } from './fault-kind.ts';

/** One fault, from injection to heal. Times are milliseconds since the start of the run. */
export interface FaultRecord extends FaultTraits {
  readonly nemesis: string;
  /** The operation that injected it. */
  readonly f: string;
  /** The operation that heals it. Missing in runs of older releases. */
  readonly healedBy?: string;
  /** The affected nodes. For a bridge partition, the node in the middle. */
  readonly nodes: readonly NodeId[];
  /** Its links as `[sender, receiver]`. Set only if one of them is one-way, or none touches `nodes`. */
  readonly links?: readonly (readonly string[])[];
  /** When the fault was invoked. */
  readonly atMs: number;
  /** When its heal completed, or null if it was never healed. */
  readonly untilMs: number | null;
  /** The number of observed effects, such as dropped messages or killed processes. 0 means no effect. */
  readonly effectCount: number;
  /** An effect was observed, but was too small to count. `evidence.reason` says why. */
  readonly isNegligible?: true;
  /** The fault only creates the situation that another one waits for. */
  readonly isPreparatory?: true;
  /**
   * The proof, whose form depends on the nemesis, as in `{ "killed": ["n2"] }`; see
   * docs/reference/fault-model.md#proof-of-effect.
   */
  readonly evidence: Readonly<Record<string, unknown>>;
  /**
   * The fields of `evidence` that an earlier fault has too, because one heal ended both. Omit them from sums.
   */
  readonly repeatedEvidence?: readonly string[];
  /** The fields of the fault's operation that only steer the generator of its nemesis. */
  readonly generatorFields?: readonly string[];
  /** The position of the fault's entry in the run's schedule, from 0. */
  readonly scheduleIndex?: number;
}

/** What the heal of a server target adds to the evidence. */
export type StartEvidence = {
  /** How long the heal waited for the nodes' own start, with no fault active and no node withheld. */
  readonly startupMs?: number;
  /** The nodes that the heal could not start yet, because they start after `awaitedDependencies`. */
  readonly heldForDependencies?: readonly NodeId[];
  readonly awaitedDependencies?: readonly NodeId[];
};

/** The value of the fault or heal `f`, without the fields that only steer the generator of its nemesis. */
export function withoutGeneratorFields(
  f: string,
  value: unknown,
  faults: readonly Pick<FaultRecord, 'f' | 'healedBy' | 'generatorFields'>[],
): unknown {
  const names = faults.find((each) => each.f === f || each.healedBy === f)?.generatorFields ?? [];
  if (!names.some((name) => name in Object(value))) return value;
  return Object.fromEntries(Object.entries(value!).filter(([name]) => !names.includes(name)));
}

/** The time before `untilMs` that belongs to the system's recovery, and no longer to the fault. */
export function startupMs({ evidence }: FaultRecord): number {
  return Number.isFinite(evidence.startupMs) ? (evidence.startupMs as number) : 0;
}

/** Whether the fault names only nodes that are on none of its links, as a bridge partition does. */
export function sparesNodes({ nodes, links = [] }: Pick<FaultRecord, 'nodes' | 'links'>): boolean {
  return nodes.length > 0 && links.length > 0 && !links.flat().some((end) => nodes.includes(end));
}

/** The nodes that the fault has hit. For a bridge partition, they are the ends of its cut links. */
export function hitNodes(fault: Pick<FaultRecord, 'nodes' | 'links'>): readonly NodeId[] {
  return sparesNodes(fault) ? [...new Set(fault.links!.flat())] : fault.nodes;
}

/** When the last fault ended. Infinity if one was never healed, and -Infinity without faults. */
export function lastHealMs(faults: readonly Pick<FaultRecord, 'untilMs'>[]): number {
  return faults.reduce((latest, { untilMs }) => Math.max(latest, untilMs ?? Infinity), -Infinity);
}

/** Whether the fault shows that the system was tested under its nemesis. */
export function provesNemesis({ effectCount, isPreparatory }: FaultRecord): boolean {
  return effectCount > 0 && !isPreparatory;
}

/** Why the fault had no effect, if its evidence says so. */
export function whyIneffective({ evidence: { reason } }: FaultRecord): string | undefined {
  return typeof reason === 'string' ? reason : undefined;
}

/** By nemesis, why its last fault that the user had aimed at something found nothing to hit. */
export function missedAimsOf(faults: readonly FaultRecord[]): Record<string, string> {
  const missed = faults.filter(({ evidence }) => evidence.isAimMissed === true);
  return Object.fromEntries(
    missed.map((fault) => [fault.nemesis, whyIneffective(fault) ?? 'nothing was hit']),
  );
}

/** The nodes whose processes a fault has ended or paused, or undefined if its evidence has no such list. */
export function stoppedNodes({
  killed,
  cut,
  stopped,
  paused,
}: FaultRecord['evidence']): unknown[] | undefined {
  const lists = [killed, cut, stopped, paused].filter((list) => Array.isArray(list));
  return lists.length === 0 ? undefined : lists.flat();
}
