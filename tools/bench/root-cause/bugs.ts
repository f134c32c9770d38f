/** Bugs with a known location: the planted ones, and mechanical mutants that soaks have caught. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { Catalog } from '../../../src/catalog.ts';
import { hashString } from '../../../src/core/random.ts';
import type { Scenario } from '../../../src/core/scenario.ts';
import { ALL, swarm } from '../../../src/engine/seeds/swarm.ts';
import type { ProbeSite } from '../../../src/rca/blame/experiment.ts';
import { isInFunction } from '../../mutation/operators.ts';
import { scenariosOf } from '../../mutation/planted.ts';
import { readPlantedSeeds } from '../../mutation/planted-seeds.ts';
import { type Mutant, sampleOf } from '../../mutation/sample.ts';
import { DIST, PROJECT } from '../../paths.ts';

/** Short runs under a light load cover more faults and settings in the same time. */
export const SHORT_RUN = { timeLimitS: 10, rate: 50 } as const;
export const SOAKED_SEEDS = 50;
export const SHRINK_S = 120;
export const BLAME_S = 60;

export type KnownBug = { readonly target: string; readonly name: string } & (
  | { readonly kind: 'planted'; readonly seeds: number }
  | { readonly kind: 'mutant'; readonly mutant: Mutant }
);

const PLANTED = readPlantedSeeds();
/** The ids of a fixed sample of mutants that a checker caught in the scenarios of `scenariosFor`. */
const KILLED = JSON.parse(
  readFileSync(path.join(PROJECT, 'tools/bench/root-cause/killed-mutants.json'), 'utf8'),
) as readonly string[];

/** All, or those in `BENCH_TARGETS`. */
export const TARGETS: readonly string[] =
  process.env.BENCH_TARGETS?.split(',') ?? [...new Set(PLANTED.map(({ target }) => target))].sort();

export function cacheNameOf({ target, name }: KnownBug): string {
  return `root-cause/${target}.${name}`;
}

/** In the order of their hashes. */
export function plantedBugsOf(target: string): KnownBug[] {
  return PLANTED.filter((each) => each.target === target)
    .toSorted((a, b) => hashString(a.bug) - hashString(b.bug))
    .map(({ bug, seeds }): KnownBug => ({ kind: 'planted', target, name: bug, seeds }));
}

export function mutantBugsOf(target: string): KnownBug[] {
  return killedMutants(target).map((mutant) => ({ kind: 'mutant', target, name: mutant.id, mutant }));
}

/** The mutants inside functions that a checker caught, in the order of their hashes. */
export function killedMutants(target: string): Mutant[] {
  return sampleOf(target, Number.POSITIVE_INFINITY)
    .filter(({ id }) => KILLED.includes(id))
    .filter(({ file, mutation }) => isInFunction(mutation, readFileSync(path.join(DIST, file), 'utf8')));
}

/** One of these fails. */
export async function* scenariosFor(bug: KnownBug): AsyncGenerator<Scenario> {
  const { target, name } = bug;
  if (bug.kind === 'planted') return yield* scenariosOf({ target, bug: name }, bug.seeds - 1);
  const catalog = new Catalog();
  const input = { target, workload: ALL, ...SHORT_RUN };
  for (let seed = 0; seed < SOAKED_SEEDS; seed++) yield await swarm(input, seed, catalog);
  for (const workload of Object.keys((await catalog.target(target)).plugin.clients))
    yield await swarm({ ...input, workload, nemeses: [] }, 0, catalog);
}

/**
 * Whether the function contains the bug. A planted bug is a file of its own, in which every function counts;
 * a mutant is in one function.
 */
export function isCulprit({ file, line }: ProbeSite['within'], bug: KnownBug): boolean {
  if (bug.kind === 'planted')
    return file === path.join(PROJECT, 'targets', bug.target, 'bugs', `${bug.name}.ts`);
  const [name, number] = bug.mutant.place.split(':');
  if (file !== path.join(PROJECT, name!) || line > Number(number)) return false;
  // The function ends before the next line that is indented no deeper than its first.
  const lines = readFileSync(file, 'utf8').split('\n');
  const indentOf = (text: string) => text.search(/\S/);
  const isOutside = (text: string) =>
    indentOf(text) >= 0 && indentOf(text) <= indentOf(lines[line - 1]!) && !/^\s*(\)|\}:)/.test(text);
  return !lines.slice(line, Number(number)).some(isOutside);
}
