/** Selects among the resources of a draft. */
import { parentNames, shortName } from '../../clients/resources/descriptions.ts';
import type { DraftedResource } from './resources.ts';
import { rejection } from './sources.ts';

export function shownName({ name, path }: DraftedResource): string {
  return path === undefined ? name : `${path} (${name})`;
}

/** The names of the parents of each resource, by its name. */
export function parentsByName(resources: readonly DraftedResource[]): Map<string, string[]> {
  const all = Object.fromEntries(resources.map(({ name, entry }) => [name, { example: entry }]));
  return new Map(resources.map(({ name }) => [name, parentNames(name, all)]));
}

/** The resources with the given paths or last segments, and their parents. Throws `BadInputError`. */
export function selectedResources(
  resources: readonly DraftedResource[],
  wanted: readonly string[],
): DraftedResource[] {
  const names = new Set<string>();
  for (const word of wanted) {
    const found = resources.filter(({ name, path = name }) => [name, path, shortName(path)].includes(word));
    const choices = new Set(resources.map(({ name, path = name }) => shortName(path)));
    if (found.length === 0)
      throw rejection(
        `--only: the draft has no resource "${word}"; it has ${[...choices].join(', ') || 'none'}`,
      );
    for (const { name } of found) names.add(name);
  }
  const parents = parentsByName(resources);
  for (const name of names) for (const parent of parents.get(name)!) names.add(parent);
  return resources.filter(({ name }) => names.has(name));
}
