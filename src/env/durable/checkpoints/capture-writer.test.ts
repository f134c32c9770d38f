import { expect, it, vi } from 'vitest';
import { Machine } from '../testing/machine.ts';
import { CaptureWriter } from './capture-writer.ts';

/**
 * The most parts written in one turn, if each takes a millisecond and the rest of the turn takes this long.
 */
function partsInATurn(elseMs: number): number {
  const machine = new Machine(1);
  const count = { nowMs: 0, left: 100, inTurn: 0, most: 0 };
  const next = () => {
    count.nowMs++;
    count.most = Math.max(count.most, ++count.inTurn);
    return count.left-- > 0 ? Uint8Array.of(1) : null;
  };
  const env = { ...machine.boot(), monotonic: () => count.nowMs };
  const ends: unknown[] = [];
  const order = { capture: { since: 0, next, close() {} }, done: (error: unknown) => void ends.push(error) };
  new CaptureWriter(env, { file: 'state', bytes: 0, sum: 0 }, order).start();
  while (machine.step()) {
    count.inTurn = 0;
    count.nowMs += elseMs;
  }
  expect(ends).toEqual([null]);
  return count.most;
}

it('keeps short turns short, and takes its share of long ones', () => {
  expect(partsInATurn(1)).toBe(1);
  expect(partsInATurn(30)).toBe(8);
});

it.each([
  [false, 0, 1],
  [true, 20, 3],
])('with isPaced %s, pauses %i times and syncs %i times for 20 slow parts', (isPaced, pauses, syncs) => {
  const machine = new Machine(1);
  const env = { ...machine.boot(), monotonic: () => nowMs };
  let nowMs = 0;
  const next = () => (nowMs < 20 ? new Uint8Array(64 << 10).fill(++nowMs) : null);
  const [after, sync, done] = [vi.spyOn(env, 'after'), vi.spyOn(env.disk, 'sync'), vi.fn()];
  const capture = { since: 0, next, close() {} };
  new CaptureWriter(env, { file: 'state', bytes: 0, sum: 0 }, { capture, done, isPaced }).start();
  machine.settle();
  expect([after.mock.calls.length, sync.mock.calls.length, done.mock.calls]).toEqual([
    pauses,
    syncs,
    [[null]],
  ]);
});
