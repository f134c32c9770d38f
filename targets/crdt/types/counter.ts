/**
 * Counters. Each replica has a slot with the sum of its own updates, which nobody else writes to; the counter
 * is the sum of sums.
 *
 * A counter in a map can be cleared. Whoever does that says of each sum how far he has seen it, in a slot
 * beside it, and what counts is how much it has grown since. To take the sum away would not do: a replica
 * that counts on at the same time puts a new sum in its place, with all that was cleared in it, as it is with
 * Riak (https://github.com/basho/riak_dt/issues/98).
 *
 * What is left beside a sum is a tombstone. When everybody has it, and has not counted on, nobody can do
 * anything any more that stands on less: then the replica whose sum it is takes both away.
 */
import type { Slot } from '../data/entry.ts';
import {
  type Author,
  BadUpdateError,
  type DataType,
  TOMBSTONE,
  type Update,
  type Write,
} from './data-type.ts';
import type { Slots } from './slots.ts';

/** Far enough from the end of what numbers can tell apart for all that replicas add without knowing of it. */
const TOTAL_MAX = 0x10_0000_0000_0000;
const AMOUNT_MAX = 0xffff_ffff;
/** Stands after the name of a sum's slot, in that of the slot which says how far it is cleared. */
const CLEARED = '!';

/** A sum, as it was with this update of its replica. */
interface Sum {
  readonly seq: number;
  readonly total: number;
}

const NO_SUM: Sum = Object.freeze({ seq: 0, total: 0 });

function sumOf(slot: Slot | undefined): Sum {
  if (slot === undefined) return NO_SUM;
  return { seq: slot.at(-1)!.seq, total: slot.reduce((total, { value }) => total + Number(value), 0) };
}

/** Of several who have cleared it, the one who had seen most counts. */
function clearedOf(slot: Slot | undefined): Sum {
  if (slot === undefined) return NO_SUM;
  const sums = slot.map(({ value }) => value.split(' ').map(Number) as [number, number]);
  const [seq, total] = sums.reduce((most, each) => (each[0] > most[0] ? each : most));
  return { seq, total };
}

/** What has come since it was cleared; undefined where nothing has. */
function countOf(object: Slots, name: string): number | undefined {
  const sum = sumOf(object.get(name));
  const cleared = clearedOf(object.get(name + CLEARED));
  return sum.seq > cleared.seq ? sum.total - cleared.total : undefined;
}

function* countsOf(object: Slots): Generator<readonly [name: string, count: number]> {
  for (const [name] of object) {
    const count = name.endsWith(CLEARED) ? undefined : countOf(object, name);
    if (count !== undefined) yield [name, count];
  }
}

function totalOf(object: Slots): number {
  let total = 0;
  for (const [name, slot] of object) {
    // Few counters are ever cleared, and only these need a second look for each sum.
    if (name.endsWith(CLEARED)) return [...countsOf(object)].reduce((sum, [, count]) => sum + count, 0);
    for (const { value } of slot) total += Number(value);
  }
  return total;
}

function clear(object: Slots): readonly Write[] {
  return Array.from(countsOf(object), ([name]) => {
    const { seq, total } = sumOf(object.get(name));
    return { slot: name + CLEARED, value: `${seq} ${total}`, stamp: TOMBSTONE };
  });
}

function counter(fs: readonly string[]): DataType {
  return {
    fs,
    check(object: Slots, { f, value }: Update): void {
      const amount = Number(value);
      if (!Number.isInteger(amount) || amount < 1 || amount > AMOUNT_MAX)
        throw new BadUpdateError(`${f} takes a whole number from 1 to ${AMOUNT_MAX}, not "${value}"`);
      if (Math.abs(totalOf(object)) > TOTAL_MAX) throw new BadUpdateError('the counter can get no further');
    },
    update(object: Slots, { f, value }: Update, { origin }: Author): readonly Write[] {
      const slot = String(origin);
      const { total } = sumOf(object.get(slot));
      return [
        { slot, value: String(f === 'increment' ? total + Number(value) : total - Number(value)), stamp: 0 },
      ];
    },
    read: totalOf,
    clear,
    isThere: (object) => !countsOf(object).next().done,
  };
}

export const gCounter = counter(['increment']);
export const pnCounter = counter(['increment', 'decrement']);

/**
 * What takes away a tombstone, and the sum beside it: nothing, where that is not a sum of this replica, or
 * where it counts again.
 */
export function burial(object: Slots, tombstone: string, origin: number): readonly Write[] {
  const sum = tombstone.slice(0, -CLEARED.length);
  if (!sum.endsWith(`=${origin}`) || countOf(object, sum) !== undefined) return [];
  return [sum, tombstone].map((slot) => ({ slot, value: null, stamp: 0 }));
}
