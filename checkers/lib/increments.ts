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

/**
 * Whether the counter model can judge the history without being told the initial value. The totals 1, 2, 3
 * show that the counter started at 0. Totals that repeat (5, 5) or leave a gap (5, 7) are wrong whatever the
 * initial value was. Totals such as 5, 6, 7 decide nothing, because they are right only if it was 4.
 */
export function hasDecisiveTotals(history: History): boolean {
  const counters = new Map<unknown, { attempts: number; totals: number[] }>();
  for (const { index, type, f, key, value } of history) {
    if (type !== 'invoke' || !isIncrement(f)) continue;
    const counter = counters.get(key) ?? { attempts: 0, totals: [] };
    counters.set(key, counter);
    const end = history.pairOf(index);
    const [outcome, total] = end < 0 ? ['info'] : [history.typeAt(end), history.valueAt(end)];
    if (outcome !== 'fail') counter.attempts += typeof value === 'number' ? value : 1;
    if (outcome === 'ok' && value === null && typeof total === 'number') counter.totals.push(total);
  }
  const all = [...counters.values()];
  for (const { attempts, totals } of all) {
    totals.sort((a, b) => a - b);
    const hasGap = totals.at(-1)! - totals[0]! >= attempts;
    if (hasGap || new Set(totals).size < totals.length) return true;
  }
  return all.length > 0 && all.every(({ totals }) => totals[0] === 1);
}
