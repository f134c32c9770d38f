/**
 * Planted bugs, each with its own budget of seeds, and the correct targets, where every failure is a false
 * alarm.
 */

import { Catalog } from '../src/catalog.ts';
import { soakInput } from '../src/cli/bug-hints.ts';
import { Options } from '../src/cli/option.ts';
import type { Scenario } from '../src/core/scenario.ts';
import { checkedRun } from '../src/engine/seeds/seed.ts';
import { swarm } from '../src/engine/seeds/swarm.ts';
import type { SeedResult } from '../src/views/seed.ts';
import { faultline, soakOf } from './faultline.ts';

export interface PlantedResult {
  readonly target: string;
  readonly bug: string;
  readonly caughtBy: string;
  /** Whether the checker that it names has found it, in a run that does not fail without it. */
  readonly isCaught: boolean;
  /** Seeds until then, and their length in their own time. */
  readonly seeds: number;
  readonly ownMs: number;
}

export interface CorrectResult {
  readonly target: string;
  readonly seeds: number;
  readonly firstSeed: number;
  readonly ownMs: number;
  /** Commands that show the false alarms. */
  readonly alarms: readonly string[];
  /** Seeds of which the checkers could not tell. */
  readonly unknown: number;
}

export async function plantedBugs(
  target: string,
): Promise<{ readonly name: string; readonly caughtBy: string }[]> {
  const catalog = new Catalog();
  const found = await catalog.find('target', target);
  return Promise.all(
    catalog.bugNames(found).map(async (bug) => {
      const { name, caughtBy } = (await catalog.findBug(found, bug)).plugin;
      return { name, caughtBy };
    }),
  );
}

/**
 * The seeds of `faultline soak TARGET --bug NAME --search random`, up to the first that the bug's checker
 * fails. All in this process: a fresh one would spend more on compiling the simulator than on most bugs.
 * `likely`: a seed that is tried before the others.
 */
export async function soakedBug(words: { target: string; bug: string }, likely = 0): Promise<SeedResult[]> {
  const catalog = new Catalog();
  const { caughtBy } = (await catalog.findBug(await catalog.target(words.target), words.bug)).plugin;
  const results: SeedResult[] = [];
  for await (const scenario of scenariosOf(words, likely)) {
    results.push(await checkedRun({ scenario, catalog, recordTrace: scenario.seed === likely }));
    if (results.at(-1)!.anomalies.some(({ checker }) => checker === caughtBy)) break;
  }
  return results;
}

/** Those that a soak of the bug runs, the `likely` seed first. */
export async function* scenariosOf(
  words: { target: string; bug: string },
  likely: number,
): AsyncGenerator<Scenario> {
  const catalog = new Catalog();
  const options = new Options(
    Object.entries({ ...words, search: 'random' }).map(([where, text]) => [where, { text, where }]),
  );
  const { input, seeds } = await soakInput(options, catalog);
  const all = Array.from({ length: seeds }, (_, seed) => seed);
  for (const seed of all.sort((a, b) => Number(b === likely) - Number(a === likely)))
    yield await swarm(input, seed, catalog);
}

/** Why the same run fails without the bug too, in which case it has caught something else; mostly nothing. */
export async function failureWithoutBug({ scenario }: SeedResult): Promise<readonly string[]> {
  const { valid, reasons } = await checkedRun({
    scenario: { ...scenario, bug: null },
    catalog: new Catalog(),
  });
  return valid === false ? reasons : [];
}

export async function tryBug(
  target: string,
  { name: bug, caughtBy }: { name: string; caughtBy: string },
): Promise<PlantedResult> {
  const results = await soakedBug({ target, bug });
  const last = results.at(-1)!;
  const isCaught =
    last.anomalies.some(({ checker }) => checker === caughtBy) &&
    (await failureWithoutBug(last)).length === 0;
  const ownMs = Math.round(results.reduce((sum, { durationMs }) => sum + durationMs, 0));
  return { target, bug, caughtBy, isCaught, seeds: results.length, ownMs };
}

export async function tryCorrect(target: string, seeds: number, firstSeed: number): Promise<CorrectResult> {
  const answer = await faultline([...soakOf(target, seeds, firstSeed), '--keep-going']);
  if (answer?.totals === undefined)
    throw new Error(`the soak of ${target} has failed: ${answer?.error?.message ?? 'it said nothing'}`);
  const alarms = (answer.seeds ?? [])
    .filter(({ valid }) => valid === false)
    .map(({ reproduce }) => reproduce);
  const { ownMs, unknown } = answer.totals;
  return { target, seeds: answer.totals.seeds, firstSeed, ownMs, alarms, unknown };
}

/** Random scenarios that were run in two processes each. */
export interface ReplayResult {
  readonly target: string;
  readonly seeds: number;
  readonly firstSeed: number;
  /** Commands of those whose trace hashes were not the same. */
  readonly different: readonly string[];
}

export async function tryReplay(target: string, seeds: number, firstSeed: number): Promise<ReplayResult> {
  const words = [...soakOf(target, seeds, firstSeed), '--keep-going'];
  const [first, second] = [await faultline(words), await faultline(words)];
  if (first?.seeds?.length !== seeds || second?.seeds?.length !== seeds)
    throw new Error(`the seeds of ${target} from ${firstSeed} did not all come to their end`);
  const others = second.seeds;
  const different = first.seeds.filter(({ traceHash }, i) => traceHash !== others[i]!.traceHash);
  return { target, seeds, firstSeed, different: different.map(({ reproduce }) => reproduce) };
}
