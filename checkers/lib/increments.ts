/** Increments of a counter, which tests name `inc` or `increment`. */
import { type History, opsByCounter } from '../../src/index.ts';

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

/**
 * Whether the counter model can check the history without a given initial value. The totals 1, 2, 3
 * show that the counter started at 0. Totals that repeat (5, 5) or leave a gap (5, 7) are wrong whatever the
 * initial value was. Totals such as 5, 6, 7 decide nothing, because they are right only if it was 4.
 */
export function hasDecisiveTotals(history: History): boolean {
  const lowestTotals: (number | undefined)[] = [];
  for (const ops of opsByCounter(history)) {
    const increments = ops.filter(({ f }) => isIncrement(f));
    if (increments.length === 0) continue;
    const attempts = increments.reduce((sum, { amount, hasFailed }) => sum + (hasFailed ? 0 : amount), 0);
    const totals = increments.flatMap(({ total }) => total ?? []).sort((a, b) => a - b);
    const hasGap = totals.at(-1)! - totals[0]! >= attempts;
    if (hasGap || new Set(totals).size < totals.length) return true;
    lowestTotals.push(totals[0]);
  }
  return lowestTotals.length > 0 && lowestTotals.every((total) => total === 1);
}
