/**
 * A range read spans keys, so the keys of its history are not independent. They move into the values, where
 * the model `kv` has them: `put [key, value]`, `get key` and `range [from, to]`.
 */

import { History, NONE } from '../core/history/history.ts';
import type { Op } from '../core/history/op.ts';
import { excerpt } from '../store/line-error.ts';
import { isRecord } from '../store/op-parser.ts';
import { fieldNamed } from './field-names.ts';
import { EarlierLineError } from './line-order.ts';

type Entry = readonly [key: unknown, value: unknown];

/** The argument of a range as the parser gives it. */
type RangeArgument = readonly [from: unknown, to: unknown, more?: { limit: unknown; isInclusive: boolean }];

export const BOUNDS_ADVICE = 'map the bounds with --fields lower=NAME,upper=NAME';

const STORE_FUNCTIONS: readonly unknown[] = ['get', 'put', 'append', 'delete', 'range'];

/** The entries of a map, of a list of pairs, or of a list of records with a key and a value. */
export function rangeEntries(result: unknown): Entry[] | undefined {
  if (!Array.isArray(result)) return isRecord(result) ? Object.entries(result) : undefined;
  const entries = result.map((each) =>
    isRecord(each)
      ? ['key', 'value'].map(
          (field) => Object.entries(each).find(([name]) => fieldNamed(name) === field)?.[1],
        )
      : each,
  );
  const isEntry = (each: unknown) => Array.isArray(each) && each.length === 2 && !each.includes(undefined);
  return entries.every(isEntry) ? entries : undefined;
}

/** Undefined unless the history is that of one store with ranges and separate keys. */
export function withKeysInValues(history: History, kindOf: (f: string) => unknown): History | undefined {
  if (history.keys.length === 0 || !history.fs.some((f) => kindOf(f) === 'range')) return undefined;
  const storeFunction = (f: string) =>
    kindOf(f) === 'read' ? 'get' : kindOf(f) === 'write' ? 'put' : kindOf(f);
  for (const { type, process, f, key, value } of history) {
    if (type !== 'invoke' || process === 'nemesis' || storeFunction(f) === 'range') continue;
    if (!STORE_FUNCTIONS.includes(storeFunction(f)) || key === undefined || Array.isArray(value))
      return undefined;
  }
  // The model compares keys as text, in which numbers need equal lengths to keep their order.
  const areNumbers = history.keys.every((key) => typeof key === 'number');
  const digits = areNumbers
    ? history.keys.reduce((most: number, key) => Math.max(most, String(key).length), 0)
    : 0;
  const text = (key: unknown) => String(key).padStart(digits, '0');
  const bound = (key: unknown) =>
    areNumbers && String(key).length > digits ? `${'9'.repeat(digits)}\0` : text(key);
  const entriesAt = (index: number) =>
    index === NONE || history.typeAt(index) !== 'ok'
      ? undefined
      : rangeEntries(history.valueAt(index) ?? [])?.map(([key, value]): Entry => [text(key), value]);
  const argument = ({ index, f, key, value }: Op): unknown => {
    const kind = storeFunction(f);
    if (kind !== 'range') return kind === 'get' || kind === 'delete' ? text(key) : [text(key), value];
    if (value !== null && !Array.isArray(value))
      throw new EarlierLineError(
        `the bounds of a range are ${excerpt(JSON.stringify(value))}, and not a pair; ${BOUNDS_ADVICE}`,
        1,
      );
    const [from = key ?? null, to = null, more] = (value ?? []) as unknown as RangeArgument;
    const keys = entriesAt(history.pairOf(index))?.map(([each]) => each as string) ?? [];
    const lower = from === null ? null : bound(from);
    const upper = to === null || to === '' ? null : bound(to) + (more?.isInclusive ? '\0' : '');
    // A range that has reached its limit says nothing about the keys after its last one.
    const reached = keys.length > 0 && keys.length === more?.limit ? `${keys.sort().at(-1)}\0` : upper;
    return [lower, upper !== null && upper < reached! ? upper : reached];
  };
  const joined = new History();
  for (const op of history) {
    if (op.process === 'nemesis') {
      joined.append(op);
      continue;
    }
    const { key: _, ...rest } = op;
    const f = storeFunction(op.f) as string;
    let value = op.type === 'invoke' ? argument(op) : joined.valueAt(history.pairOf(op.index));
    if (op.type === 'ok' && f === 'get') value = op.value;
    if (op.type === 'ok' && f === 'range') value = entriesAt(op.index) ?? op.value;
    joined.append({ ...rest, f, value });
  }
  return joined;
}
