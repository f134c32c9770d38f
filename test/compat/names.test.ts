/** Names that users put in commands, YAML files and stored runs still resolve. A rename needs an alias. */

import { describe, expect, it } from 'vitest';
import { Catalog } from '../../src/catalog.ts';
import { RECIPES } from '../../src/engine/search/recipes.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { baseline, COMMITS, firstOccurrence } from './baseline.ts';

interface TargetNames {
  readonly workloads: string[];
  readonly bugs: string[];
  readonly settings: Record<string, (string | number)[]>;
}

const catalog = new Catalog();
const isFirst = firstOccurrence();

/** The names of each target that no earlier release has. A target without such names is omitted. */
function addedNames(targets: Record<string, TargetNames>): [string, TargetNames][] {
  return Object.entries(targets).flatMap(([target, all]) => {
    const workloads = all.workloads.filter((workload) => isFirst({ target, workload }));
    const bugs = all.bugs.filter((bug) => isFirst({ target, bug }));
    const settings = Object.entries(all.settings)
      .map(([name, values]) => [name, values.filter((value) => isFirst({ target, name, value }))] as const)
      .filter(([, values]) => values.length > 0);
    if (workloads.length + bugs.length + settings.length === 0) return [];
    return [[target, { workloads, bugs, settings: Object.fromEntries(settings) }]];
  });
}

describe.each(COMMITS)('%s', (commit) => {
  const names = baseline<{
    targets: Record<string, TargetNames>;
    nemeses: Record<string, string[]>;
    checkers: Record<string, string[]>;
    deployments: string[];
  }>(commit, 'names.json');

  it.each(addedNames(names.targets))(
    '%s keeps its workloads, bugs and settings',
    async (target, released) => {
      for (const workload of released.workloads)
        await expect(resolveScenario({ target, workload, seed: 1 }, catalog)).resolves.toMatchObject({
          target,
        });
      const found = await catalog.target(target);
      for (const bug of released.bugs) await expect(catalog.findBug(found, bug)).resolves.toBeDefined();
      for (const [name, values] of Object.entries(released.settings)) {
        for (const value of values) {
          const { settings } = await resolveScenario(
            { target, seed: 1, settings: { [name]: value } },
            catalog,
          );
          const declared = found.plugin.settings[name];
          expect(settings[name]?.value, name).toBe(declared?.retired ? declared.default : value);
        }
      }
    },
  );

  it('nemeses keep their targets', async () => {
    for (const [name, targets] of Object.entries(names.nemeses))
      expect(Object.keys((await catalog.find('nemesis', name)).plugin.targets), name).toEqual(
        expect.arrayContaining(targets),
      );
  });

  it('checkers keep their anomalies', async () => {
    for (const [name, anomalies] of Object.entries(names.checkers))
      expect(Object.keys((await catalog.find('checker', name)).plugin.anomalies), name).toEqual(
        expect.arrayContaining(anomalies),
      );
  });

  it('deployments keep their names', () => {
    expect(catalog.names('deployment')).toEqual(expect.arrayContaining(names.deployments));
  });
});

const RECIPE_NAMES = COMMITS.flatMap((commit) => {
  const { recipes } = baseline<{ recipes?: string[] }>(commit, 'names.json');
  return recipes === undefined ? [] : [[commit, recipes] as const];
});

it.each(RECIPE_NAMES)('the recipes of %s keep their names', (_, released) => {
  expect(RECIPES.map(({ name }) => name)).toEqual(expect.arrayContaining(released));
});

it('every former name of a bug finds that bug, and no other', async () => {
  for (const name of catalog.names('target')) {
    const target = await catalog.target(name);
    for (const bug of catalog.bugNames(target)) {
      const { formerName = bug } = (await catalog.findBug(target, bug)).plugin;
      expect((await catalog.findBug(target, formerName)).plugin.name).toBe(bug);
    }
  }
});
