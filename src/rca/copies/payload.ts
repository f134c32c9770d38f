/** Finds the number or text that a write stores, within the value of its operation. */
import type { History } from '../../core/history/history.ts';
import type { Key } from '../../core/history/op.ts';

export type Leaf = number | string;
export type ValuePath = readonly (number | string)[];

export interface Payload {
  /** The history index of the write's invocation. */
  readonly op: number;
  readonly key: Key | undefined;
  readonly value: Leaf;
  /** Where the operation's value has the payload. */
  readonly path: ValuePath;
}

/**
 * The payload comes last in a value, as in `3`, `[2, 3]` and `["append", 7, 3]`. Of a transaction, only the
 * steps on the key count. If the checker has named the value, a payload that equals `id` is preferred.
 */
export function findPayload(
  history: History,
  op: number,
  key: Key | undefined,
  id?: unknown,
): Payload | undefined {
  const value = history.valueAt(op);
  const ownKey = history.keyAt(op);
  const isTransaction = ownKey === undefined && Array.isArray(value) && value.every(Array.isArray);
  const places = isTransaction
    ? value.flatMap((step: unknown[], i) =>
        isLeaf(step.at(-1)) && step.length > 2 && (key === undefined || step[1] === key)
          ? { value: step.at(-1) as Leaf, path: [i, step.length - 1] }
          : [],
      )
    : placesIn(value);
  const place = places.findLast((each) => each.value === id) ?? places.at(-1);
  return place && { op, key: ownKey ?? key, ...place };
}

export function leavesOf(value: unknown): Leaf[] {
  return placesIn(value).map((place) => place.value);
}

export function placesIn(value: unknown, path: ValuePath = []): Pick<Payload, 'value' | 'path'>[] {
  if (isLeaf(value)) return [{ value, path }];
  if (typeof value !== 'object' || value === null) return [];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  return entries.flatMap(([name, each]) => placesIn(each, [...path, name]));
}

/** A copy of the value that has `leaf` at the path. */
export function withLeaf(value: unknown, [name, ...rest]: ValuePath, leaf: Leaf): unknown {
  if (name === undefined) return leaf;
  if (Array.isArray(value)) return value.with(name as number, withLeaf(value[name as number], rest, leaf));
  const fields = value as Record<string, unknown>;
  return { ...fields, [name]: withLeaf(fields[name], rest, leaf) };
}

function isLeaf(value: unknown): value is Leaf {
  return typeof value === 'number' || typeof value === 'string';
}
