/** The mistakes that blame is judged by: the planted bugs, and mechanical mutants that soaks have noticed. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { DIST, SHORT_RUN } from '../../mutants/faultline.ts';
import { type MutantResult, SOAKED_SEEDS } from '../../mutants/mechanical.ts';
import { isInFunction } from '../../mutants/operators.ts';
import { type PlantedResult, scenariosOf } from '../../mutants/planted.ts';
import { type Mutant, sampleOf } from '../../mutants/sample.ts';
import { Catalog } from '../../src/catalog.ts';
import type { Scenario } from '../../src/core/scenario.ts';
import { ALL, swarm } from '../../src/engine/seeds/swarm.ts';
import type { ProbeSite } from '../../src/rca/blame/probe.ts';

export const PROJECT = path.dirname(DIST);
const MUTANTS_PER_TARGET = 4;

export type Mistake = { readonly target: string; readonly name: string } & (
  | { readonly kind: 'planted'; readonly seeds: number }
  | { readonly kind: 'mutant'; readonly mutant: Mutant }
);

const RESULTS = JSON.parse(readFileSync(path.join(PROJECT, 'mutants/results.json'), 'utf8')) as {
  readonly planted: readonly PlantedResult[];
  readonly mutants: readonly MutantResult[];
};

export const TARGETS: readonly string[] = [...new Set(RESULTS.planted.map(({ target }) => target))].sort();

/** In lists that one process can take: the bugs of a target, or one mutant. */
export function allMistakes(): Mistake[][] {
  const bugsOf = (target: string) =>
    RESULTS.planted
      .filter((each) => each.target === target)
      .map(({ bug, seeds }): Mistake => ({ kind: 'planted', target, name: bug, seeds }));
  const mutantsOf = (target: string) =>
    killedMutants(target)
      .slice(0, MUTANTS_PER_TARGET)
      .map((mutant): Mistake[] => [{ kind: 'mutant', target, name: mutant.id, mutant }]);
  return [...TARGETS.map(bugsOf), ...TARGETS.flatMap(mutantsOf)];
}

/** The mutants inside functions that a checker caught, in the order of their hashes. */
export function killedMutants(target: string): Mutant[] {
  const caught = RESULTS.mutants.filter(
    ({ noticedBy }) => ![null, 'crash', 'hang', 'unknown'].includes(noticedBy),
  );
  return sampleOf(target, Number.POSITIVE_INFINITY)
    .filter(({ id }) => caught.some((result) => result.id === id))
    .filter(({ file, mutation }) => isInFunction(mutation, readFileSync(path.join(DIST, file), 'utf8')));
}

/** Among these is one that shows it. */
export async function* scenariosFor(mistake: Mistake): AsyncGenerator<Scenario> {
  const { target, name } = mistake;
  if (mistake.kind === 'planted') return yield* scenariosOf({ target, bug: name }, mistake.seeds - 1);
  const catalog = new Catalog();
  const input = { target, workload: ALL, ...SHORT_RUN };
  for (let seed = 0; seed < SOAKED_SEEDS; seed++) yield await swarm(input, seed, catalog);
  for (const workload of Object.keys((await catalog.target(target)).plugin.clients))
    yield await swarm({ ...input, workload, nemeses: [] }, 0, catalog);
}

/** Tells the sites of the functions that hold the mistake. Only the bench knows that. */
export function culpritsAmong(sites: readonly ProbeSite[], mistake: Mistake): (site: ProbeSite) => boolean {
  if (mistake.kind === 'planted') return plantedAmong(sites, mistake);
  const [name, number] = mistake.mutant.place.split(':');
  const file = path.join(PROJECT, name!);
  const above = sites
    .map(({ within }) => within)
    .filter((fn) => fn.file === file && fn.line <= Number(number));
  const line = Math.max(...above.map((fn) => fn.line));
  return ({ within }) => within.file === file && within.line === line;
}

/** The functions in the file of the bug, but for those that only put its classes in place. */
function plantedAmong(
  sites: readonly ProbeSite[],
  { target, name: bug }: Mistake,
): (site: ProbeSite) => boolean {
  const file = path.join(PROJECT, 'targets', target, 'bugs', `${bug}.ts`);
  const classes = [...readFileSync(file, 'utf8').matchAll(/^class (\w+)/gm)].map(([, name]) => name);
  const makers = sites.filter(({ text }) => classes.some((name) => text.includes(`new ${name}(`)));
  const wiring = new Set(makers.map(({ within }) => within.name));
  if (classes.length > 0) wiring.add('program');
  return ({ within }) => within.file === file && !wiring.has(within.name);
}
