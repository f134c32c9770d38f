/** Soaks a planted bug with the options and within the seed budget that the bug declares. */
import { Catalog } from '../../src/catalog.ts';
import { soakInput } from '../../src/cli/options/bug-hints.ts';
import { Options } from '../../src/cli/options/option.ts';
import type { Scenario } from '../../src/core/scenario.ts';
import { checkedRun } from '../../src/engine/seeds/seed.ts';
import { swarm } from '../../src/engine/seeds/swarm.ts';
import type { SeedResult } from '../../src/views/seed.ts';
import { readPlantedSeeds, writePlantedSeeds } from './planted-seeds.ts';

/**
 * The seeds of `faultline soak TARGET --bug NAME --search random`, up to the first that the bug's checker
 * fails. All in this process: a fresh one would spend more on compiling the simulator than on most bugs.
 */
async function soakedBug(subject: { target: string; bug: string }): Promise<SeedResult[]> {
  const catalog = new Catalog();
  const { caughtBy } = (await catalog.findBug(await catalog.target(subject.target), subject.bug)).plugin;
  const results: SeedResult[] = [];
  for await (const scenario of scenariosOf(subject, 0)) {
    results.push(await checkedRun({ scenario, catalog, recordTrace: scenario.seed === 0 }));
    if (results.at(-1)!.anomalies.some(({ checker }) => checker === caughtBy)) break;
  }
  return results;
}

/** The scenarios of a random soak of the bug, the `likely` seed first. */
export async function* scenariosOf(
  subject: { target: string; bug: string },
  likely: number,
): AsyncGenerator<Scenario> {
  const catalog = new Catalog();
  const options = new Options(
    Object.entries({ ...subject, search: 'random' }).map(([where, text]) => [where, { text, where }]),
  );
  const { input, seeds } = await soakInput(options, catalog);
  const all = Array.from({ length: seeds }, (_, seed) => seed);
  for (const seed of all.sort((a, b) => Number(b === likely) - Number(a === likely)))
    yield await swarm(input, seed, catalog);
}

/** The reasons if the same run also fails without the bug, and so caught something else. */
export async function failureWithoutBug({ scenario }: { scenario: Scenario }): Promise<readonly string[]> {
  const { valid, reasons } = await checkedRun({
    scenario: { ...scenario, bug: null },
    catalog: new Catalog(),
  });
  return valid === false ? reasons : [];
}

/** Updates the target's entries in `planted-seeds.json`. Returns false if a bug is not caught. */
export async function recordSeeds(target: string, print: (line: string) => void): Promise<boolean> {
  const catalog = new Catalog();
  const found = await catalog.target(target);
  const bugs = catalog.bugNames(found);
  let isComplete = true;
  for (const bug of bugs) {
    const { caughtBy } = (await catalog.findBug(found, bug)).plugin;
    const results = await soakedBug({ target, bug });
    const last = results.at(-1)!;
    const isCaught =
      last.anomalies.some(({ checker }) => checker === caughtBy) &&
      (await failureWithoutBug(last)).length === 0;
    print(
      `${target}/${bug}: ${isCaught ? 'caught' : 'NOT CAUGHT'} by ${caughtBy} in ${results.length} seeds`,
    );
    isComplete &&= isCaught;
    if (!isCaught) continue;
    const virtualMs = Math.round(results.reduce((sum, { durationMs }) => sum + durationMs, 0));
    const others = readPlantedSeeds().filter(
      (each) => each.target !== target || (each.bug !== bug && bugs.includes(each.bug)),
    );
    writePlantedSeeds([...others, { target, bug, seeds: results.length, virtualMs }]);
  }
  return isComplete;
}
