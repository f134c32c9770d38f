/** Parses the ledger entries that an operation returned. */

import { formatValue, malformed } from '../lib/findings.ts';
import type { Response } from '../lib/malformed-responses.ts';
import { type EffectId, isEffectId } from './ledgers.ts';

/** One effect, or several identical ones. */
export interface Entry {
  readonly id: EffectId;
  readonly count: number;
  /** The fencing token with which it was accepted. */
  readonly token: number | undefined;
  /** The resource that the token protects. Default: the id itself. */
  readonly resource: EffectId | undefined;
}

/** Visits the entries in order. Returns an error message for a malformed entry. */
export function eachEntry(
  history: { valueAt(index: number): unknown; pairOf(index: number): number },
  read: number,
  visit: (entry: Entry) => void,
): string | undefined {
  const list = history.valueAt(history.pairOf(read));
  const op = { index: read, f: 'effects' };
  if (!Array.isArray(list))
    return malformed(op, `returned ${formatValue(list)}, which is not a list of effects`);
  for (const item of list) {
    const entry = entryOf(item);
    if (entry === undefined) {
      return malformed(
        op,
        `returned ${formatValue(item)}, which is neither an id, [id, count] nor {id, count, token}`,
      );
    }
    visit(entry);
  }
  return undefined;
}

function entryOf(item: unknown): Entry | undefined {
  if (isEffectId(item)) return { id: item, count: 1, token: undefined, resource: undefined };
  if (typeof item !== 'object' || item === null) return undefined;
  const fields = Array.isArray(item) ? { id: item[0], count: item[1] ?? NaN } : item;
  const { id, count = 1, token, resource } = fields as Record<string, unknown>;
  const isCount = typeof count === 'number' && Number.isInteger(count) && count >= 0;
  const isToken = token === undefined || (typeof token === 'number' && Number.isFinite(token));
  const isResource = resource === undefined || isEffectId(resource);
  return isEffectId(id) && isCount && isToken && isResource ? { id, count, token, resource } : undefined;
}

export function isMalformed({ f, value }: Response): boolean {
  return f === 'effects' && (!Array.isArray(value) || value.some((item) => entryOf(item) === undefined));
}
