/**
 * Lists have one slot per element, named by its position. An insert gives an index into the list as its
 * replica sees it. Concurrent inserts at the same index are ordered identically on all replicas.
 */

import { BadUpdateError, type DataType, type Update, type Write } from './data-type.ts';
import { positionBetween } from './positions.ts';
import type { Slots } from './slots.ts';

/** The update's index, clamped to the length of the list. '' means the end. */
function indexOf({ f, at }: Update, length: number): number {
  if (at === '') return length;
  const index = Number(at);
  if (at.trim() === '' || !Number.isInteger(index) || index < 0)
    throw new BadUpdateError(`${f} takes a non-negative index or none, not "${at}"`);
  return Math.min(index, length);
}

/** The slots to remove: the one at the given index or, without an index, all that hold the value. */
function removed(object: Slots, update: Update): readonly string[] {
  const names = object.names();
  if (update.at !== '') return names.slice(indexOf(update, names.length)).slice(0, 1);
  return names.filter((name) => object.get(name)!.some(({ value }) => value === update.value));
}

export const sequence: DataType = {
  fs: ['insert', 'remove'],
  check: (_, update) => void indexOf(update, 0),
  update(object, update, author): readonly Write[] {
    if (update.f === 'remove')
      return removed(object, update).map((slot) => ({ slot, value: null, stamp: 0 }));
    const names = object.names();
    const index = indexOf(update, names.length);
    const dot = { origin: author.origin, seq: author.nextSeq() };
    const slot = positionBetween(names[index - 1] ?? '', names[index] ?? null, dot);
    return [{ slot, value: update.value, stamp: 0 }];
  },
  read: (object) => object.names().flatMap((name) => object.get(name)!.map(({ value }) => value)),
};
