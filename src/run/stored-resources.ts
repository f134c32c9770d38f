/** A stored scenario may come from anywhere, so its resources are validated before a checker reads them. */

import { isObject } from '../clients/template.ts';
import { BadInputError } from '../core/errors.ts';

/** Throws `BadInputError` unless the resources have the shape of a description, under some protocol. */
export async function validateResources(resources: Readonly<Record<string, unknown>>): Promise<void> {
  const { DESCRIPTIONS } = await import('../catalog/client-schema.ts');
  const { dottedPath, findProblem } = await import('../core/schema.ts');
  const problemUnder = (protocol: string): string | undefined =>
    findProblem(DESCRIPTIONS.resources!, { [protocol]: { resources } }, (path) => dottedPath(path.slice(1)))
      ?.message;
  // The schema takes an entry without `example` for an example, and would not look at its fields.
  const bare = Object.entries(resources).find(([, each]) => !isObject(each) || !isObject(each.example));
  const problem = bare ? `${bare[0]} has no example` : problemUnder('postgres') && problemUnder('http');
  if (problem !== undefined)
    throw new BadInputError('bad-description', `the resources of the scenario are damaged: ${problem}`);
}
