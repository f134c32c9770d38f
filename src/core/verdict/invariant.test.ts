import { describe, expect, it } from 'vitest';
import { History } from '../history/history.ts';
import { completedOps, invariant } from './invariant.ts';

const CONTEXT = { faults: [], stepsMax: 1 };
const HISTORY = History.of([
  { type: 'invoke', process: 0, f: 'read', key: 'a', value: null, timeNs: 1 },
  { type: 'invoke', process: 'nemesis', f: 'kill', value: null, timeNs: 2 },
  { type: 'invoke', process: 1, f: 'write', key: 'a', value: 5, timeNs: 3 },
  { type: 'ok', process: 0, f: 'read', key: 'a', value: 4, timeNs: 4 },
]);

describe('an invariant', () => {
  it('sees each client operation once; one that never completed is indefinite', () => {
    expect(completedOps(HISTORY)).toMatchObject([
      { index: 0, f: 'read', value: null, outcome: 'ok', output: 4, startNs: 1, endNs: 4 },
      { index: 2, f: 'write', value: 5, outcome: 'info', output: undefined, startNs: 3, endNs: Infinity },
    ]);
  });

  it('reports a violation with the indices and the key of its operations', () => {
    const result = invariant('mine', (ops) => [{ message: 'wrong', ops: ops.toReversed() }]).check(
      HISTORY,
      CONTEXT,
    );
    expect(result).toMatchObject({ valid: false, anomalies: [{ type: 'mine', ops: [0, 2], key: 'a' }] });
  });

  it('is valid only if something succeeded', () => {
    const checker = invariant('mine', () => []);
    expect([HISTORY, new History()].map((each) => checker.check(each, CONTEXT).valid)).toEqual([
      true,
      'unknown',
    ]);
  });

  it.each([[false], [undefined], [''], [['text']], [Promise.resolve([])]])(
    'cannot pass by returning %j',
    (result) => {
      expect(() => invariant('mine', () => result as never).check(HISTORY, CONTEXT)).toThrow(
        /must return or yield/,
      );
    },
  );
});
