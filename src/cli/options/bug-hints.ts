/**
 * A planted bug may declare the options and the number of seeds with which a random soak finds it. They are
 * defaults, and do not apply if the user requests the guided search.
 */
import type { Catalog } from '../../catalog.ts';
import type { Search } from '../../engine/soak.ts';
import type { ScenarioInput } from '../../run/resolve.ts';
import { Options } from './option.ts';
import { scenarioInput } from './scenario-options.ts';

const SEEDS = 100;

export async function soakInput(
  options: Options,
  catalog: Catalog,
): Promise<{ readonly input: ScenarioInput; readonly seeds: number; readonly search: Search | undefined }> {
  const input = await scenarioInput(options);
  const seeds = options.whole('seeds', 1);
  const search = options.text('search') as Search | undefined;
  const { target, bug } = input;
  if (bug === undefined || bug === null) return { input, seeds: seeds ?? SEEDS, search };
  const { plugin } = await catalog.findBug(await catalog.target(target), bug);
  const budget = seeds ?? plugin.seeds ?? SEEDS;
  if (search === 'guided' || (search === undefined && plugin.soak === undefined))
    return { input, seeds: seeds ?? Math.max(budget, SEEDS), search };
  const hints = Object.entries(plugin.soak ?? {}).map(
    ([name, value]) => [name, { text: String(value), where: `${name} of bug ${bug}` }] as const,
  );
  return {
    input: await scenarioInput(options.over(new Options(hints))),
    seeds: budget,
    search: search ?? 'random',
  };
}
