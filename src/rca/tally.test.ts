import { expect, it } from 'vitest';
import { NO_RUNS, pValue } from './tally.ts';

it.each([
  [5, 5, 0, 5, 1 / 252],
  // Fisher's tea-tasting experiment.
  [3, 4, 1, 4, 17 / 70],
  [1, 100, 0, 100, 1 / 2],
  [0, 5, 0, 5, 1],
  [0, 5, 5, 5, 1],
])('%i/%i against %i/%i has the p-value %f', (failing, runs, otherFailing, otherRuns, expected) => {
  expect(pValue({ failing, runs }, { failing: otherFailing, runs: otherRuns })).toBeCloseTo(expected, 10);
});

it('establishes nothing against no runs', () => {
  expect(pValue({ failing: 5, runs: 5 }, NO_RUNS)).toBe(1);
});
