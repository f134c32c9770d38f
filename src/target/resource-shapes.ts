/** Derives what the workload and the checker need to know from explicit descriptions of resources. */
import type { ResourceShape } from '../core/resources.ts';
import type { LearnedResources } from './resource-description.ts';

const CHANGES_PLACEHOLDER = /(?<![{$])\{changes(\.[\w.-]+)?(\|\w+)?\}/;

export function resourceShapes(learned: LearnedResources): ResourceShape[] {
  return Object.entries(learned).map(([name, description]) => {
    const { fields = [], immutable = [], unique = [], accept = [], id = 'id' } = description;
    const updates = [description.update, description.conditionalUpdate].filter(Boolean);
    // An update of the id would move the record to an address that the client does not know.
    const mutable = fields.filter((field) => field !== id && !immutable.includes(field));
    return {
      name,
      fields,
      updatedFields: updates.length > 0 ? mutable : [],
      uniqueFields: unique,
      hasPartialUpdate:
        updates.length > 0 && updates.every((steps) => CHANGES_PLACEHOLDER.test(JSON.stringify(steps))),
      hasConditionalUpdate: Boolean(description.conditionalUpdate),
      hasUpsert: description.upsert === true,
      hasIdempotencyKey: description.idempotencyKey !== undefined,
      hasRead: Boolean(description.read),
      hasDelete: Boolean(description.delete),
      hasList: Boolean(description.list),
      accept: [accept].flat(),
    };
  });
}
