import { expect, it } from 'vitest';
import { remainingStallClauses } from './stalls.ts';

const STACK = ['example.org/db/wal.(*Log).sync', 'main.save', 'main.serve', 'main.main'];
const HIT = { node: 'n1', call: 'fsync', when: 'before', stack: STACK, atMs: 1500, lastedMs: 60 };
const clausesOf = (stalls, isShrunk = false) =>
  remainingStallClauses({ faults: [{ kind: 'stall', evidence: { stalls } }], isShrunk });

it('names the function of a stall, its callers and its crash', () => {
  expect(clausesOf([{ ...HIT, crash: 'power' }])).toEqual([
    'a thread of n1 was stalled for 60 ms before fsync in wal.(*Log).sync (called from main.save ← ' +
      'main.serve) at 1.500 s, and n1 lost power before it continued',
  ]);
});

it('lists the functions of many stalls only for a shrunk run, and ignores malformed evidence', () => {
  const many = [HIT, HIT, { ...HIT, stack: ['compact'] }, null, { node: 'n1' }];
  expect(clausesOf(many)).toEqual([]);
  expect(clausesOf(many, true)).toEqual([
    'the shrunk run has 3 stalls of threads, in wal.(*Log).sync and compact',
  ]);
});
