/**
 * Compares two states of one of the user's records. Many fields move although the user has lost nothing:
 *
 *   seenAt: 10:00 → 10:05, age: '1 minute ago' → '2 minutes ago', link: '/a?sig=x' → '/a?sig=y'   drift
 *   posts: 3 → 5, position: 1 → 3                                                                growth
 *   lastPost: 'Hello' → 'kqzvb17', which has a mark of the run                                   echo
 *   revoked: false → true, revokedAt: null → 10:05, stock: 9 → 7, isDefault: 1 → 0               edit
 *
 * A field of the example holds what a client wrote, so each of its changes is an edit.
 */
import { jsonText } from '../../exact-number.ts';
import { isObject } from '../../template.ts';
import { fieldName } from '../learn/existing-records.ts';
import { dotted, leavesIn, type Path } from '../learn/json-search.ts';

export interface FieldChange {
  /** The path, without positions in lists. */
  readonly field: string;
  readonly before: unknown;
  readonly after: unknown;
  readonly kind: 'drift' | 'growth' | 'echo' | 'edit';
}

export interface FieldRules {
  /** The names of the example's fields. */
  readonly written: ReadonlySet<string>;
  isTagged(value: unknown): boolean;
}

const TIME = /^(\d{4}-\d\d-\d\d([T ]\d\d:\d\d.*)?|\w{3},? .*\d\d:\d\d:\d\d.*)$/;
const AGE = /\b(ago|just now|from now)$|^(in |about )?\d+ ?(m?s|sec|second|min|minute|h|hour|day)s?\b/i;
const LINK = /^(https?:\/)?\/\S*$/;
/** A UUID, a hash or a token. */
const OPAQUE = /^(?=.*\d)\S{16,}$/;
const EPOCH_S_MIN = 1e9;

export function fieldChanges(
  before: unknown,
  after: unknown,
  rules: FieldRules,
  path: Path = [],
): FieldChange[] {
  if (jsonText(before ?? null) === jsonText(after ?? null)) return [];
  const isWritten = rules.written.has(fieldName(path));
  const change = (kind: FieldChange['kind']): FieldChange[] => [{ field: dotted(path), before, after, kind }];
  if (path.length > 0 && !isWritten && hasTag(after, rules) && !hasWrittenField(path, after, rules))
    return change(Array.isArray(after) ? 'drift' : 'echo');
  if (isObject(before) && isObject(after))
    return Object.keys({ ...before, ...after }).flatMap((name) =>
      fieldChanges(before[name], after[name], rules, [...path, name]),
    );
  if (!Array.isArray(before) || !Array.isArray(after))
    return change(isWritten ? 'edit' : kindOf(before, after));
  // A list of related records may gain items, and need not keep its order.
  const now = new Set(after.map((each) => jsonText(each)));
  const isKept = before.every((each) => now.has(jsonText(each)));
  if (isKept) return change(isWritten && after.length > before.length ? 'edit' : 'drift');
  if (before.length !== after.length) return change('edit');
  return before.flatMap((each, i) => fieldChanges(each, after[i], rules, path));
}

export function hasTag(data: unknown, { isTagged }: FieldRules): boolean {
  return leavesIn(data).some(({ value }) => isTagged(value));
}

/** What a seed script would make again: the record without the values that differ at each start. */
export function contentOf(record: unknown, idPath: string | undefined): string {
  const varies = (value: unknown): boolean =>
    Number(value) >= EPOCH_S_MIN || [TIME, AGE, LINK, OPAQUE].some((kind) => kind.test(String(value)));
  const leaves = leavesIn(record).filter(({ path }) => dotted(path) !== idPath);
  return jsonText(leaves.map(({ path, value }) => [dotted(path), varies(value) ? '*' : value]));
}

export function isTime(value: unknown): boolean {
  return typeof value === 'string' ? TIME.test(value) : Number(value) >= EPOCH_S_MIN;
}

/** An envelope such as `attributes` holds the record's own fields. An embedded record has an id. */
function hasWrittenField(path: Path, data: unknown, { written }: FieldRules): boolean {
  return path.length === 1 && isObject(data) && !('id' in data) && [...written].every((name) => name in data);
}

function kindOf(before: unknown, after: unknown): FieldChange['kind'] {
  if (typeof before === 'number' && typeof after === 'number') {
    if (after < before) return 'edit';
    return isTime(before) ? 'drift' : Number.isInteger(after - before) ? 'growth' : 'edit';
  }
  if (typeof before !== 'string' || typeof after !== 'string') return 'edit';
  // A time that moves back has ended something, such as the validity of a key.
  if (isTime(before) && isTime(after)) return Date.parse(after) < Date.parse(before) ? 'edit' : 'drift';
  if (AGE.test(before) && AGE.test(after)) return 'drift';
  if (LINK.test(before) && before.split('?')[0] === after.split('?')[0]) return 'drift';
  // PostgreSQL returns a count as a text.
  return /^\d+$/.test(before) && /^\d+$/.test(after) ? kindOf(Number(before), Number(after)) : 'edit';
}
