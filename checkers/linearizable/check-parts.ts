/**
 * Checks the parts of a history: by a polynomial procedure where the data allow one, otherwise by the search
 * with iterative deepening. Each part first gets a small budget, and undecided parts get eight times as much
 * in each round. One hard part therefore cannot hide violations in the others, and easy parts stay cheap.
 */
import { assert } from '../../src/index.ts';
import type { Call } from './calls.ts';
import { decide } from './decide.ts';
import { earliestContradiction } from './fast/earliest.ts';
import { checkFast, settleParts } from './fast/index.ts';
import { type KeyCalls, type Part, partsOf } from './parts.ts';
import { problemOf } from './problem.ts';

/** Used instead of a procedure name for the general search. */
export const SEARCH = 'search';
/** Steps per part in the first round. */
const FIRST_ROUND_STEPS = 50_000;
/** Steps per call that an easy part needs, so that a long one is not restarted. */
const STEPS_OF_CALL = 4;

/** A part and its result so far. */
export interface PartState {
  readonly part: Part;
  /** The key that it belongs to. */
  readonly whole: KeyCalls;
  outcome: 'legal' | 'illegal' | 'unknown';
  /** What decided it: the search, or a named procedure. */
  procedure: string;
  /**
   * For an illegal part, a subset of calls that is illegal by itself: those that a procedure named, or all.
   */
  culprits: readonly Call[];
  /** The call whose return cannot be linearized. */
  last: Call | undefined;
  /** Fraction of the events that some order explains. */
  reachedRatio: number;
  /** The exhausted resource, if the outcome is unknown. */
  spent: 'steps' | 'memory' | undefined;
}

/**
 * The parts of a key, mostly undecided. Small parts that a procedure has accepted stay together as one
 * decided part: of a set with a million elements, only the few suspect ones are split off.
 */
export function statesOf(whole: KeyCalls, fast: boolean): PartState[] {
  const { semantics, calls } = whole;
  const settled = fast ? settleParts(semantics, calls) : undefined;
  if (settled === undefined) return partsOf(whole).map((part) => unchecked(whole, part));
  const { procedure, open } = settled;
  const parts = partsOf({ ...whole, calls: open }).map((part) => unchecked(whole, part));
  if (open.length === calls.length && open.length > 0) return parts;
  return [{ ...unchecked(whole, whole), outcome: 'legal', procedure }, ...parts];
}

function unchecked(whole: KeyCalls, part: Part): PartState {
  const open = { outcome: 'unknown', last: undefined, reachedRatio: 0, spent: undefined } as const;
  return { whole, part, procedure: SEARCH, culprits: [], ...open };
}

export interface CheckOptions {
  /** Total over all parts. */
  readonly stepsMax: number;
  /** If false, the search decides every part. */
  readonly fast: boolean;
}

/** Steps that the search took. */
export function checkAll(parts: readonly PartState[], { stepsMax, fast }: CheckOptions): number {
  let steps = 0;
  let open = parts.filter((part) => part.outcome === 'unknown' && !(fast && isCheckedFast(part)));
  for (let round = FIRST_ROUND_STEPS; open.length > 0 && steps < stepsMax; round *= 8) {
    for (const part of open) {
      if (steps >= stepsMax) break;
      const enough = STEPS_OF_CALL * part.part.calls.length;
      steps += check(part, Math.min(Math.max(round, enough), stepsMax - steps));
    }
    // More steps do not help once the memo is full.
    open = open.filter(({ outcome, spent }) => outcome === 'unknown' && spent !== 'memory');
  }
  return steps;
}

function isCheckedFast(state: PartState): boolean {
  const { semantics, calls } = state.part;
  const verdict = checkFast(semantics, calls);
  if (verdict === undefined) return false;
  state.procedure = verdict.procedure;
  settle(state, verdict.legal ? 'legal' : 'illegal');
  if (verdict.culprits !== undefined) {
    const contradiction = earliestContradiction(semantics, calls, verdict);
    state.culprits = contradiction.calls;
    state.last = contradiction.last;
  }
  return true;
}

function settle(state: PartState, outcome: PartState['outcome']): void {
  state.outcome = outcome;
  if (outcome === 'illegal') state.culprits = state.part.calls;
  if (outcome === 'legal') state.part.forget?.();
}

function check(state: PartState, stepsMax: number): number {
  const problem = problemOf(state.part.semantics, state.part.calls);
  const { outcome, steps, furthest, spent } = decide(problem, { stepsMax });
  settle(state, outcome);
  state.spent = spent;
  state.reachedRatio = Math.max(state.reachedRatio, furthest / Math.max(1, problem.events.length));
  if (outcome === 'illegal') {
    const event = problem.events[furthest]!;
    assert(event < 0, 'only a return can stop the search');
    state.last = problem.calls[~event]!;
  }
  return steps;
}
