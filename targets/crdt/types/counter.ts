/**
 * Counters. Each replica keeps the total of its own updates in a slot that only it writes. The counter's
 * value is the sum of those totals.
 *
 * A counter in a map can be cleared. The clearing replica records each total that it has observed in a
 * companion slot, and only the change since then counts. Removing the total would not work: a concurrent
 * increment would write a new total that includes everything cleared, as happens in Riak
 * (https://github.com/basho/riak_dt/issues/98).
 *
 * The companion entry is a tombstone. Once it is causally stable and the total has not been updated since, no
 * update can depend on an earlier state, so the replica that owns the total removes both.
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

/** Leaves enough headroom below the largest safe integer for concurrent increments on other replicas. */
const TOTAL_MAX = 0x10_0000_0000_0000;
const AMOUNT_MAX = 0xffff_ffff;
/** Suffix that turns the name of a total's slot into the name of its tombstone's slot. */
const CLEARED = '!';

/** A replica's total as of its update `seq`. */
interface Sum {
  readonly seq: number;
  readonly total: number;
}

const NO_SUM: Sum = Object.freeze({ seq: 0, total: 0 });

function sumOf(slot: Slot | undefined): Sum {
  if (slot === undefined) return NO_SUM;
  return { seq: slot.at(-1)!.seq, total: slot.reduce((total, { value }) => total + Number(value), 0) };
}

/** Among concurrent clears, the one that observed the latest total wins. */
function clearedOf(slot: Slot | undefined): Sum {
  if (slot === undefined) return NO_SUM;
  const digests = slot.map(({ value }) => value.split(' ').map(Number) as [number, number]);
  const [seq, total] = digests.reduce((most, each) => (each[0] > most[0] ? each : most));
  return { seq, total };
}

/** The change in a total since it was cleared; undefined if it has not been updated since. */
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
    // Few counters are ever cleared, and only those need a second lookup per total.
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
        throw new BadUpdateError(`${f} takes an integer from 1 to ${AMOUNT_MAX}, not "${value}"`);
      if (Math.abs(totalOf(object)) > TOTAL_MAX)
        throw new BadUpdateError('the counter has reached its limit');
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
    exists: (object) => !countsOf(object).next().done,
  };
}

export const gCounter = counter(['increment']);
export const pnCounter = counter(['increment', 'decrement']);

/**
 * Tombstone GC: the writes that remove a tombstone and its total. Returns none if the total belongs to
 * another replica or has been updated since the clear.
 */
export function purgeWrites(object: Slots, tombstone: string, origin: number): readonly Write[] {
  const sum = tombstone.slice(0, -CLEARED.length);
  if (!sum.endsWith(`=${origin}`) || countOf(object, sum) !== undefined) return [];
  return [sum, tombstone].map((slot) => ({ slot, value: null, stamp: 0 }));
}
