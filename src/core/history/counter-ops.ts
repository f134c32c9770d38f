/** The operations of counters, with the totals that they returned. */
import type { History } from './history.ts';

export interface CounterOp {
  readonly f: string;
  /** What the operation adds to the counter: 0 for a read, and a negative number for a decrement. */
  readonly amount: number;
  readonly hasFailed: boolean;
  /** The counter's value after the operation, if the operation succeeded and returned that value. */
  readonly total: number | undefined;
}

/** The client operations of each key, in the order of their invocations. */
export function opsByCounter(history: History): CounterOp[][] {
  const counters = new Map<unknown, CounterOp[]>();
  for (const { index, type, process, f, key, value } of history) {
    if (type !== 'invoke' || process === 'nemesis') continue;
    const outcome = history.outcomeOf(index);
    // Any other operation with an argument may only repeat that argument in its completion.
    const returnsTotal = value === null || f === 'add-and-get';
    const result = returnsTotal && outcome === 'ok' ? history.valueAt(history.pairOf(index)) : undefined;
    const total = typeof result === 'number' ? result : undefined;
    if (!counters.has(key)) counters.set(key, []);
    counters.get(key)!.push({ f, amount: addedAmount(f, value), hasFailed: outcome === 'fail', total });
  }
  return [...counters.values()];
}

function addedAmount(f: string, argument: unknown): number {
  if (f === 'read') return 0;
  const size = typeof argument === 'number' ? argument : 1;
  return f === 'decrement' ? -size : size;
}
