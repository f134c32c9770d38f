/** Turns several recipes into the rounds of one scenario. */
import type { Catalog } from '../../catalog.ts';
import { KeyedRandom } from '../../core/random.ts';
import type { Scenario } from '../../core/scenario.ts';
import { roundOfScenario, withRounds } from '../../core/scenario-rounds.ts';
import { rivalOf } from '../../run/resolve/resolve-faults.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { isServer } from '../../target/kinds.ts';
import { realDeployment, realRoundS } from './real-deployment.ts';
import type { Choice } from './recipe.ts';
import { recipeNamed } from './recipes.ts';
import { sampleScenario } from './sampler.ts';

interface Sampled {
  readonly recipe: string;
  readonly scenario: Scenario;
}

/** The first recipe draws what belongs to the cluster: its size, its settings and its workload. */
export async function sampleRounds(
  input: ScenarioInput,
  { later = [], ...first }: Choice,
  seed: number,
  catalog: Catalog,
): Promise<Scenario> {
  if (later.length === 0) return sampleScenario(input, first, seed, catalog);
  const { plugin: target } = await catalog.target(input.target);
  // The recipe of a server may name any node that earlier seeds have had.
  const sized = isServer(target) ? { nodes: target.nodeCount, ...input } : input;
  const head = await sampleScenario(sized, first, seed, catalog);
  const all: Sampled[] = [{ recipe: first.recipe, scenario: head }];
  const seeds = new KeyedRandom(seed, 'rounds').at(0);
  for (const choice of later) {
    const scenario = await sampleScenario(
      { ...input, nodes: head.nodes },
      choice,
      seeds.int(2 ** 31),
      catalog,
    );
    if (await canJoin(scenario, all, catalog)) all.push({ recipe: choice.recipe, scenario });
  }
  const isReal = (await realDeployment(input, catalog)) !== undefined;
  const rounds = all.map(({ recipe, scenario }) => ({
    ...roundOfScenario(scenario, recipe),
    ...(isReal && !scenario.schedule && { timeLimitS: realRoundS(recipeNamed(recipe), scenario) }),
  }));
  return withRounds(
    sharedOptions(
      all.map(({ scenario }) => scenario),
      input,
    ),
    rounds,
  );
}

/** Some nemeses are together more than a system can survive, even one after the other. */
async function canJoin(next: Scenario, earlier: readonly Sampled[], catalog: Catalog): Promise<boolean> {
  const names = [...earlier.flatMap(({ scenario }) => scenario.nemeses), ...next.nemeses];
  const nemeses = await Promise.all(names.map(async (name) => (await catalog.find('nemesis', name)).plugin));
  return nemeses.every((each) => rivalOf(each, nemeses) === undefined);
}

/** The clients and the recovery period must suit every round. Only the user's aim applies to all rounds. */
function sharedOptions(scenarios: readonly Scenario[], input: ScenarioInput): Scenario {
  const { nemesisOptions, ...first } = scenarios[0]!;
  const most = (field: 'concurrency' | 'opTimeoutS' | 'rate' | 'recoveryS' | 'loadDelayS'): number =>
    Math.max(...scenarios.map((each) => each[field] ?? 0));
  const recoveryRates = scenarios.flatMap(({ recoveryRate }) => recoveryRate ?? []);
  return {
    ...first,
    nemesisTargets: input.nemesisTargets ?? [],
    ...(input.nemesisOptions && nemesisOptions && { nemesisOptions }),
    concurrency: most('concurrency'),
    opTimeoutS: most('opTimeoutS'),
    rate: most('rate'),
    recoveryS: most('recoveryS'),
    ...(most('loadDelayS') > 0 && { loadDelayS: most('loadDelayS') }),
    ...(recoveryRates.length > 0 && { recoveryRate: Math.min(...recoveryRates) }),
    ...(scenarios.some(({ fitsRate }) => fitsRate) && { fitsRate: true }),
  };
}
