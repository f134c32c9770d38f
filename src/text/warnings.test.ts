import { expect, it } from 'vitest';
import { soakWarnings } from './warnings.ts';

it('warns that a valid soak of services has not tried all recipes', () => {
  const warningsOf = (seeds, valid = true) =>
    soakWarnings({
      valid,
      results: Array.from({ length: seeds }, (_, seed) => ({ seed, scenario: {} })),
      search: {
        topology: { dependencies: ['db'] },
        recipes: [{ name: 'backlog', missingSeeds: 30 - seeds }],
      },
      wallMs: 60_000,
      coverage: { downMs: 0, underFaultsMs: 1000 },
      subject: { workload: 'all' },
    });
  expect(warningsOf(12)).toEqual([expect.stringContaining('had tried these recipes: backlog')]);
  expect(warningsOf(30)).toEqual([]);
  expect(warningsOf(12, false)).toEqual([]);
});
