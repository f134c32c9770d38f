/**
 * Contradictions are usually local: the calls around the stuck return show one whatever the earlier state. A
 * *window* holds the calls from some index on. Calls that had returned by then left an unknown state, so all
 * states that the window can distinguish are tried; calls that were pending become indeterminate. Both
 * relaxations only admit more histories, so an illegal window proves the whole history illegal.
 */
import { type Call, isMandatory, optional } from './calls.ts';
import { search } from './engine.ts';
import { type Problem, problemOf } from './problem.ts';
import { DEAD } from './quotient.ts';
import type { SearchOptions, SearchResult } from './search-result.ts';
import { ILLEGAL, type Semantics } from './semantics.ts';

/** Sizes of the successive windows, in calls. */
export const WINDOW_SIZES: readonly number[] = [8, 32, 128, 512, 2048];

/** Calls that must be linearizable from one of the given states. */
export interface Window {
  readonly calls: readonly Call[];
  readonly states: readonly number[];
  /** History index of its start; defaults to that of the first call. */
  readonly since?: number;
}

export interface WindowOptions {
  readonly semantics: Semantics;
  /** In order of invocation. */
  readonly calls: readonly Call[];
  /** The call whose return ends the window. */
  readonly last: Call;
}

/** Undefined if the window would hold all calls, or if their effects do not distinguish states. */
export function windowBefore(options: WindowOptions, size: number): Window | undefined {
  const { semantics, calls, last } = options;
  const end = firstInvokedAfter(calls, last.ret);
  if (end <= size) return undefined;
  const since = calls[end - size]!.call;
  const inside: Call[] = [];
  for (let i = 0; i < end; i++) {
    const call = calls[i]!;
    if (call.ret < since) continue;
    const isWhole = call.call >= since && call.ret <= last.ret;
    if (!isWhole && semantics.isPure(call.cls)) continue;
    if (!semantics.hasEffect(call.cls)) return undefined;
    inside.push(isWhole || !isMandatory(call) ? call : optional(call));
  }
  return { calls: inside, states: statesOf(semantics, inside), since };
}

export function firstInvokedAfter(calls: readonly Call[], index: number): number {
  let low = 0;
  let high = calls.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (calls[middle]!.call < index) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** All states that the calls mention; the dead state represents any other. */
function statesOf(semantics: Semantics, calls: readonly Call[]): number[] {
  const states = new Set<number>();
  for (const { cls } of calls) states.add(semantics.needsOf(cls)).add(semantics.deniesOf(cls));
  states.delete(ILLEGAL);
  return [...states, DEAD];
}

export interface WindowResult extends SearchResult {
  /** The initial state of the longest valid linearization. */
  readonly from: number;
}

/** Illegal if no linearization exists from any of the states. */
export function searchFromAny(
  problem: Problem,
  states: readonly number[],
  options: SearchOptions,
): WindowResult {
  let best: WindowResult | undefined;
  let steps = 0;
  for (const from of states) {
    const result = search(problem, { ...options, stepsMax: options.stepsMax - steps, init: from });
    // A search that fails immediately takes no steps, but still has a cost.
    steps += result.steps + 1;
    if (best === undefined || result.furthest > best.furthest) best = { ...result, from };
    if (result.outcome !== 'illegal') return { ...result, from, steps };
  }
  return { ...best!, steps };
}

export interface Refutation {
  /** The smallest illegal window found, and the return in it that cannot be linearized. */
  readonly window?: Window;
  readonly last?: Call;
  readonly steps: number;
}

export interface RefuteOptions extends WindowOptions {
  readonly stepsMax: number;
  readonly sizes: readonly number[];
}

export function refute(options: RefuteOptions): Refutation {
  let steps = 0;
  for (const size of options.sizes) {
    const window = steps < options.stepsMax ? windowBefore(options, size) : undefined;
    if (window === undefined) break;
    const problem = problemOf(options.semantics, window.calls);
    const result = searchFromAny(problem, window.states, { stepsMax: options.stepsMax - steps });
    steps += result.steps;
    if (result.outcome !== 'illegal') continue;
    return { window, last: problem.calls[~problem.events[result.furthest]!]!, steps };
  }
  return { steps };
}
