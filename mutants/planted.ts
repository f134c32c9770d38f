/**
 * Runs each planted bug within its seed budget, and the correct targets, where a failure is a false alarm.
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
  /** Whether the checker that it names found it, in a run that passes without the bug. */
  readonly isCaught: boolean;
  /** The seeds that this took, and their virtual time. */
  readonly seeds: number;
  readonly ownMs: number;
}

export interface CorrectResult {
  readonly target: string;
  readonly seeds: number;
  readonly firstSeed: number;
  readonly ownMs: number;
  /** The commands that reproduce the false alarms. */
  readonly alarms: readonly string[];
  /** Seeds with an unknown verdict. */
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
export async function soakedBug(subject: { target: string; bug: string }, likely = 0): Promise<SeedResult[]> {
  const catalog = new Catalog();
  const { caughtBy } = (await catalog.findBug(await catalog.target(subject.target), subject.bug)).plugin;
  const results: SeedResult[] = [];
  for await (const scenario of scenariosOf(subject, likely)) {
    results.push(await checkedRun({ scenario, catalog, recordTrace: scenario.seed === likely }));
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
  const outcome = await faultline([...soakOf(target, seeds, firstSeed), '--keep-going']);
  if (outcome?.totals === undefined)
    throw new Error(`the soak of ${target} has failed: ${outcome?.error?.message ?? 'no output'}`);
  const alarms = (outcome.seeds ?? [])
    .filter(({ valid }) => valid === false)
    .map(({ reproduce }) => reproduce);
  const { ownMs, unknown } = outcome.totals;
  return { target, seeds: outcome.totals.seeds, firstSeed, ownMs, alarms, unknown };
}

/** Random scenarios that were run in two processes each. */
export interface ReplayResult {
  readonly target: string;
  readonly seeds: number;
  readonly firstSeed: number;
  /** The commands of those whose trace hashes differed. */
  readonly different: readonly string[];
}

export async function tryReplay(target: string, seeds: number, firstSeed: number): Promise<ReplayResult> {
  const subject = [...soakOf(target, seeds, firstSeed), '--keep-going'];
  const [first, second] = [await faultline(subject), await faultline(subject)];
  if (first?.seeds?.length !== seeds || second?.seeds?.length !== seeds)
    throw new Error(`the seeds of ${target} from ${firstSeed} did not all finish`);
  const others = second.seeds;
  const different = first.seeds.filter(({ traceHash }, i) => traceHash !== others[i]!.traceHash);
  return { target, seeds, firstSeed, different: different.map(({ reproduce }) => reproduce) };
}
