/** Selects the recipes whose preconditions a system meets, and that override none of the user's options. */
import type { ScenarioInput } from '../../run/resolve.ts';
import type { LoadedTarget } from '../../target/kinds.ts';
import { openOptions } from './open-options.ts';
import type { Recipe, SystemFacts } from './recipe.ts';
import { RECIPES } from './recipes.ts';

/** The recipes for the user's own timing stand in for all others with faults, and share this weight. */
const GIVEN_TIMING_WEIGHT = 80;

/** Returns each recipe with its weight. `facts` is undefined unless the target is a server. */
export function applicableRecipes(
  input: ScenarioInput,
  target: LoadedTarget,
  facts: SystemFacts | undefined,
): Map<Recipe, number> {
  const open = openOptions(input, target);
  const weights = new Map<Recipe, number>();
  for (const recipe of RECIPES) {
    const { requires, decides } = recipe;
    const weight = facts === undefined ? recipe.envWeight : recipe.weight;
    const isMet = facts === undefined || requires === undefined || facts[requires].length > 0;
    if (weight !== undefined && isMet && decides.every((each) => open[each])) weights.set(recipe, weight);
  }
  if (open.timing || (open.steps && facts !== undefined)) return weights;
  const standIns = RECIPES.filter(
    ({ servesPace, decides }) =>
      servesPace === (input.pace ?? 'random') && decides.every((each) => each === 'timing' || open[each]),
  );
  for (const recipe of standIns) weights.set(recipe, GIVEN_TIMING_WEIGHT / standIns.length);
  return weights;
}
