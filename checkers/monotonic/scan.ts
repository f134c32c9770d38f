/** Scans a history event by event and dispatches its observations: counter values and rows. */

import { type History, TYPE } from '../../src/index.ts';
import { formatValue, malformed } from '../lib/findings.ts';
import { isIncrement } from '../lib/increments.ts';
import type { Response } from '../lib/malformed-responses.ts';
import type { Observations } from './observations.ts';
import { isCounts, type Snapshots } from './snapshots.ts';
import { isRow, type Tables } from './tables.ts';

interface Collectors {
  readonly observations: Observations;
  readonly tables: Tables;
  readonly snapshots: Snapshots;
}

/** Returns an error message if the history cannot be checked. */
export function scan(history: History, { observations, tables, snapshots }: Collectors): string | undefined {
  const takesKeys = returnsMaps(history);
  const { type } = history.columns();
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i)) continue;
    const inputError =
      type[i] === TYPE.invoke
        ? begin(history, i, observations, takesKeys)
        : end({ history, completion: i, observations, tables, snapshots });
    if (inputError !== undefined) return inputError;
  }
  return undefined;
}

/** If results are maps of counters, the argument of an increment is a key and not an amount. */
function returnsMaps(history: History): boolean {
  for (let i = 0; i < history.length; i++) {
    if (!history.isClient(i) || history.typeAt(i) !== 'ok' || history.fAt(i) === 'add') continue;
    if (history.valueAt(i) !== null) return isCounts(history.valueAt(i));
  }
  return false;
}

function begin(
  history: History,
  index: number,
  observations: Observations,
  takesKeys: boolean,
): string | undefined {
  const f = history.fAt(index);
  if (f === 'read' || f === 'add') {
    if (f === 'read') observations.begin(index);
    return undefined;
  }
  if (!isIncrement(f)) {
    if (history.outcomeOf(index) === 'fail') return undefined;
    return malformed({ index, f }, 'is not inc, add or read, and may decrease the value');
  }
  const amount = history.valueAt(index);
  if (!takesKeys && amount !== null && !(typeof amount === 'number' && amount > 0)) {
    return malformed(
      { index, f },
      `takes ${formatValue(amount)}, which is neither null nor a positive number`,
    );
  }
  observations.begin(index);
  return undefined;
}

interface End extends Collectors {
  readonly history: History;
  readonly completion: number;
}

function end({ history, completion, observations, tables, snapshots }: End): string | undefined {
  const index = history.pairOf(completion);
  const f = history.fAt(index);
  const isOk = history.typeAt(completion) === 'ok';
  if (!isOk) return undefined;
  const value = history.valueAt(completion);
  if (f === 'add') return value === null ? undefined : tables.added(index, value);
  if (isCounts(value)) {
    snapshots.add({ index, counts: value, isIncrement: isIncrement(f) });
    return undefined;
  }
  if (isIncrement(f)) {
    // If the invocation had an amount, the completion may just echo it.
    const isNumber = typeof value === 'number' && history.valueAt(index) === null;
    if (isNumber) observations.end({ index, completion, number: value, isOwn: true });
    return undefined;
  }
  if (f !== 'read') return undefined;
  if (Array.isArray(value)) return tables.read({ index, list: value });
  // Most stores have no value for a counter before its first increment.
  if (value === null) {
    observations.end({ index, completion, number: 0, isOwn: false });
    return undefined;
  }
  if (typeof value !== 'number' || !Number.isFinite(value)) {
    const problem = `returned ${formatValue(value)}, which is neither a number nor a list of rows`;
    return malformed({ index, f }, problem);
  }
  observations.end({ index, completion, number: value, isOwn: false });
  return undefined;
}

export function isMalformed({ f, value }: Response): boolean {
  if (value === null) return false;
  if (f === 'add') return !isRow(value);
  if (f !== 'read' || isCounts(value)) return false;
  return Array.isArray(value) ? !value.every(isRow) : !Number.isFinite(value);
}
