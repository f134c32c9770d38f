/** Scans a history event by event and dispatches its observations: counter values and rows. */
import { type History, TYPE } from '../../src/index.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import type { Observations } from './observations.ts';
import type { Tables } from './tables.ts';

/** Returns an error message if the history cannot be checked. */
export function scan(history: History, observations: Observations, tables: Tables): string | undefined {
  const { type } = history.columns();
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i)) continue;
    const inputError =
      type[i] === TYPE.invoke
        ? begin(history, i, observations)
        : end({ history, completion: i, observations, tables });
    if (inputError !== undefined) return inputError;
  }
  return undefined;
}

function begin(history: History, index: number, observations: Observations): string | undefined {
  const f = history.fAt(index);
  if (f === 'read' || f === 'add') {
    if (f === 'read') observations.begin(index);
    return undefined;
  }
  if (f !== 'inc') {
    if (history.outcomeOf(index) === 'fail') return undefined;
    return malformed({ index, f }, 'is not inc, add or read, and may decrease the value');
  }
  const amount = history.valueAt(index);
  if (amount !== null && !(typeof amount === 'number' && amount > 0)) {
    return malformed(
      { index, f },
      `takes ${formatValue(amount)}, which is neither null nor a positive number`,
    );
  }
  observations.begin(index);
  return undefined;
}

interface End {
  readonly history: History;
  readonly completion: number;
  readonly observations: Observations;
  readonly tables: Tables;
}

function end({ history, completion, observations, tables }: End): string | undefined {
  const index = history.pairOf(completion);
  const f = history.fAt(index);
  const isOk = history.typeAt(completion) === 'ok';
  if (!isOk) return undefined;
  const value = history.valueAt(completion);
  if (f === 'add') return value === null ? undefined : tables.added(index, value);
  if (f === 'inc') {
    // If the invocation had an amount, the completion may just echo it.
    const isNumber = typeof value === 'number' && history.valueAt(index) === null;
    if (isNumber) observations.end({ index, completion, number: value, isOwn: true });
    return undefined;
  }
  if (f !== 'read') return undefined;
  if (Array.isArray(value)) return tables.read({ index, list: value });
  if (typeof value !== 'number' || !Number.isFinite(value)) {
    return malformed(
      { index, f },
      `returned ${formatValue(value)}, which is neither a number nor a list of rows`,
    );
  }
  observations.end({ index, completion, number: value, isOwn: false });
  return undefined;
}
