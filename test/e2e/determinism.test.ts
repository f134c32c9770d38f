/**
 * Deterministic simulation: a scenario gives the same run bit for bit, from its seed or its plan. A different
 * seed gives a different run. `npm test` checks one target here, and test/contract/target-runs.test.ts
 * replays every target.
 */

import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { planOfRun } from '../../src/run/plan-of-run.ts';
import { verify } from '../../src/run/verify.ts';
import type { RunOutcome, RunRequest } from '../../src/run.ts';
import { run } from '../../src/run.ts';
import { possibleNemeses } from '../contract/possible-nemeses.ts';
import { sample, scaled } from '../tiers.ts';
import { SEEDS, shortScenario } from './short-scenario.ts';

const catalog = new Catalog();
const targets = sample(catalog.names('target'), 1);

function hashOf(outcome: RunOutcome): string {
  expect(outcome.trace?.hash).toMatch(/^[0-9a-f]{16}$/);
  return outcome.trace!.hash;
}

it('there are targets to run', () => expect(targets.length).toBeGreaterThan(0));

/** Each target runs under all of its faults, and each nemesis runs alone on one target that supports it. */
const runs = targets.map((target) => ({ target, nemesis: 'all' }));
const supported = await Promise.all(targets.map((target) => possibleNemeses(target, catalog)));
for (const [i, nemesis] of scaled([], ['none', ...new Set(supported.flat())]).entries()) {
  const candidates = targets.filter((_, at) => nemesis === 'none' || supported[at]!.includes(nemesis));
  runs.push({ target: candidates[i % candidates.length]!, nemesis });
}

it.each(runs.map((each, i) => ({ ...each, seed: SEEDS[(i + 2) % SEEDS.length]! })))(
  'runs of $target with the nemesis $nemesis are the same again, by seed and by plan: seed $seed',
  async ({ target, nemesis, seed }) => {
    const scenario = await shortScenario(target, nemesis, seed);
    const request: RunRequest = { scenario, catalog, recordTrace: true };
    const first = await run(request);
    expect(await verify(first, request)).toEqual({ same: true, traceHash: hashOf(first) });
    const replayed = await run({ scenario, catalog, plan: planOfRun(first, scenario) });
    expect([...replayed.history]).toEqual([...first.history]);
    expect(hashOf(replayed)).toBe(hashOf(first));
  },
);

it.each(targets)('runs of %s differ from seed to seed, even without faults', async (target) => {
  const seeds = sample(SEEDS, 2);
  const hashes = await Promise.all(
    seeds.map(async (seed) =>
      hashOf(await run({ scenario: await shortScenario(target, 'none', seed), catalog })),
    ),
  );
  expect(new Set(hashes).size).toBe(seeds.length);
});

describe('verification', () => {
  it('names the first event that differs', async () => {
    const scenario = await shortScenario(targets[0]!, 'none', 1);
    const first = await run({ scenario, catalog, recordTrace: true });
    const other = { ...scenario, seed: 2 };
    const { same, difference } = await verify(first, { scenario: other, catalog });
    expect(same).toBe(false);
    expect(difference).toMatch(/not known; event \d+ differs: first \w+ at \d+\.\d+ ms, .*; then \w+ at /);
  });
});
