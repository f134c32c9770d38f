/** A counterfactual: one change to a run, with everything else the same. */
import type { FaultPair } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/node.ts';
import type { PlanOp } from '../core/plan.ts';
import type { Reproduction } from '../core/reproduction.ts';
import type { SentMessage } from '../core/sent-message.ts';
import type { WhatIf } from '../core/what-if.ts';
import { withoutFaults } from './planned-faults.ts';

export type Change =
  | { readonly kind: 'lost' | 'late' | 'delivered'; readonly message: SentMessage }
  /** A fault is moved earlier (negative) or later. */
  | { readonly kind: 'moved'; readonly fault: PlanOp; readonly byMs: number }
  | { readonly kind: 'without'; readonly fault: PlanOp }
  /** The unsynced writes of these nodes survive their crashes. */
  | { readonly kind: 'durable'; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'true-clocks' };

/** The delay of a late message: longer than any simulated latency, shorter than an election. */
export const LATE_MS = 50;

/** The latest time at which the change takes effect; a global change may show only at the end. */
export function latestNsOf(change: Change): number {
  switch (change.kind) {
    case 'lost':
    case 'late':
    case 'delivered':
      return change.message.sentNs;
    case 'without':
      return change.fault.timeNs;
    case 'moved':
      return change.fault.timeNs;
    default:
      return Number.MAX_VALUE;
  }
}

/** The run with that change. */
export function changed(run: Reproduction, change: Change, pairs: readonly FaultPair[]): Reproduction {
  const { ops } = run.plan;
  switch (change.kind) {
    case 'without':
      return { ...run, plan: { ...run.plan, ops: withoutFaults(ops, new Set([change.fault]), pairs) } };
    case 'moved': {
      const timeNs = change.fault.timeNs + change.byMs * 1e6;
      const moved = ops.map((op) => (op === change.fault ? { ...op, timeNs } : op));
      return { ...run, plan: { ...run.plan, ops: moved.sort((a, b) => a.timeNs - b.timeNs) } };
    }
    default:
      return { ...run, scenario: { ...run.scenario, whatIf: whatIfOf(change) } };
  }
}

/** Fresh seeds: those used in shrinking were selected for failing, and are not a fair sample. */
const RERUN_SEED = 1_000_000;

/** The run up to that time, then the re-seeded continuation with this number. */
export function forked(run: Reproduction, atNs: number, rerun: number): Reproduction {
  const past = (run.scenario.forks ?? []).filter((each) => each.atNs < atNs);
  return { ...run, scenario: { ...run.scenario, forks: [...past, { atNs, seed: RERUN_SEED + rerun }] } };
}

function whatIfOf(change: Exclude<Change, { kind: 'without' | 'moved' }>): WhatIf {
  switch (change.kind) {
    case 'lost':
      return { lost: [change.message.number] };
    case 'late':
      return { late: { numbers: [change.message.number], byMs: LATE_MS } };
    case 'delivered':
      return { delivered: [change.message.number] };
    case 'durable':
      return { durable: change.nodes };
    case 'true-clocks':
      return { trueClocks: true };
  }
}
