/** A read of a number that returns text must not hide an anomaly in the other reads. */
import { describe, expect, it } from 'vitest';
import { bank } from '../../checkers/bank/index.ts';
import { convergence } from '../../checkers/convergence.ts';
import { counter } from '../../checkers/counter/index.ts';
import { crdt } from '../../checkers/crdt/index.ts';
import { monotonic } from '../../checkers/monotonic/index.ts';
import { contextOf, historyOf } from '../../checkers/testing/history.ts';

const ADD = { f: 'add', value: 2 };
const TRANSFER = { f: 'transfer', value: { from: 0, to: 1, amount: 1 } };

describe.each([
  { checker: counter({ compareReads: true }), update: ADD, right: 2, wrong: 1 },
  { checker: convergence(), update: ADD, right: 2, wrong: 1 },
  { checker: convergence(), update: ADD, right: [2], wrong: [] },
  { checker: crdt({ type: 'g-counter' }), update: { f: 'increment', value: 2 }, right: 2, wrong: 3 },
  { checker: monotonic(), update: { f: 'inc', value: 2 }, right: 2, wrong: 1 },
  { checker: bank(), update: TRANSFER, right: { 0: 4, 1: 6 }, wrong: { 0: 4, 1: 5 } },
])('$checker.name with reads of $right', ({ checker, update, right, wrong }) => {
  const check = (outputs) => {
    const ops = [update, ...outputs.map((output) => ({ f: 'read', value: 'final', output }))];
    const timed = ops.map((op, i) => ({ ...op, process: 0, fromMs: 10 * i, toMs: 10 * i + 5 }));
    return checker.check(historyOf(timed), contextOf());
  };

  it.each([0, 1, 2])('is invalid if read %i returns text and another is wrong', (position) => {
    expect(check([right, wrong].toSpliced(position, 0, 'ERR'))).toMatchObject({
      valid: false,
      warnings: [expect.stringContaining(`operation ${2 * position + 2}, a read, `)],
    });
  });

  it('is unknown if the other reads are right', () => {
    expect(check([right, 'ERR', right])).toMatchObject({
      valid: 'unknown',
      summary: expect.stringMatching(/^operation 4, a read, /),
    });
  });
});
