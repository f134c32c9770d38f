/**
 * A range read spans keys, so the keys of its history are not independent. They move into the values, where
 * the model `kv` has them:
 * `put [key, value]`, `get key`, `cas [key, old, new]` and `range [from, to, limit]`.
 */

import { History, NONE } from '../core/history/history.ts';
import type { Op } from '../core/history/op.ts';
import { isRecord } from '../core/record.ts';
import { excerpt } from '../store/line-error.ts';
import { fieldNamed } from './field-names.ts';
import { EarlierLineError } from './line-order.ts';

type Entry = readonly [key: unknown, value: unknown];

/** The argument of a range as the parser gives it. */
type RangeArgument = readonly [
  from: unknown,
  to: unknown,
  more?: number | { limit: unknown; isInclusive: boolean },
];

export const BOUNDS_ADVICE = 'map the bounds with --fields lower=NAME,upper=NAME';

const STORE_FUNCTIONS: readonly unknown[] = ['get', 'put', 'append', 'delete', 'cas', 'range'];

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

/** A single bound may be either one, or a prefix. */
function isRangeArgument(value: unknown): boolean {
  if (!Array.isArray(value) || value.length === 1 || value.length > 3) return false;
  const more = value[2] ?? 0;
  return typeof more === 'number' || (isRecord(more) && 'isInclusive' in more);
}

/** Undefined unless the history is that of one store with ranges and separate keys. */
export function withKeysInValues(history: History, kindOf: (f: string) => unknown): History | undefined {
  if (history.keys.length === 0 || !history.fs.some((f) => kindOf(f) === 'range')) return undefined;
  const storeFunction = (f: string) =>
    kindOf(f) === 'read' ? 'get' : kindOf(f) === 'write' ? 'put' : kindOf(f);
  for (const { type, process, f, key, value } of history) {
    if (type !== 'invoke' || process === 'nemesis' || storeFunction(f) === 'range') continue;
    const hasItsShape = Array.isArray(value) === (storeFunction(f) === 'cas');
    if (!STORE_FUNCTIONS.includes(storeFunction(f)) || key === undefined || !hasItsShape) return undefined;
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
  const argument = ({ f, key, value }: Op): unknown => {
    const kind = storeFunction(f);
    if (kind === 'cas') return [text(key), ...(value as unknown[])];
    if (kind !== 'range') return kind === 'get' || kind === 'delete' ? text(key) : [text(key), value];
    if (value !== null && !isRangeArgument(value))
      throw new EarlierLineError(
        `the bounds of a range are ${excerpt(JSON.stringify(value))}, and not a pair; ${BOUNDS_ADVICE}`,
        1,
      );
    const [from = key ?? null, to = null, more] = (value ?? []) as unknown as RangeArgument;
    const { limit, isInclusive } = isRecord(more) ? more : { limit: more, isInclusive: false };
    const lower = from === null ? null : bound(from);
    const upper = to === null || to === '' ? null : bound(to) + (isInclusive ? '\0' : '');
    return Number(limit) > 0 ? [lower, upper, Number(limit)] : [lower, upper];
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
