/** Names the recipe of a seed, for the search and for the progress line. */
import type { SeedSpec } from '../seeds/seed.ts';
import { BRANCH_RECIPE } from './recipes.ts';

/** The recipe of a seed that the search has chosen. */
export function recipeName(spec: SeedSpec): string | undefined {
  if ('scenario' in spec) return spec.scenario.forks && BRANCH_RECIPE.name;
  return typeof spec.open === 'object' ? spec.open.recipe : undefined;
}
