import { expect, it } from 'vitest';
import { soakWarnings } from './warnings.ts';

it('warns that a valid soak has not finished its opening seeds', () => {
  const warningsOf = (seeds, valid = true) =>
    soakWarnings({
      valid,
      results: Array.from({ length: seeds }, (_, seed) => ({ seed, scenario: {} })),
      openingSeeds: 30,
      wallMs: 60_000,
      coverage: { downMs: 0, underFaultsMs: 1000 },
      subject: { workload: 'all' },
    });
  expect(warningsOf(12)).toEqual([expect.stringContaining('that takes 30 seeds, or about 2 min 30 s')]);
  expect(warningsOf(30)).toEqual([]);
  expect(warningsOf(12, false)).toEqual([]);
});
