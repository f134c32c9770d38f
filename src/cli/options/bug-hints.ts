/**
 * A planted bug may declare the options and the number of seeds with which a random soak finds it. They are
 * defaults, and do not apply if the user requests the guided search. A real deployment has time for only a
 * few seeds, so its soak stays guided, within those of the options that it can follow.
 */
import type { Catalog } from '../../catalog.ts';
import type { Capability } from '../../core/cluster.ts';
import type { Search } from '../../engine/soak.ts';
import { capabilitiesOf } from '../../run/capabilities.ts';
import { defaultDeploymentOf, type ScenarioInput } from '../../run/resolve.ts';
import type { Bug } from '../../target/target.ts';
import { Options } from './option.ts';
import { scenarioInput } from './scenario-options.ts';

const SEEDS = 100;

export async function soakInput(
  options: Options,
  catalog: Catalog,
  onNote: (text: string) => void = () => {},
): Promise<{ readonly input: ScenarioInput; readonly seeds: number; readonly search: Search | undefined }> {
  const input = await scenarioInput(options);
  const seeds = options.whole('seeds', 1);
  const search = options.text('search') as Search | undefined;
  const { target, bug } = input;
  if (bug === undefined || bug === null) return { input, seeds: seeds ?? SEEDS, search };
  const found = await catalog.target(target);
  const { plugin } = await catalog.findBug(found, bug);
  const budget = seeds ?? plugin.seeds ?? SEEDS;
  if (search === 'guided' || (search === undefined && plugin.soak === undefined))
    return { input, seeds: seeds ?? Math.max(budget, SEEDS), search };
  const { plugin: deployment } = await catalog.find(
    'deployment',
    input.on ?? defaultDeploymentOf(found.plugin),
  );
  const declared = plugin.soak ?? {};
  const { usable, omitted } = deployment.deterministic
    ? { usable: declared, omitted: [] }
    : await realHints(declared, capabilitiesOf({ target: found.plugin, deployment }), catalog);
  if (omitted.length > 0 && input.nemeses === undefined)
    onNote(
      `the soak leaves out ${omitted.join(' and ')} of the bug ${bug}, which ${deployment.name} cannot do`,
    );
  const hints = Object.entries(usable).map(
    ([name, value]) => [name, { text: String(value), where: `${name} of bug ${bug}` }] as const,
  );
  return {
    input: await scenarioInput(options.over(new Options(hints))),
    seeds: budget,
    search: search ?? (deployment.deterministic ? 'random' : 'guided'),
  };
}

type Hints = NonNullable<Bug['soak']>;

/** If none of the declared nemeses can run, the soak samples its own. */
async function realHints(
  { trigger, ...hints }: Hints,
  capabilities: readonly Capability[],
  catalog: Catalog,
): Promise<{ readonly usable: Hints; readonly omitted: readonly string[] }> {
  const { nemesis = '', 'nemesis-targets': _targets, 'nemesis-option': _options, ...unaimed } = hints;
  const names = String(nemesis).split(',');
  const impossible = (await catalog.all('nemesis'))
    .filter(({ name, needs }) => names.includes(name) && needs.some((need) => !capabilities.includes(need)))
    .map(({ name }) => name);
  const omitted = impossible.map((name) => `the nemesis "${name}"`);
  if (trigger !== undefined) omitted.push(`the trigger "${trigger}"`);
  if (impossible.length === 0) return { usable: hints, omitted };
  // The targets and the options may be those of a nemesis that is left out.
  const rest = names.filter((name) => !impossible.includes(name));
  return { usable: rest.length === 0 ? unaimed : { ...unaimed, nemesis: rest.join() }, omitted };
}
