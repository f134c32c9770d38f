/** Parses counter updates and diagnoses values that cannot be interpreted. */
import type { History } from '../../src/index.ts';
import { eachClientOp } from '../lib/client-ops.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import { isIncrement } from '../lib/increments.ts';

/** The result of a read. JSON stores NaN and infinity as null, and a stored run must keep its verdict. */
export function outputAt(history: History, completion: number): unknown {
  const value = history.valueAt(completion) ?? null;
  return typeof value === 'number' && !Number.isFinite(value) ? null : value;
}

function isNumber(value: unknown): value is number {
  return typeof value === 'number' && Number.isFinite(value);
}

/** The delta of the operation invoked at this index; undefined if it does not change the counter. */
export function changeOf(history: History, index: number): number | undefined {
  const f = history.fAt(index);
  const value = history.valueAt(index);
  if (f === 'add' || f === 'add-and-get') return isNumber(value) ? value : undefined;
  if (!isIncrement(f) && f !== 'decrement') return undefined;
  const by = value ?? 1;
  if (!isNumber(by)) return undefined;
  return isIncrement(f) ? by : -by;
}

/** Returns an error message if an operation may change the counter by an unknown amount. */
export function inputErrorIn(history: History): string | undefined {
  let inputError: string | undefined;
  eachClientOp(history, ({ index, outcome }) => {
    if (inputError !== undefined || outcome === 'fail') return;
    const f = history.fAt(index);
    if (f !== 'read' && changeOf(history, index) === undefined) {
      const isKnown = f === 'add' || f === 'add-and-get' || isIncrement(f) || f === 'decrement';
      const takes = `takes ${formatValue(history.valueAt(index))}, which is not a number`;
      inputError = malformed({ index, f }, isKnown ? takes : 'may change the counter by an unknown amount');
    }
  });
  return inputError;
}
