/**
 * Checks the parts of a history: by a polynomial procedure where the data allow one, otherwise by the search
 * with iterative deepening. Each part first gets a small budget, and undecided parts get eight times as much
 * in each round. One hard part therefore cannot hide violations in the others, and easy parts stay cheap.
 */
import { assert } from '../../src/index.ts';
import { type Call, isMandatory } from './calls.ts';
import { decide } from './decide.ts';
import { earliestContradiction } from './fast/earliest.ts';
import { checkFast, settleParts } from './fast/index.ts';
import { type KeyCalls, type Part, partsOf } from './parts.ts';
import { problemOf } from './problem.ts';
import { type Excerpt, illegalExcerpt, illegalExcerptAfterStall } from './ranges/excerpt.ts';
import { Projection } from './ranges/projection.ts';
import { RangeSearch } from './ranges/search.ts';

/** Used instead of a procedure name for the general search. */
export const SEARCH = 'search';
/** The procedure name of the search across keys that range reads join. */
const RANGE_SEARCH = 'range-search';
/** Steps per part in the first round. */
const FIRST_ROUND_STEPS = 50_000;
/** Steps per call that an easy part needs, so that a long one is not restarted. */
const STEPS_OF_CALL = 4;
/** The search across keys has stalled once one such share of a round has brought no progress. */
const STALLS_PER_ROUND = 4;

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
  /** The remaining fields are for keys that range reads join, and are dropped if the part is legal. */
  projection?: Projection | undefined;
  search?: RangeSearch | undefined;
  /** Each key by itself, once the search has stalled. */
  singleKeys?: readonly PartState[] | undefined;
  /** The proof that the part is illegal, and the number of keys that the proof needs. */
  excerpt?: Excerpt;
  blamedKeys?: number;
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
      if (fast && part.part.semantics.model.joinedByReads) {
        steps += checkJoined(part, round, stepsMax - steps);
        continue;
      }
      const enough = STEPS_OF_CALL * part.part.calls.length;
      steps += check(part, Math.min(Math.max(round, enough), stepsMax - steps));
    }
    // More steps do not help once the memo is full.
    open = open.filter(({ outcome, spent }) => outcome === 'unknown' && spent !== 'memory');
  }
  return steps;
}

/**
 * One round for keys that range reads join. The search continues for as long as it makes progress. If it
 * stalls, a violation is likely, and single keys and excerpts prove one much sooner than the search can.
 */
function checkJoined(state: PartState, round: number, stepsMax: number): number {
  const { part, whole } = state;
  const before = state.search?.steps ?? 0;
  state.projection ??= new Projection(part);
  state.search ??= new RangeSearch(state.projection, part);
  const { projection, search } = state;
  const stallMax = round / STALLS_PER_ROUND;
  // Half of the steps are held back, so that a slow search cannot hide a violation of a single key.
  const outcome = search.run(before + stepsMax / 2, stallMax);
  let steps = search.steps - before;
  state.procedure = RANGE_SEARCH;
  state.reachedRatio = search.reachedRatio;
  settle(state, outcome);
  if (outcome === 'legal') {
    state.projection = state.search = state.singleKeys = undefined;
    return steps;
  }
  state.singleKeys ??= projection.singleKeyParts().map((each) => unchecked(whole, each));
  const share = Math.min(round * state.singleKeys.length, Math.floor((stepsMax - steps) / 2));
  steps += checkAll(state.singleKeys, { stepsMax: share, fast: true });
  for (const key of failingParts(state.singleKeys)) {
    settle(state, 'illegal');
    // Without an excerpt, a witness that a key was present would need every earlier delete.
    if (key.procedure !== SEARCH) continue;
    key.projection = new Projection(key.part);
    const found = illegalExcerpt(key.projection, observersUpToLast(key), Math.min(round, stepsMax - steps));
    steps += found.steps;
    if (found.excerpt !== undefined) settleByExcerpt(key, found.excerpt);
  }
  if (state.singleKeys.some((key) => key.outcome === 'illegal')) return steps;
  const budget = {
    stepsMax: Math.min(STALLS_PER_ROUND * round, Math.floor((stepsMax - steps) / 2)),
    stallMax,
  };
  const found = illegalExcerptAfterStall(projection, search, budget);
  steps += found.steps;
  if (found.excerpt !== undefined) settleByExcerpt(state, found.excerpt);
  else if (outcome === 'illegal')
    settleByExcerpt(state, { calls: part.calls, keys: new Set(search.conflictKeys), barriers: [] });
  return steps;
}

/** The calls that observe the state, backwards from the one that cannot be linearized. */
function observersUpToLast({ part: { calls, semantics }, last }: PartState): Call[] {
  const observers = calls.filter(({ ret, cls }) => ret <= last!.ret && semantics.kindOf(cls) !== 'blind');
  return observers.sort((a, b) => b.ret - a.ret);
}

function settleByExcerpt(state: PartState, excerpt: Excerpt): void {
  settle(state, 'illegal');
  state.excerpt = excerpt;
  state.last = excerpt.calls.filter(isMandatory).reduce((a, b) => (a.ret > b.ret ? a : b));
  state.blamedKeys = excerpt.keys.size;
}

/** The illegal parts. Joined keys that fail by themselves stand for their part, being simpler to explain. */
export function failingParts(parts: readonly PartState[]): PartState[] {
  return parts
    .filter(({ outcome }) => outcome === 'illegal')
    .flatMap((state) => (state.singleKeys && !state.excerpt ? failingParts(state.singleKeys) : state));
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
