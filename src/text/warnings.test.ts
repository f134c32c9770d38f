import { expect, it } from 'vitest';
import { outageTraits, outageWarnings, soakWarnings } from './warnings.ts';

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

it.each([
  [['kill', 'pause'], [], 'try a single --nemesis, --nemesis-targets one and a longer'],
  [['kill'], [], 'try --nemesis-targets one and a longer'],
  [['kill'], ['one'], 'try a longer --nemesis-interval'],
])('advises only options that a run with %j on %j lacks', (nemeses, nemesisTargets, advice) => {
  const traits = outageTraits([{ scenario: { nemeses, nemesisTargets } }]);
  expect(outageWarnings({ downMs: 59_000, underFaultsMs: 60_000 }, traits)).toEqual([
    expect.stringContaining(advice),
  ]);
});
