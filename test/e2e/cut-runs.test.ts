/**
 * Shrinking removes operations from a run, so a correct program must pass with any subset of them; otherwise
 * a shrunk run would prove nothing. The typical trap is an operation that refers to the result of an earlier
 * one.
 */
import { describe, expect, it } from 'vitest';
import { KeyedRandom } from '../../src/core/random.ts';
import { Catalog, planOfRun, resolveScenario, run } from '../contract/compiled.ts';
import { sample } from '../tiers.ts';

/** The fraction of the load to keep, and its start. */
const CUTS = [
  { keptRatio: 0.8, fromRatio: 0 },
  { keptRatio: 0.5, fromRatio: 0 },
  { keptRatio: 0.2, fromRatio: 0 },
  { keptRatio: 0.03, fromRatio: 0 },
  { keptRatio: 1, fromRatio: 0.3 },
  { keptRatio: 1, fromRatio: 0.9 },
] as const;
const SEEDS = [1];

const catalog = new Catalog();
const targets = await Promise.all(catalog.names('target').map((name) => catalog.find('target', name)));
const table = targets.flatMap(({ plugin }) => {
  return Object.keys(plugin.clients).map((workload) => [plugin.name, workload] as const);
});

describe.each(sample(table, 3))('%s, workload %s', (target, workload) => {
  it.each(SEEDS)('passes with operations cut out, seed %i', async (seed) => {
    // A stream processor whose manager has died needs four seconds.
    const lengths = { nemesisIntervalS: 1, timeLimitS: 5, recoveryS: 6, rate: 80 };
    const input = { target, workload, nemeses: ['kill'], ...lengths, seed };
    const scenario = await resolveScenario(input, catalog);
    const whole = await run({ scenario, catalog });
    expect(whole.valid).not.toBe(false);
    const plan = planOfRun(whole, scenario);
    for (const [i, { keptRatio, fromRatio }] of CUTS.entries()) {
      const random = new KeyedRandom(seed, `cut ${i}`).at(0);
      const fromNs = fromRatio * scenario.timeLimitS * 1e9;
      const ops = plan.ops.filter(
        ({ thread, timeNs }) => thread < 0 || (timeNs >= fromNs && random.chance(keptRatio)),
      );
      const { results } = await run({ scenario, catalog, plan: { ...plan, ops } });
      const anomalies = results.flatMap((result) => result.anomalies.map(({ message }) => message));
      expect(anomalies, `${ops.length} of ${plan.ops.length} operations`).toEqual([]);
    }
  });
});
