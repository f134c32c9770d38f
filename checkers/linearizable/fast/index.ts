/**
 * Polynomial-time linearizability procedures for unambiguous histories: each value is inserted once, so a
 * read identifies the write it saw. The general search is exponential in the worst case. If a history does
 * not meet a procedure's preconditions, the procedure gives no verdict and the search decides. The framework
 * is "decrease and conquer" (Lee and Mathur, OOPSLA 2025): repeatedly remove a value whose removal does not
 * make the history easier to linearize, until none is left. For most objects below, this reduces to a
 * condition on pairs of operations or on single operations.
 *
 * An indeterminate call is dropped if nothing depends on it: a linearization of the other calls is then valid
 * for the whole history. Each procedure documents how it treats the remaining indeterminate calls.
 */
import type { Discipline, Role } from '../../lib/models/model.ts';
import type { Call } from '../calls.ts';
import { isMandatory } from '../calls.ts';
import type { Semantics } from '../semantics.ts';
import { ValueCodes } from '../value-codes.ts';
import { checkAppendList } from './append-list.ts';
import { checkCounter } from './counter.ts';
import type { Decision } from './decision.ts';
import { checkPriorityQueue } from './priority-queue.ts';
import { checkQueue } from './queue.ts';
import { checkRegister } from './register.ts';
import { checkSet, openCallsOfSet } from './set.ts';
import { checkStack } from './stack.ts';
import { type Timeline, timelineOf } from './timeline.ts';

export interface FastVerdict {
  /** The procedure that decided: `register-zones`, `fifo-queue`, … */
  readonly procedure: string;
  readonly legal: boolean;
  /** If illegal: positions in `calls` of a small subset that is not linearizable on its own. */
  readonly culprits?: readonly number[];
  /** True if no culprit can be removed; otherwise minimality is unknown. */
  readonly isMinimal?: boolean;
  /**
   * Positions of the other calls that involve the culprits' values. No call outside this set can make the
   * culprits, or any subset of them, legal. The helpers cannot either while all culprits are present.
   */
  readonly helpers?: readonly number[];
}

interface Procedure {
  readonly name: string;
  decide(timeline: Timeline): Decision | undefined;
}

const REGISTER: Procedure = { name: 'register-zones', decide: checkRegister };

const COLLECTIONS: Readonly<Record<Discipline, Procedure>> = {
  oldest: { name: 'fifo-queue', decide: checkQueue },
  newest: { name: 'stack', decide: checkStack },
  smallest: { name: 'priority-queue', decide: checkPriorityQueue },
  set: { name: 'set', decide: checkSet },
  list: { name: 'append-list', decide: checkAppendList },
  counter: { name: 'unit-counter', decide: checkCounter },
};

/** Checks calls given in invocation order. Undefined if no procedure applies. */
export function checkFast(semantics: Semantics, calls: readonly Call[]): FastVerdict | undefined {
  const { collection } = semantics.model;
  const { name, decide } = collection ? COLLECTIONS[collection.discipline] : REGISTER;
  const timeline = timelineOf(semantics, calls);
  const decision = decide(timeline);
  if (decision === undefined || decision.legal) return decision && { procedure: name, legal: true };
  const { culprits, isMinimal = false } = decision;
  return { procedure: name, legal: false, culprits, isMinimal, helpers: helpersOf(timeline, culprits) };
}

export interface Settled {
  readonly procedure: string;
  /** Calls that remain to be checked. */
  readonly open: readonly Call[];
}

/**
 * Checks all independent parts of an object in one pass, leaving open the parts that are illegal or do not
 * meet the preconditions. Undefined if no procedure applies.
 */
export function settleParts(semantics: Semantics, calls: readonly Call[]): Settled | undefined {
  const { collection, footprint } = semantics.model;
  if (collection?.discipline !== 'set' || footprint === undefined) return undefined;
  const open = openCallsOfSet(timelineOf(semantics, calls));
  return open && { procedure: COLLECTIONS.set.name, open };
}

/**
 * Culprits are minimized later, and removing one can make another call relevant: an indeterminate take
 * matters once no other call is known to have taken the value. This module finds those calls, the culprits'
 * helpers: every call that may have affected the culprits' values before the last culprit returned.
 */
function helpersOf(timeline: Timeline, culprits: readonly number[]): number[] {
  const { semantics, calls, begins, returns } = timeline;
  const role = (position: number) => semantics.roleOf(calls[position]!.cls);
  const values = new ValueCodes();
  let last = 0;
  for (const position of culprits) {
    for (const value of valuesOf(role(position))) values.code(value);
    if (isMandatory(calls[position]!)) last = Math.max(last, returns[position]!);
  }
  const blamed = values.values.length;
  const known = new Set(culprits);
  return [...calls.keys()].filter((position) => {
    if (known.has(position) || begins[position]! > last || semantics.isPure(calls[position]!.cls))
      return false;
    const did = role(position);
    if (did?.does === 'remove-any' || did?.does === 'increment') return true;
    return valuesOf(did).some((value) => values.code(value) < blamed);
  });
}

function valuesOf(role: Role | null): readonly unknown[] {
  return role && 'value' in role ? [role.value] : [];
}
