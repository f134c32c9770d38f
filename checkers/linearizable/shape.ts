/**
 * Recognizes common contradictions so that each can be stated in one sentence. Every shape is a
 * self-contained argument that is sound independently of the search. Shapes need a model whose operations
 * declare the state that they need and the state that they set. Below, v is the state that the last call
 * needs.
 */
import type { Call } from './calls.ts';
import { ILLEGAL, type Semantics } from './semantics.ts';
import type { Witness } from './witness.ts';

/**
 * Successive calls show that the state was not v, then v, then not v, …, and the last call needs v. So v was
 * restored after each call of `away`, but fewer calls were able to set it.
 */
export interface Returned {
  readonly kind: 'returned';
  readonly needs: number;
  /** True if the argument starts from the initial state, which is not v, rather than from a call. */
  readonly fromStart: boolean;
  /** Calls that show another state, in order; the last completed before the last call began. */
  readonly away: readonly Call[];
  /** Calls between them that show v, in order. */
  readonly back: readonly Call[];
  /** All calls that were pending and able to set v since the start of the argument. */
  readonly setters: readonly Call[];
  /** Also pending, but they need a state that nothing could set. */
  readonly unable: readonly Call[];
  /** All that could set v in the whole prefix. */
  readonly allSetters: readonly Call[];
}

/** A monotonic total exceeded the value that the last call read before that call began. */
export interface Passed {
  readonly kind: 'passed';
  /** An earlier read; if omitted, the argument starts from the initial total. */
  readonly read?: Call;
  /** Increments after it that completed before the last call began. */
  readonly increments: readonly Call[];
}

export type Shape =
  /** v was never set and is not the initial state. */
  | { readonly kind: 'never-set'; readonly needs: number }
  | Returned
  /** More calls changed v to something else than could have set it. */
  | {
      readonly kind: 'used-twice';
      readonly needs: number;
      readonly setters: readonly Call[];
      readonly users: readonly Call[];
    }
  | Passed
  | { readonly kind: 'contradiction' };

export interface ShapeInput {
  readonly semantics: Semantics;
  /** All original calls of the key. */
  readonly calls: readonly Call[];
  readonly witness: Witness;
}

export function shapeOf(input: ShapeInput): Shape {
  const { semantics, calls, witness } = input;
  const { last } = witness;
  if (semantics.model.collection?.discipline === 'counter') return passed(input) ?? { kind: 'contradiction' };
  const needs = semantics.needsOf(last.cls);
  const isCoveredByEffects = calls.every(({ call, cls }) => call > last.ret || semantics.hasEffect(cls));
  if (needs === ILLEGAL || !isCoveredByEffects) return { kind: 'contradiction' };
  const setters = calls.filter(
    (call) => call.call !== last.call && call.call < last.ret && semantics.setsOf(call.cls) === needs,
  );
  if (setters.length === 0 && needs !== semantics.init) return { kind: 'never-set', needs };
  const goal = { ...input, needs, setters };
  return returned(goal) ?? usedTwice(goal) ?? { kind: 'contradiction' };
}

interface Goal extends ShapeInput {
  readonly needs: number;
  readonly setters: readonly Call[];
}

/** The state right after the call. */
function observedState(semantics: Semantics, call: Call): number {
  const sets = semantics.setsOf(call.cls);
  return sets === ILLEGAL ? semantics.needsOf(call.cls) : sets;
}

/** Tries every starting point and takes the shortest argument that shows a contradiction. */
function returned(goal: Goal): Returned | undefined {
  const { semantics, witness, needs } = goal;
  const starts: (Call | undefined)[] = witness.calls.filter((call) => isAway(goal, call));
  // A completed write is stronger evidence than a read of its value, and a late one is closest to the
  // contradiction.
  starts.sort(
    (a, b) => Number(semantics.isPure(a!.cls)) - Number(semantics.isPure(b!.cls)) || b!.ret - a!.ret,
  );
  // An argument that holds for any earlier state does not start from the initial state.
  if (needs !== semantics.init && witness.since === undefined) starts.push(undefined);
  const candidates = starts
    .map((start) => candidateFrom(goal, start))
    .filter((candidate) => candidate !== undefined);
  candidates.sort((a, b) => a.back.length - b.back.length);
  return candidates[0];
}

function isAway({ semantics, needs, witness }: Goal, call: Call): boolean {
  const state = observedState(semantics, call);
  return call.ret < witness.last.call && state !== ILLEGAL && state !== needs;
}

/** Alternates between calls that show v and calls that show another state, taking the first to complete. */
function candidateFrom(goal: Goal, start: Call | undefined): Returned | undefined {
  const { semantics, witness, needs, setters: allSetters } = goal;
  const byEnd = [...witness.calls].sort((a, b) => a.ret - b.ret);
  const away: Call[] = start ? [start] : [];
  const back: Call[] = [];
  let isBack = false;
  let since = start ? start.ret : -1;
  for (const call of byEnd) {
    if (call.call <= since || call === witness.last) continue;
    const showsBack = semantics.needsOf(call.cls) === needs || observedState(semantics, call) === needs;
    if (!isBack && showsBack) {
      back.push(call);
      since = call.ret;
      isBack = true;
      // A call that consumes v shows both at once.
      if (!isAway(goal, call)) continue;
    } else if (!isBack || !isAway(goal, call)) continue;
    away.push(call);
    since = call.ret;
    isBack = false;
  }
  if (isBack) back.pop();
  const open = opened(goal, start);
  const isOpen = new Set(open);
  const stillSet = allSetters.filter((setter) => isOpen.has(setter));
  const first = start ? observedState(semantics, start) : semantics.init;
  const setters = stillSet.filter((setter) => isAble(semantics, setter, { open, first }));
  if (away.length === 0 || back.length + 1 <= setters.length) return undefined;
  const unable = stillSet.filter((setter) => !setters.includes(setter));
  return { kind: 'returned', needs, fromStart: start === undefined, away, back, setters, unable, allSetters };
}

/** The calls of the prefix, except the last, that may take effect after the start of the argument. */
function opened({ calls, witness }: Goal, start: Call | undefined): Call[] {
  const { last } = witness;
  return calls.filter(
    (call) => call !== last && call.call < last.ret && (start === undefined || call.ret >= start.call),
  );
}

/** False if a call needs a state that is not initial and that no pending call can set. */
function isAble(
  semantics: Semantics,
  call: Call,
  candidate: { open: readonly Call[]; first: number },
): boolean {
  const needs = semantics.needsOf(call.cls);
  if (needs === ILLEGAL || needs === candidate.first) return true;
  const open = candidate.open.filter((other) => other !== call);
  return open.some(
    (other) => semantics.setsOf(other.cls) === needs && isAble(semantics, other, { ...candidate, open }),
  );
}

function usedTwice({ semantics, witness, needs, setters }: Goal): Shape | undefined {
  const users = witness.calls.filter(({ cls }) => {
    const sets = semantics.setsOf(cls);
    return semantics.needsOf(cls) === needs && sets !== ILLEGAL && sets !== needs;
  });
  const times = setters.length + (needs === semantics.init ? 1 : 0);
  return users.length > times ? { kind: 'used-twice', needs, setters, users } : undefined;
}

function passed({ semantics, calls, witness }: ShapeInput): Passed | undefined {
  const { last } = witness;
  const isIncrement = ({ cls }: Call) => semantics.roleOf(cls)?.does === 'increment';
  const goesUp = calls.every(
    (call) => call.call > last.ret || semantics.isPure(call.cls) || isIncrement(call),
  );
  const totalOf = ({ cls }: Call) => {
    const role = semantics.roleOf(cls);
    return role?.does === 'count' ? role.total : Number.NaN;
  };
  if (!goesUp) return undefined;
  const before = witness.calls.filter((call) => call.ret < last.call);
  const [read] = before.filter((call) => totalOf(call) >= 0).sort((a, b) => totalOf(b) - totalOf(a));
  const increments = before.filter((call) => isIncrement(call) && (!read || call.call > read.ret));
  const start = read ? totalOf(read) : Number(semantics.model.init);
  if (read === undefined && increments.length === 0) return undefined;
  if (!(start + increments.length > totalOf(last))) return undefined;
  return { kind: 'passed', ...(read && { read }), increments };
}
