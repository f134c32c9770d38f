/**
 * Logic shared by queues and stacks. An empty take only needs a moment that is critical for no value, so
 * empty takes are checked separately (Lee and Mathur, section 2). Takes of unknown values can only help, so
 * the history is first checked as if none took effect: if that passes, it is linearizable. Otherwise, only a
 * violation among values known to have been taken by other calls is conclusive.
 */
import { criticalCover } from './cover.ts';
import { ABSENT, type Decision, illegal, LEGAL } from './decision.ts';
import { isLifetimes, type Lifetimes, lifetimesOf, takenOnly } from './lifetimes.ts';
import type { Timeline } from './timeline.ts';

export interface RemovalOrder {
  /** Numbers of the values whose puts and takes contradict each other; empty if there are none. */
  contradiction(lives: Lifetimes): readonly number[];
  /** Called if the values that were certainly taken show no violation. If omitted, there is no verdict. */
  withUnknownTakes?(lives: Lifetimes): Decision | undefined;
}

export function checkCollection(timeline: Timeline, order: RemovalOrder): Decision | undefined {
  const lives = lifetimesOf(timeline);
  if (lives === undefined || !isLifetimes(lives)) return lives;
  const decision = checkLifetimes(lives, order);
  if (decision.legal || lives.unknownTakes.length === 0) return decision;
  const certain = checkLifetimes(takenOnly(lives), order);
  return certain.legal ? order.withUnknownTakes?.(lives) : certain;
}

function checkLifetimes(lives: Lifetimes, order: RemovalOrder): Decision {
  const values = order.contradiction(lives);
  if (values.length > 0) return illegal(callsOf(lives, values));
  return falselyEmpty(lives) ?? LEGAL;
}

/** All puts and takes of the values. */
export function callsOf({ put, take }: Lifetimes, values: readonly number[]): number[] {
  return values.flatMap((v) => (take[v] === ABSENT ? [put[v]!] : [put[v]!, take[v]!]));
}

/**
 * For each moment, the number of values certainly present. Zero for the last moment, which lies after the end
 * of the history: any remaining values can be taken then.
 */
export function criticalCounts({ timeline, count, putUntil, takeFrom }: Lifetimes): Int32Array {
  const counts = new Int32Array(timeline.end + 1);
  for (let v = 0; v < count; v++) {
    if (putUntil[v]! >= takeFrom[v]!) continue;
    counts[putUntil[v]!]!++;
    counts[takeFrom[v]!]!--;
  }
  for (let at = 1; at < counts.length; at++) counts[at]! += counts[at - 1]!;
  return counts;
}

function falselyEmpty(lives: Lifetimes): Decision | undefined {
  const { empties, timeline } = lives;
  if (empties.length === 0) return undefined;
  const { begins, returns } = timeline;
  // For each moment, the next one that is critical for no value. One always exists, after the end.
  const free = criticalCounts(lives);
  for (let at = free.length - 1; at >= 0; at--) free[at] = free[at] === 0 ? at : free[at + 1]!;
  const wrong = empties.find((position) => free[begins[position]!]! >= returns[position]!);
  if (wrong === undefined) return undefined;
  const span = { from: begins[wrong]!, until: returns[wrong]! };
  return illegal([wrong, ...callsOf(lives, criticalCover(lives, span))]);
}
