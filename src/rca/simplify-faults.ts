/** Candidates in which one fault hits fewer nodes, cuts fewer links, is weaker, or replaces another. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { ThreadStall } from '../core/faults/thread-stall.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction } from '../core/reproduction.ts';
import { numbersAt } from '../core/simplifier.ts';
import { isFault, plannedTraits, withoutFaults } from './planned-faults.ts';

export function* simplerFaults(best: Reproduction, pairs: readonly FaultPair[]): Generator<Reproduction> {
  const { ops } = best.plan;
  for (const [index, op] of ops.entries()) {
    if (!isFault(op, pairs)) continue;
    const isStall = plannedTraits(op, pairs).kind === 'stall';
    for (const value of [...(isStall ? simplerStalls(op.value as ThreadStall) : []), ...simpler(op.value)]) {
      yield { ...best, plan: { ...best.plan, ops: ops.with(index, { ...op, value } satisfies PlanOp) } };
    }
  }
  yield* armedSooner(best, pairs);
}

/**
 * A step fault may only keep a request in flight until the next fault is armed, and would then look like a
 * condition of the bug. In each candidate, that next fault takes its place.
 */
function* armedSooner(best: Reproduction, pairs: readonly FaultPair[]): Generator<Reproduction> {
  const { ops } = best.plan;
  const steps = ops.filter((op) => isFault(op, pairs) && plannedTraits(op, pairs).kind === 'step');
  for (const [i, next] of steps.slice(1).entries()) {
    const moved = ops.map((op) => (op === steps[i] ? { ...next, timeNs: op.timeNs } : op));
    yield { ...best, plan: { ...best.plan, ops: withoutFaults(moved, new Set([next]), pairs) } };
  }
}

/** Powers of ten only: a barely sufficient fault would fail in few reruns, and explain less. */
const MAGNITUDES = [1, 10, 100, 1000, 10_000, 100_000];

export function* milderFaults(best: Reproduction, pairs: readonly FaultPair[]): Generator<Reproduction> {
  const { ops } = best.plan;
  for (const [index, op] of ops.entries()) {
    if (!isFault(op, pairs)) continue;
    for (const name of pairs.find(({ begin }) => begin === op.f)?.strengths ?? []) {
      for (const most of MAGNITUDES) {
        const milder = numbersAt(name)(op, (number) => Math.max(-most, Math.min(most, number)));
        if (JSON.stringify(milder) === JSON.stringify(op)) break;
        yield { ...best, plan: { ...best.plan, ops: ops.with(index, milder) } };
      }
    }
  }
}

/** A stall waits at several call sites, of which a failure seldom needs more than one. */
function* simplerStalls(stall: ThreadStall): Generator<ThreadStall> {
  const { crash, ...delay } = stall;
  for (let size = stall.sites.length >> 1; size >= 1; size >>= 1)
    for (let at = 0; at < stall.sites.length; at += size)
      yield { ...stall, sites: stall.sites.toSpliced(at, size) };
  if (crash !== undefined) yield delay;
}

/** A partition is its links; any other fault its nodes. */
function* simpler(value: unknown): Generator<Record<string, unknown>> {
  const fields = value as Record<string, unknown>;
  const name = Array.isArray(fields.links) ? 'links' : 'nodes';
  const list = fields[name];
  if (!Array.isArray(list)) return;
  for (let size = list.length >> 1; size >= 1; size >>= 1) {
    for (let at = 0; at < list.length; at += size) yield { ...fields, [name]: list.toSpliced(at, size) };
  }
  // Reports name a fault by its nodes, so those that have lost all their links are removed too.
  if (name !== 'links' || !Array.isArray(fields.nodes)) return;
  const nodes = fields.nodes.filter((node) => list.flat().includes(node));
  if (nodes.length > 0 && nodes.length < fields.nodes.length) yield { ...fields, nodes };
}
