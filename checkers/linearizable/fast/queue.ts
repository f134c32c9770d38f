/**
 * Linearizability of a FIFO queue with distinct values (Henzinger, Sezgin and Vafeiadis, "Aspect-oriented
 * linearizability proofs", CONCUR 2013). A history is linearizable iff every value is put before it is taken,
 * no value is taken twice, no take finds the queue empty while it must hold a value, and no value is
 * overtaken: if put(a) returns before put(b) is invoked, take(b) must not return before take(a) is invoked.
 * Linear: for each tick, compute the earliest return among takes whose puts are invoked at or after it.
 *
 * A take of an unknown value can only help a value that would otherwise remain in the queue and be overtaken.
 * It must be invoked before the overtaker's take returns, and removes at most one value. A take that meets an
 * earlier deadline also meets a later one, so the k-th earliest deadline must follow the invocation of the
 * k-th take.
 */

import { callsOf, checkCollection } from './collection.ts';
import { type Decision, illegal, LEGAL } from './decision.ts';
import { isTakenForCertain, type Lifetimes } from './lifetimes.ts';
import type { Timeline } from './timeline.ts';

const NO_CALL = -1;

export function checkQueue(timeline: Timeline): Decision | undefined {
  return checkCollection(timeline, { contradiction: overtaken, withUnknownTakes: checkVanished });
}

/** For each tick, the first value taken among those whose puts are invoked at or after it, or `NO_CALL`. */
function firstTaken({ timeline, count, putFrom, takeUntil }: Lifetimes): Int32Array {
  const first = new Int32Array(timeline.end + 1).fill(NO_CALL);
  for (let v = 0; v < count; v++) first[putFrom[v]!] = v;
  for (let tick = timeline.end - 1; tick >= 0; tick--) {
    const here = first[tick]!;
    const later = first[tick + 1]!;
    if (here === NO_CALL || (later !== NO_CALL && takeUntil[later]! < takeUntil[here]!)) first[tick] = later;
  }
  return first;
}

function overtaken(lives: Lifetimes): readonly number[] {
  const { count, putUntil, takeFrom, takeUntil } = lives;
  const first = firstTaken(lives);
  for (let v = 0; v < count; v++) {
    const other = first[putUntil[v]!]!;
    if (other !== NO_CALL && takeUntil[other]! < takeFrom[v]!) return [v, other];
  }
  return [];
}

interface Deadline {
  readonly value: number;
  readonly overtaker: number;
  readonly until: number;
}

/** Values with no definite take that would be overtaken must have been removed in time by unknown takes. */
function checkVanished(lives: Lifetimes): Decision | undefined {
  // An empty take requires further removals at a moment of its choosing, which this procedure cannot decide.
  if (lives.empties.length > 0) return undefined;
  const { unknownTakes, timeline } = lives;
  const deadlines = deadlinesOf(lives);
  const short = deadlines.findIndex(({ until }, k) => {
    const take = unknownTakes[k];
    return take === undefined || timeline.begins[take]! > until;
  });
  if (short < 0) return LEGAL;
  const inTime = unknownTakes.slice(0, short);
  const values = deadlines.slice(0, short + 1).flatMap(({ value, overtaker }) => [value, overtaker]);
  return illegal([...inTime, ...callsOf(lives, values)]);
}

/** Values that some take must have removed, sorted by deadline tick. */
function deadlinesOf(lives: Lifetimes): Deadline[] {
  const { count, putUntil, takeFrom, takeUntil } = lives;
  const first = firstTaken(lives);
  const deadlines: Deadline[] = [];
  for (let value = 0; value < count; value++) {
    if (isTakenForCertain(lives, value)) continue;
    const overtaker = first[putUntil[value]!]!;
    if (overtaker === NO_CALL || takeUntil[overtaker]! >= takeFrom[value]!) continue;
    deadlines.push({ value, overtaker, until: takeUntil[overtaker]! });
  }
  return deadlines.sort((a, b) => a.until - b.until);
}
