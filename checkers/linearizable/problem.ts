/**
 * The calls of one part, laid out for the search. Pending calls share a small set of slots that are reused
 * when a call returns, so the set of linearized calls takes a few bits however long the history is. Strict,
 * blind and pure calls have separate slots. Indeterminate calls have no slot: equivalent ones are
 * interchangeable, so only the number used per group matters.
 */
import type { OpKind } from '../lib/models/model.ts';
import { type Call, isMandatory, NEVER } from './calls.ts';
import { type Events, eventsOf } from './events.ts';
import { type Quotient, type QuotientInput, quotientOf } from './quotient.ts';
import { ILLEGAL, type Semantics } from './semantics.ts';

export const NO_SLOT = -1;
export const NO_GROUP = -1;
const UNKNOWN = -1;

/**
 * Words of a configuration: bit sets of linearized strict, blind and pure calls, and of blind calls that may
 * count as linearized because a later call hides them.
 */
export interface Layout {
  readonly strictWords: number;
  readonly blindWords: number;
  readonly pureWords: number;
  /** 0 if no call can hide another. */
  readonly freeWords: number;
  /**
   * For each group, the group of blind calls with the same resulting state, which can substitute for it;
   * `NO_GROUP` if there is none.
   */
  readonly standIns: Int32Array;
}

export interface Problem extends Events, Layout {
  readonly semantics: Semantics;
  readonly quotient: Quotient;
  /** In invocation order, without irrelevant calls. */
  readonly calls: readonly Call[];
  /** A representative class for each call. */
  readonly cls: Int32Array;
  /** A pending call's bit: strict calls first, then blind ones, then pure ones. */
  readonly slot: Int32Array;
  /** The group of an indeterminate call; `NO_GROUP` for the others. */
  readonly group: Int32Array;
  /** Members of each group in invocation order. Groups that are legal in every state come last. */
  readonly groups: readonly (readonly number[])[];
}

export function problemOf(semantics: Semantics, all: readonly Call[]): Problem {
  const calls = relevantCalls(semantics, all);
  const events = eventsOf(calls);
  const input = { semantics, calls, ...events, eventCount: events.events.length };
  const quotient = quotientOf(input);
  const cls = meaningsOf(semantics, calls, quotient);
  return {
    semantics,
    calls,
    quotient,
    cls,
    ...events,
    ...groupsOf(semantics, calls, cls),
    ...slotsOf({ semantics, calls, ...events }),
  };
}

/**
 * Omits indeterminate calls that cannot help: pure ones, and those that set a state that no call needs. The
 * latter applies only if needs are exact; a failed cas accepts any other value.
 */
function relevantCalls(semantics: Semantics, all: readonly Call[]): readonly Call[] {
  if (all.every(isMandatory)) return all;
  const needed = new Set<number>();
  let known = true;
  for (const { cls } of all) {
    known &&= semantics.hasEffect(cls) && semantics.deniesOf(cls) === ILLEGAL;
    needed.add(semantics.needsOf(cls));
  }
  return all.filter((call) => {
    if (isMandatory(call)) return true;
    return !semantics.isPure(call.cls) && (!known || needed.has(semantics.setsOf(call.cls)));
  });
}

/**
 * Replaces each class by the first equivalent one. If effects are exact, calls that set unobserved states are
 * equivalent, so a hundred writes of values that were never read form one group.
 */
function meaningsOf(semantics: Semantics, calls: readonly Call[], quotient: Quotient): Int32Array {
  const meanings = new Map<string, number>();
  const byClass = new Int32Array(semantics.classCount).fill(UNKNOWN);
  const of = new Int32Array(calls.length);
  for (let i = 0; i < calls.length; i++) {
    const { cls } = calls[i]!;
    if (byClass[cls] === UNKNOWN) byClass[cls] = meaningOf(cls);
    of[i] = byClass[cls]!;
  }
  return of;

  function meaningOf(cls: number): number {
    const sets = semantics.setsOf(cls);
    if (sets === ILLEGAL || quotient.mentions(sets)) return cls;
    const text = `${semantics.needsOf(cls)} ${semantics.deniesOf(cls)}`;
    const meaning = meanings.get(text) ?? cls;
    meanings.set(text, meaning);
    return meaning;
  }
}

/** The search tries groups in order, and so saves the calls that can substitute for others until last. */
function groupsOf(semantics: Semantics, calls: readonly Call[], cls: Int32Array) {
  const byClass = new Map<number, number[]>();
  for (let i = 0; i < calls.length; i++) {
    if (isMandatory(calls[i]!)) continue;
    const members = byClass.get(cls[i]!);
    if (members) members.push(i);
    else byClass.set(cls[i]!, [i]);
  }
  const classes = [...byClass.keys()];
  const inOrder = [
    ...classes.filter((each) => !semantics.overwrites(each)),
    ...classes.filter((each) => semantics.overwrites(each)),
  ];
  const groups = inOrder.map((each) => byClass.get(each)!);
  const group = new Int32Array(calls.length).fill(NO_GROUP);
  groups.forEach((members, code) => {
    for (const i of members) group[i] = code;
  });
  return { group, groups, standIns: standInsOf(semantics, inOrder) };
}

/** Per group, given the groups' classes. */
function standInsOf(semantics: Semantics, classes: readonly number[]): Int32Array {
  const bySet = new Map<number, number>();
  classes.forEach((cls, group) => {
    if (semantics.overwrites(cls)) bySet.set(semantics.setsOf(cls), group);
  });
  return new Int32Array(classes.map((cls) => bySet.get(semantics.setsOf(cls)) ?? NO_GROUP));
}

/** Allocates the lowest free number. */
class Slots {
  count = 0;
  readonly #free: number[] = [];

  take(): number {
    return this.#free.pop() ?? this.count++;
  }

  give(slot: number): void {
    this.#free.push(slot);
  }

  get words(): number {
    return Math.ceil(this.count / 32);
  }
}

const KINDS: Readonly<Record<OpKind, number>> = { strict: 0, blind: 1, pure: 2 };

function slotsOf({ semantics, calls, events, returns }: Omit<QuotientInput, 'eventCount'> & Events) {
  const slot = new Int32Array(calls.length).fill(NO_SLOT);
  const kind = new Uint8Array(calls.length);
  let overwrites = false;
  for (let i = 0; i < kind.length; i++) {
    const { cls } = calls[i]!;
    kind[i] = KINDS[semantics.kindOf(cls)];
    overwrites ||= semantics.overwrites(cls);
  }
  const slots = [new Slots(), new Slots(), new Slots()] as const;
  const [strict, blind, pure] = slots;
  for (let at = 0; at < events.length; at++) {
    const event = events[at]!;
    const i = event < 0 ? ~event : event;
    if (returns[i] === NEVER) continue;
    if (event < 0) slots[kind[i]!]!.give(slot[i]!);
    else slot[i] = slots[kind[i]!]!.take();
  }
  const offsets = [0, 32 * strict.words, 32 * (strict.words + blind.words)];
  for (let i = 0; i < slot.length; i++) if (slot[i] !== NO_SLOT) slot[i]! += offsets[kind[i]!]!;
  return {
    slot,
    strictWords: strict.words,
    blindWords: blind.words,
    pureWords: pure.words,
    freeWords: blind.count > 1 && overwrites ? blind.words : 0,
  };
}
