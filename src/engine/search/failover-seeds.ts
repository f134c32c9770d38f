/**
 * The seeds with which a soak or a suite's cell opens, on any deployment, if its target declares a failover
 * bound. Sampled faults are too short and too dense to test such a bound.
 */
import type { Catalog } from '../../catalog.ts';
import { FAILOVER_FAULTS, failoverTest } from '../../run/failover-schedule.ts';
import { resolveScenario, type ScenarioInput } from '../../run/resolve.ts';
import type { SeedSpec } from '../seeds/seed.ts';
import { isRecoveryOpen } from '../seeds/slow-recovery.ts';
import { ALL, areFaultsDrawn, swarmNemeses } from '../seeds/swarm.ts';
import { areOpen } from './open-options.ts';

/** These seeds override nothing that the user has given, and leave at least one seed to other faults. */
export async function failoverSeeds(
  input: ScenarioInput,
  firstSeed: number,
  seedCount: number,
  catalog: Catalog,
): Promise<SeedSpec[]> {
  const { plugin: target } = await catalog.target(input.target);
  const { nemesisTargets, nemesisOptions, triggers, pace, quiet, rotates } = input;
  const isOpen =
    areFaultsDrawn(input) && areOpen(nemesisTargets, nemesisOptions, triggers, pace, quiet, rotates);
  if (target.failoverWithinS === undefined || !isOpen || seedCount < 2) return [];
  const given = input.workload === ALL ? { ...input, workload: Object.keys(target.clients)[0]! } : input;
  const base = await resolveScenario(given, catalog);
  const possible = await swarmNemeses(given, catalog);
  const faults = FAILOVER_FAULTS.filter((fault) => possible.some(({ name }) => name === fault));
  const faultsBySeed = seedCount > faults.length ? faults.map((fault) => [fault]) : [faults];
  const tests = faultsBySeed
    .flatMap((own) => failoverTest(base, base.failoverBounds ?? [], own) ?? [])
    .filter(({ timeLimitS }) => timeLimitS <= (input.timeLimitS ?? Infinity));
  return Promise.all(
    tests.map(async (test, i) => ({
      scenario: await resolveScenario({ ...test, ...given, seed: firstSeed + i }, catalog),
      isRecoveryOpen: isRecoveryOpen(input),
    })),
  );
}
