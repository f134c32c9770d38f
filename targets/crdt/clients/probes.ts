/**
 * Random commands for `requests=probing`: every operation of every type, alone and in maps, and some that are
 * invalid. A request is atomic, so `invariants/semantics.ts` can predict the reads that follow an update.
 */
import type { Random } from '../../../src/index.ts';
import type { Command } from '../requests.ts';

/** As type, operation, `at` and value. */
type Update = readonly [string, string, string, string];

const VALID: readonly Update[] = [
  ['g-counter', 'increment', '', '1'],
  ['g-counter', 'increment', '', '4294967295'],
  ['pn-counter', 'increment', '', '3'],
  ['pn-counter', 'decrement', '', '2'],
  ['g-set', 'add', 'x', ''],
  ['or-set', 'add', 'x', ''],
  ['or-set', 'add', 'y', ''],
  ['or-set', 'remove', 'x', ''],
  ['lww-register', 'write', '', 'x'],
  ['lww-register', 'write', '', 'y'],
  ['mv-register', 'write', '', 'x'],
  ['sequence', 'insert', '', 'x'],
  ['sequence', 'insert', '0', 'y'],
  ['sequence', 'insert', '2', 'z'],
  ['sequence', 'remove', '0', ''],
  ['sequence', 'remove', '3', ''],
  ['sequence', 'remove', '', 'x'],
  ['map', 'clear', '', ''],
  ['map', 'clear', '', ''],
];
const INVALID: readonly Update[] = [
  ['g-counter', 'decrement', '', '1'],
  ['g-counter', 'increment', '', '0'],
  ['pn-counter', 'increment', '', '1.5'],
  ['pn-counter', 'decrement', '', '4294967296'],
  ['sequence', 'insert', '-1', 'x'],
  ['sequence', 'remove', 'x', ''],
  ['tree', 'add', 'x', ''],
  ['or-set', 'add', 'x'.repeat(65_536), ''],
  ['lww-register', 'write', '', 'x'.repeat(65_536)],
  // Exactly at the limit, unless it has a path.
  ['or-set', 'remove', 'x'.repeat(65_531), ''],
];
const INVALID_RATIO = 0.04;
/** These all go to one field, so that clears race with each other and with increments. */
const CONTENDED: readonly Update[] = [
  ['pn-counter', 'increment', '', '5'],
  ['pn-counter', 'decrement', '', '3'],
  ['map', 'clear', '', ''],
];
const CONTENDED_RATIO = 0.25;
const PATHS: readonly (readonly string[])[] = [
  [],
  ['a'],
  ['a'],
  ['a', 'b'],
  ['a name of some length'],
  Array(16).fill('c'),
];

/** An update between two reads of its object, and a read of the map that holds all fields. */
export function probe(random: Random): readonly Command[] {
  const isContended = random.chance(CONTENDED_RATIO);
  const updates = isContended ? CONTENDED : random.chance(INVALID_RATIO) ? INVALID : VALID;
  const [type, f, at, value] = random.pick(updates);
  const path = isContended ? ['a'] : random.pick(PATHS);
  const read = { f: 'read', type, key: 'probe', path, at: '', value: '' };
  return [read, { ...read, f, at, value }, read, { ...read, type: 'map', path: [] }];
}
