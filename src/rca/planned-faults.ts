/**
 * The faults of a plan as units. A fault is the operation that starts it and those that heal it, and is
 * removed as a whole: a partition that is never healed is a different fault.
 */

import { NEMESIS_THREAD } from '../core/context.ts';
import { type FaultTraits, faultTraits } from '../core/faults/fault-kind.ts';
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { PlanOp } from '../core/plan.ts';

export function isFault(op: PlanOp, pairs: readonly FaultPair[]): boolean {
  return op.thread === NEMESIS_THREAD && pairs.some(({ begin }) => begin === op.f);
}

/** What the nemesis has declared about the fault that this operation injects. */
export function plannedTraits({ f }: PlanOp, pairs: readonly FaultPair[]): FaultTraits {
  return faultTraits({ ...pairs.find(({ begin }) => begin === f), f });
}

/** The operations without these faults and their heals. */
export function withoutFaults(
  ops: readonly PlanOp[],
  gone: ReadonlySet<PlanOp>,
  pairs: readonly FaultPair[],
): PlanOp[] {
  const rest = ops.filter((op) => !gone.has(op));
  const [before, after] = [new Set(unpairedHeals(ops, pairs)), new Set(unpairedHeals(rest, pairs))];
  return rest.filter((op) => before.has(op) || !after.has(op));
}

/**
 * The heals that end no fault. Most have no effect, but one may repeat a heal that failed, such as adding a
 * member while there is no quorum.
 */
export function unpairedHeals(ops: readonly PlanOp[], pairs: readonly FaultPair[]): PlanOp[] {
  const open = new Map<PlanOp, ReadonlySet<string>>();
  return ops.filter((op) => {
    if (!isFault(op, pairs)) return op.thread === NEMESIS_THREAD && !endsAny(op, open, pairs);
    open.set(op, new Set(nodesOf(op)));
    return false;
  });
}

/** Operations that heal, at this time, the faults that are never healed. */
export function missingEnds(ops: readonly PlanOp[], pairs: readonly FaultPair[], timeNs: number): PlanOp[] {
  const open = new Map<PlanOp, ReadonlySet<string>>();
  for (const op of ops) {
    if (isFault(op, pairs)) open.set(op, new Set(nodesOf(op)));
    else if (op.thread === NEMESIS_THREAD) endsAny(op, open, pairs);
  }
  const ends = [...open]
    .filter(([fault]) => plannedTraits(fault, pairs).kind !== 'step')
    .map(([{ f }, nodes]) => {
      const { end } = pairs.find(({ begin }) => begin === f)!;
      return { thread: NEMESIS_THREAD, timeNs, f: end, value: { nodes: [...nodes] } };
    });
  return [...ends, ...missingStepHeal(ops, pairs, timeNs)];
}

/** The one operation that ends the last round of step faults, if the round is still open. */
export function missingStepHeal(
  ops: readonly PlanOp[],
  pairs: readonly FaultPair[],
  timeNs: number,
): PlanOp[] {
  const own = ops.filter(({ thread }) => thread === NEMESIS_THREAD);
  const last = own.findLastIndex((op) => plannedTraits(op, pairs).kind === 'step');
  const heal = pairs.find(({ begin }) => begin === own[last]?.f)?.end;
  if (heal === undefined || own.slice(last).some(({ f }) => f === heal)) return [];
  return [{ thread: NEMESIS_THREAD, timeNs, f: heal, value: { nodes: [] } }];
}

/** Whether it heals an active fault. Removes the nodes that it names from that fault. */
function endsAny(op: PlanOp, open: Map<PlanOp, ReadonlySet<string>>, pairs: readonly FaultPair[]): boolean {
  const begins = pairs.filter(({ end }) => end === op.f).map(({ begin }) => begin);
  const nodes = nodesOf(op);
  let ends = false;
  for (const [fault, hit] of open) {
    if (!begins.includes(fault.f)) continue;
    const left = new Set([...hit].filter((node) => nodes.length > 0 && !nodes.includes(node)));
    if (left.size === hit.size && hit.size > 0) continue;
    ends = true;
    if (left.size === 0) open.delete(fault);
    else open.set(fault, left);
  }
  return ends;
}

export function nodesOf({ value }: PlanOp): readonly string[] {
  const { nodes } = (value ?? {}) as { nodes?: unknown };
  return Array.isArray(nodes) ? nodes.filter((node) => typeof node === 'string') : [];
}
