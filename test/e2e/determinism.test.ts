/**
 * Deterministic simulation: a scenario gives the same run bit for bit, in any process, from its seed or its
 * plan. A different seed gives a different run.
 */
import { describe, expect, it } from 'vitest';
import type { Scenario } from '../../src/index.ts';
import { reproduceCommand } from '../../src/run/reproduce.ts';
import type { RunOutcome, RunRequest } from '../../src/run.ts';
import { Catalog, planOfRun, resolveScenario, run, verify } from '../contract/compiled.ts';
import { faultline } from '../contract/faultline.ts';
import { possibleNemeses } from '../contract/possible-nemeses.ts';
import { sample, scaled } from '../tiers.ts';

const catalog = new Catalog();
const targets = catalog.names('target');
const SEEDS = [0, 7, 2 ** 40 + 1];
const LENGTH = scaled({ timeLimitS: 4, recoveryS: 1 }, { timeLimitS: 6, recoveryS: 4 });

function scenarioOf(target: string, nemesis: string, seed: number): Promise<Scenario> {
  const input = { target, nemeses: [nemesis], nemesisIntervalS: 1, ...LENGTH, seed };
  return resolveScenario({ ...input, rate: 40 }, catalog);
}

function hashOf(outcome: RunOutcome): string {
  expect(outcome.trace?.hash).toMatch(/^[0-9a-f]{16}$/);
  return outcome.trace!.hash;
}

it('there are targets to run', () => expect(targets.length).toBeGreaterThan(0));

const table = await Promise.all(
  targets.map(
    async (target) => [target, [...(await possibleNemeses(target, catalog)), 'all', 'none']] as const,
  ),
);

/** Each of these starts a process; test/compat/trace-hashes.test.ts pins a hash of every target. */
const inAnotherProcess = sample(targets, 2, 2);

describe.each(table)('runs of %s', (target, mixes) => {
  const seedsOfTarget = sample(SEEDS, 1, targets.indexOf(target));

  describe.each(scaled<readonly string[]>(['all'], mixes))('with the nemesis %s', (nemesis) => {
    // All faults combined with every seed, and each fault alone with one seed in rotation.
    const seeds = nemesis === 'all' ? seedsOfTarget : [SEEDS[mixes.indexOf(nemesis) % SEEDS.length]!];
    it.each(seeds)('are the same again, by seed and by plan: seed %i', async (seed) => {
      const scenario = await scenarioOf(target, nemesis, seed);
      const request: RunRequest = { scenario, catalog, recordTrace: true };
      const first = await run(request);
      expect(await verify(first, request)).toEqual({ same: true, traceHash: hashOf(first) });
      const replayed = await run({ scenario, catalog, plan: planOfRun(first, scenario) });
      expect([...replayed.history]).toEqual([...first.history]);
      expect(hashOf(replayed)).toBe(hashOf(first));
    });
  });

  describe.each(scaled(['none'], ['all', 'none']))('with the nemesis %s', (nemesis) => {
    it('differ from seed to seed', async () => {
      const seeds = sample(SEEDS, 2);
      const hashes = await Promise.all(
        seeds.map(async (seed) =>
          hashOf(await run({ scenario: await scenarioOf(target, nemesis, seed), catalog })),
        ),
      );
      expect(new Set(hashes).size).toBe(seeds.length);
    });
  });

  it.each(inAnotherProcess.includes(target) ? seedsOfTarget : [])(
    'are the same in another process, through the printed reproduce command: seed %i',
    async (seed) => {
      const scenario = await scenarioOf(target, 'all', seed);
      const here = await run({ scenario, catalog });
      const words = reproduceCommand(scenario).split(' ');
      expect(words.slice(0, 3)).toEqual(['npx', '--no-install', 'faultline']);
      const { stdout, stderr } = await faultline([...words.slice(3), '--no-report', '--json']);
      const there = JSON.parse(stdout || JSON.stringify(stderr)) as { traceHash: string; scenario: Scenario };
      expect(there.scenario).toEqual(scenario);
      expect(there.traceHash).toBe(hashOf(here));
    },
  );
});

describe('verification', () => {
  it('names the first event that differs', async () => {
    const scenario = await scenarioOf(targets[0]!, 'none', 1);
    const first = await run({ scenario, catalog, recordTrace: true });
    const other = { ...scenario, seed: 2 };
    const { same, difference } = await verify(first, { scenario: other, catalog });
    expect(same).toBe(false);
    expect(difference).toMatch(/^event \d+ differs: first \w+ at \d+\.\d+ ms, process -?\d+.*; then \w+ at /);
  });
});
