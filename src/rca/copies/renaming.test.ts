import { expect, it } from 'vitest';
import { History } from '../../core/history/history.ts';
import { planOf } from '../../core/plan.ts';
import { findPayload } from './payload.ts';
import { Renaming } from './renaming.ts';

/** Each entry is `[f, key, value, outcome]`. Returns the values of the first plan that renames the write. */
function renamed(entries, write, { key = 0, isId = false } = {}) {
  const history = new History();
  for (const [i, [f, own, value, type = 'ok']] of entries.entries()) {
    const op = { process: i, f, ...(own !== null && { key: own }), value };
    history.append({ ...op, type: 'invoke', timeNs: 2 * i });
    history.append({ ...op, type, timeNs: 2 * i + 1 });
  }
  const renaming = new Renaming(planOf(history, entries.length), history, entries.length);
  const [{ plan }] = renaming.ofValue(findPayload(history, 2 * write, key), isId);
  return plan.ops.map(({ value }) => value);
}

it('renames a write and the operations that succeeded because of its value', () => {
  const entries = [
    ['write', 0, 3],
    ['cas', 0, [3, 4]],
    ['cas', 0, [3, 5], 'fail'],
    ['write', 0, 3],
    ['cas', 1, [3, 4]],
  ];
  expect(renamed(entries, 0)).toEqual([2, [2, 4], [3, 5], 3, [3, 4]]);
  expect(renamed(entries, 1)).toEqual([3, [3, 6], [3, 5], 3, [3, 4]]);
});

it('renames the repeats of an id, whatever their outcome', () => {
  const entries = [
    ['submit', 0, 7, 'info'],
    ['submit', 0, 7],
  ];
  expect(renamed(entries, 0, { isId: true })).toEqual([8, 8]);
});

it('renames only the step of a transaction that is on the key', () => {
  const steps = (value) => [
    ['append', 5, 5],
    ['append', 0, value],
    ['r', 0, null],
    ['append', 1, 5],
  ];
  expect(renamed([['txn', null, steps(5)]], 0)).toEqual([steps(6)]);
});

it('finds an unused element in a set of any size', () => {
  const entries = Array.from({ length: 2500 }, (_, i) => ['add', 0, i]);
  expect(renamed(entries, 364, { isId: true })[364]).toBe(2500);
});

it.each([
  [9, 8],
  [127, 126],
  [1, 2],
  [-1, -2],
  ['job-9', 'job-8'],
  ['ab', 'ac'],
])('keeps the sign and the encoded size of %s', (value, expected) => {
  expect(renamed([['write', 0, value]], 0)).toEqual([expected]);
});
