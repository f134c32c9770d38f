import { expect, it } from 'vitest';
import type { Mutant } from './sample.ts';
import { halfOf } from './subjects.ts';
import { type Measured, summaryLines } from './summary.ts';

function measured(id: string, foundBy: string | null, cpuS: number): Measured {
  const subject = { id, target: 't', description: 'x', mutant: { id } as Mutant };
  return { subject, result: { foundBy, cpuS, seeds: 1 } };
}

it('counts a find after the budget as a miss, and sets only equivalent mutants aside', () => {
  const all = [
    ...[measured('a', 'c', 1), measured('b', 'c', 2), measured('c', 'c', 3), measured('late', 'c', 11)],
    ...[measured('same', null, 10), measured('slow', null, 10)],
  ];
  expect(summaryLines(all, 10, { same: 'equivalent: dead code', slow: 'harmless: only slower' })).toEqual([
    'found 3 of 5 (60 %) within 10 CPU s each; median 3.0 s; 1 equivalent set aside',
    '  missed late (x)',
    '  missed same (x): equivalent: dead code',
    '  missed slow (x): harmless: only slower',
  ]);
});

it('lists a mutant that only makes the soak unknown as missed', () => {
  const { subject, result } = measured('mute', null, 10);
  expect(summaryLines([{ subject, result: { ...result, unknown: 'txn never succeeded' } }], 10, {})).toEqual([
    'found 0 of 1 (0 %) within 10 CPU s each; median over 10 s; 1 more made the soak unknown',
    '  missed mute (x): unknown: txn never succeeded',
  ]);
});

it('scores the mutants that were reached, and counts an unknown soak as a kill', () => {
  const all = [{ foundBy: 'c' }, { unknown: 'mute' }, {}, { isReached: false, unknown: 'by chance' }].map(
    (own, i) => {
      const { subject, result } = measured(String(i), null, 1);
      return { subject, result: { ...result, isReached: true, ...own } };
    },
  );
  expect(summaryLines(all, 10, {})[1]).toBe(
    'mutation score 67 %: 2 of the 3 that were reached made the soak invalid or unknown',
  );
});

it('never moves a bug to the other half', () => {
  expect(['raft/stale-read', 'raft/no-dedup'].map(halfOf)).toEqual(['held-out', 'tuning']);
});
