/**
 * Compares two states of one of the user's records. No value shows whether its change is harmless: 1 → 3 may
 * be a count or a status. Only the experiments of `RecordWatch` and `SideEffects` can excuse a change.
 */
import { jsonText } from '../../exact-number.ts';
import { isObject } from '../../template.ts';
import { dotted, leavesIn, type Path } from '../learn/json-search.ts';

export interface FieldChange {
  readonly path: Path;
  /** The path, without positions in lists. */
  readonly field: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** Long enough for a clock that counts seconds to move, and for a replica to catch up. */
export const CONFIRMATION_MS = 1100;

const TIME = /^(\d{4}-\d\d-\d\d([T ]\d\d:\d\d.*)?|\w{3},? .*\d\d:\d\d:\d\d.*)$/;
const AGE = /\b(ago|just now|from now)$|^(in |about )?\d+ ?(m?s|sec|second|min|minute|h|hour|day)s?\b/i;
const LINK = /^(https?:\/)?\/\S*$/;
/** A UUID, a hash or a token. */
const OPAQUE = /^(?=.*\d)\S{16,}$/;
const EPOCH_S_MIN = 1e9;

export function isSame(a: unknown, b: unknown): boolean {
  return jsonText(a ?? null) === jsonText(b ?? null);
}

export function fieldChanges(before: unknown, after: unknown, path: Path = []): FieldChange[] {
  if (isSame(before, after)) return [];
  if (isObject(before) && isObject(after))
    return Object.keys({ ...before, ...after }).flatMap((name) =>
      fieldChanges(before[name], after[name], [...path, name]),
    );
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.flatMap((each, i) => fieldChanges(each, after[i], [...path, i]));
  return [{ path, field: dotted(path.filter((name) => typeof name === 'string')), before, after }];
}

/** Like `fieldChanges`, for readings that may have failed or found no record. */
export function changesBetween(before: unknown, after: unknown): FieldChange[] {
  return before && after ? fieldChanges(before, after) : [];
}

/** Whether one of the names is the field, or an object that contains it. */
export function isAmong(field: string, names: readonly string[]): boolean {
  return names.some((name) => `${field}.`.startsWith(`${name}.`));
}

/** What a seed script would make again: the record without the values that differ at each start. */
export function contentOf(record: unknown, idPath: string | undefined): string {
  const varies = (value: unknown): boolean =>
    Number(value) >= EPOCH_S_MIN || [TIME, AGE, LINK, OPAQUE].some((kind) => kind.test(String(value)));
  const leaves = leavesIn(record).filter(({ path }) => dotted(path) !== idPath);
  return jsonText(leaves.map(({ path, value }) => [dotted(path), varies(value) ? '*' : value]));
}
