/** Increments of a counter, which tests name `inc` or `increment`. */
import type { History } from '../../src/index.ts';

export function isIncrement(f: string): boolean {
  return f === 'inc' || f === 'increment';
}

/** A smaller excess is more likely to come from increments that were applied repeatedly. */
const EXCESS_RATIO = 10;

/** True if the first number returned far exceeds all the increments of the history, as in an excerpt. */
export function startsAboveZero(history: History): boolean {
  let total = 0;
  let first: unknown;
  for (const { index, type, process, f, value } of history) {
    if (process === 'nemesis') continue;
    if (f !== 'read' && !isIncrement(f)) return false;
    if (type === 'invoke' && f !== 'read') total += typeof value === 'number' ? value : 1;
    if (type === 'ok' && history.valueAt(history.pairOf(index)) === null) first ??= value;
    if (typeof first === 'number' && first <= EXCESS_RATIO * total) return false;
  }
  return typeof first === 'number';
}

/** True if two increments without an argument returned the same total of one counter. */
export function repeatsTotal(history: History): boolean {
  const totals = new Set<string>();
  for (const { index, type, f, key, value } of history) {
    if (type !== 'ok' || !isIncrement(f) || typeof value !== 'number') continue;
    if (history.valueAt(history.pairOf(index)) !== null) continue;
    const total = JSON.stringify([key, value]);
    if (totals.has(total)) return true;
    totals.add(total);
  }
  return false;
}
