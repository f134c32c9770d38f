import { expect, it } from 'vitest';
import type { Turn } from '../../core/turn.ts';
import { scenesOf } from './scenes.ts';

/** Turn 1 is at time 10, and so on. */
function turnsOf(...some: Partial<Turn>[]): Turn[] {
  const plain = { on: 'n1', cause: 0, from: null, skewMs: 0, isUnsynced: false, lostBytes: 0 };
  return some.map((turn, i) => ({ ...plain, number: i + 1, timeNs: 10 * (i + 1), ...turn }));
}

const NEVER = { fromNs: 0, toNs: 0 };

it('follows an answer back as far as its request', () => {
  const turns = turnsOf({}, { cause: 1 }, {}, { on: 'c1', cause: 2 });
  expect([...scenesOf(turns, [{ fromNs: 15, toNs: 40 }], NEVER).witness]).toEqual([4, 2]);
});

it('finds what was sent since the last sync, where a crash then took something', () => {
  const heard = (cause: number) => ({ on: 'n2', from: 'n1', cause });
  const before = [{}, heard(1), {}, heard(3), { isUnsynced: true }];
  expect([...scenesOf(turnsOf(...before, { lostBytes: 8 }), [], NEVER).unsynced]).toEqual([3]);
  expect([...scenesOf(turnsOf(...before, {}), [], NEVER).unsynced]).toEqual([]);
});
