/** The descriptions of resources in their normal form, their parents, and the steps of their operations. */
import type { ResponseMapping } from '../../target/client-description.ts';
import type {
  LearnedResources,
  ResourceDescription,
  ResourceSection,
} from '../../target/resource-description.ts';
import { hasJsonApiBody } from '../http/message.ts';
import { pollingMs } from '../polling.ts';
import type { ProtocolName, Step } from '../protocol.ts';
import { PROTOCOLS } from '../protocols.ts';
import type { Section } from '../sections.ts';
import { isObject, placeholdersIn } from '../template.ts';
import { MISSING_STATUSES as MISSING } from './not-found-shapes.ts';

export const RESOURCE_OPERATIONS = [
  'create',
  'read',
  'update',
  'conditionalUpdate',
  'delete',
  'list',
] as const;

export type ResourceOperation = (typeof RESOURCE_OPERATIONS)[number];

type Description = ResourceDescription<Step>;
type Defaults = Partial<Record<ResourceOperation, ResponseMapping>>;

/** A placeholder that starts with one of these names never refers to a parent. */
const OWN_PREFIXES: readonly string[] = ['env', 'settings', 'cookie', 'record', 'changes', 'key'];

/** All pages of a list, and all passes over the final list, must arrive within this time. */
const LIST_MS_MAX = 120_000;

const HTTP_DEFAULTS: Defaults = {
  read: { notFound: MISSING },
  update: { notFound: MISSING },
  conditionalUpdate: { notFound: MISSING, preconditionFailed: 412 },
  delete: { notFound: MISSING },
};
const SQL_DEFAULTS: Defaults = {
  create: { preconditionFailed: ['23505', 'ER_DUP_ENTRY'] },
  update: { notFound: { rows: 0 } },
  conditionalUpdate: { preconditionFailed: { rows: 0 } },
  delete: { notFound: { rows: 0 } },
};

/** Tells a description from a bare example, which may have a text field that is called `example`. */
export function hasExample(entry: unknown): entry is Description {
  return isObject(entry) && isObject(entry.example);
}

/** Each entry gets an `example` and the section's `accept`. Parents come before their children. */
export function givenResources({ given }: Section): LearnedResources<Step> {
  const { resources = {}, accept: common = [] } = given as ResourceSection<Step>;
  const entries = Object.entries(resources).map(([name, entry]): [string, Description] => {
    const description: Description = hasExample(entry) ? entry : { example: entry };
    const accept = [...new Set([common, description.accept ?? []].flat())];
    return [name, accept.length === 0 ? description : { ...description, accept }];
  });
  return withParentsFirst(Object.fromEntries(entries));
}

export function withParentsFirst(resources: LearnedResources<Step>): LearnedResources<Step> {
  const visited = new Set<string>();
  const lineage = (name: string): string[] => {
    if (visited.has(name)) return [];
    visited.add(name);
    return [...parentNames(name, resources).flatMap(lineage), name];
  };
  const names = Object.keys(resources).flatMap(lineage);
  return Object.fromEntries(names.map((name) => [name, resources[name]!]));
}

/** The name of a resource in placeholders: `posts` for `/api/posts/` and for `/posts.json`. */
export function shortName(name: string): string {
  return (name.split('?')[0]!.split('/').findLast(Boolean) ?? '').split('.')[0]!;
}

/** The resources that a placeholder such as `posts.id` can refer to. */
export function resourcesNamedBy(placeholder: string, resources: LearnedResources): string[] {
  const [prefix = '', field] = placeholder.split('.');
  if (field === undefined || OWN_PREFIXES.includes(prefix)) return [];
  return Object.keys(resources).filter((name) => shortName(name) === prefix);
}

export function parentNames(name: string, resources: LearnedResources): string[] {
  return placeholdersIn([name, resources[name]]).flatMap((each) => resourcesNamedBy(each.name, resources));
}

/** What a description still needs before a client can execute it, if anything. */
export function missingPart({ create, fields, read, list }: Description): string | undefined {
  if (!create) return '"create"';
  if (fields === undefined) return '"fields"';
  return read || list ? undefined : '"read" or "list"';
}

/** The list is empty if the resource does not have the operation. */
export function operationSteps(
  protocol: ProtocolName,
  description: Description,
  operation: ResourceOperation,
): Step[] {
  const steps = [description[operation] || []]
    .flat()
    .map((step): Step => (typeof step === 'string' ? { [PROTOCOLS[protocol].shorthand!]: step } : step));
  const isJsonApi = [description.create]
    .flat()
    .some((step) => typeof step === 'object' && hasJsonApiBody(step.headers));
  return steps.map((step, i) => ({
    ...step,
    ...(isJsonApi && { isJsonApi }),
    defaults: defaultsFor(step, i === steps.length - 1)[operation],
  }));
}

/**
 * By function, how much longer than `--op-timeout` an operation may take. The client itself ends an operation
 * whose request gets no response, so these bounds can also cover the steps that the check has yet to learn.
 */
export function resourceWaitsMs(section: Section): Record<string, number> {
  const declared = Object.values(givenResources(section)).flatMap((description) =>
    RESOURCE_OPERATIONS.map((f) => pollingMs(operationSteps(section.protocol, description, f))),
  );
  // A write may first have to find its record in a list.
  const ms = LIST_MS_MAX + Math.max(0, ...declared);
  return { create: ms, read: ms, update: ms, delete: ms, list: ms };
}

function defaultsFor(step: Step, isLast: boolean): Defaults {
  // A 404 from a GraphQL endpoint is about the endpoint, and not about a record.
  if (step.sql === undefined) return step.graphql === undefined ? HTTP_DEFAULTS : {};
  // An earlier statement may concern another table, and a procedure reports no rows.
  const countsRecords = isLast && /^\s*(update|delete)\b/i.test(step.sql);
  return countsRecords ? SQL_DEFAULTS : { create: SQL_DEFAULTS.create! };
}
