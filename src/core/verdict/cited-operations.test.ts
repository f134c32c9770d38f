import { expect, it } from 'vitest';
import { History } from '../history/history.ts';
import { citedOperations } from './cited-operations.ts';

it('adds the failed operation that the message names to the witness, and no other', () => {
  const cas = { process: 13, f: 'cas', key: 0, value: [6, 14] } as const;
  const history = History.of([
    { ...cas, type: 'invoke', timeNs: 1e9 },
    { ...cas, type: 'fail', timeNs: 1.5e9 },
    { ...cas, type: 'invoke', timeNs: 2e9 },
    { ...cas, type: 'fail', timeNs: 2.194e9 },
    { process: 11, f: 'read', key: 0, value: null, type: 'invoke', timeNs: 2.2e9 },
    { process: 11, f: 'read', key: 0, value: 14, type: 'ok', timeNs: 2.24e9 },
  ]);
  const message = "nothing had set 14: process 13's cas from 6 to 14 had failed, at 2.19 s";
  expect(citedOperations(history, { type: 'nonlinearizable', message, key: 0, ops: [4] })).toEqual([2, 4]);
});
