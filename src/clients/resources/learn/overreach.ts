/**
 * A stored scenario may come from anywhere, and its resources hold requests that run with the user's
 * credentials. Each request must therefore be in the user's own target, or follow from it by a convention.
 */
import { isDeepStrictEqual } from 'node:util';
import type { LearnedResources, ResourceDescription } from '../../../target/resource-description.ts';
import { requestLine } from '../../http/message.ts';
import type { Step } from '../../protocol.ts';
import { placeholdersIn } from '../../template.ts';
import { RESOURCE_OPERATIONS, type ResourceOperation } from '../descriptions.ts';
import {
  createdUnder,
  createPaths,
  HEADERS,
  itemPaths,
  listPaths,
  parseCollection,
  ROW_FILTER,
  taskPaths,
  UPDATE_METHODS,
  writablePath,
} from './conventions.ts';

type Description = ResourceDescription<unknown>;

/** Stands for a `ROW_FILTER` on any column, because only an experiment shows which column is the id. */
const ANY_ROW_FILTER = '?id=eq.{id}';

/** Names the first thing that `stored` does and `given` does not allow. Undefined if there is none. */
export function overreach(stored: LearnedResources, given: LearnedResources): string | undefined {
  for (const [name, resource] of Object.entries(stored)) {
    if (!Object.hasOwn(given, name)) return `the target has no resource ${name}`;
    const own = given[name]!;
    const allowed = placeholderNames([name, own]);
    const variable = placeholderNames(resource).find(
      (each) => each.startsWith('env.') && !allowed.includes(each),
    );
    if (variable !== undefined) return `the target does not use {${variable}} for ${name}`;
    if (![undefined, own.idempotencyKey, HEADERS.idempotency].includes(resource.idempotencyKey))
      return `the target does not have the stored "idempotencyKey" of ${name}`;
    const f = RESOURCE_OPERATIONS.find((each) => !isAllowed(name, each, resource, own));
    if (f !== undefined) return `the target does not allow the stored "${f}" of ${name}`;
  }
  return undefined;
}

function isAllowed(name: string, f: ResourceOperation, stored: Description, given: Description): boolean {
  if (given[f] === false) return !stored[f];
  // The check derives a conditional update from the update.
  const own = stepList(given[f] ?? (f === 'conditionalUpdate' ? given.update : undefined));
  const all = RESOURCE_OPERATIONS.flatMap((each) => stepList(given[each]));
  const requests = conventionalRequests(name, given);
  // Another header, such as `Host`, could reroute a request.
  const isKnownHeader = ([header, value]: readonly [string, unknown]): boolean =>
    Object.values<string>(HEADERS).includes(header) || all.some(({ headers }) => headers?.[header] === value);
  // A saved value replaces the placeholder of its name, so a saved `id` could aim a write at any record.
  const learnedSaves = ['version', 'task', ...(f === 'create' ? ['id'] : [])];
  const isKnownSave = ([saved, source]: readonly [string, unknown]): boolean =>
    learnedSaves.includes(saved) || own.some(({ save }) => isDeepStrictEqual(save?.[saved], source));
  return stepList(stored[f]).every((step, i) => {
    if (!Object.entries(step.headers ?? {}).every(isKnownHeader)) return false;
    if (!Object.entries(step.save ?? {}).every(isKnownSave)) return false;
    if (own[i] !== undefined && sendsSame(step, own[i])) return true;
    if (step.sql !== undefined || step.graphql !== undefined) return false;
    if (step.query !== undefined && f !== 'list') return false;
    const request = step.request?.replace(ROW_FILTER, ANY_ROW_FILTER) ?? '';
    // A read of the version may precede a write, and a poll may follow it.
    return [...requests[f], ...(i === 0 ? requests.read : requests.poll)].includes(request);
  });
}

/** The check may have added the record as the body of a request that had none. */
function sendsSame(stored: Step, given: Step): boolean {
  const sent = (step: Step): unknown[] => {
    const { request, sql, graphql, variables, query, form, body, json } = step as Record<string, unknown>;
    return [sql ?? request, graphql, variables, query, form, body, given.json === undefined || json];
  };
  return isDeepStrictEqual(sent(stored), sent(given));
}

/**
 * The requests that the check may try. Paths that come from a response, such as a link or the name of the id
 * field, are left out: they could name any collection, so they must be learned again.
 */
function conventionalRequests(
  name: string,
  given: Description,
): Record<ResourceOperation | 'poll', string[]> {
  const path = [name, createdUnder(stepList(given.create)[0] ?? {})].find((each) => each.startsWith('/'));
  const posted = path === undefined ? [] : createPaths(parseCollection(path));
  const collections = posted.map(parseCollection);
  const items = [
    ...collections.flatMap((each) => [...itemPaths(each), each.base + ANY_ROW_FILTER]),
    ...[writablePath(stepList(given.read)) ?? []].flat(),
  ];
  const givenLists = stepList(given.list)
    .map(requestLine)
    .flatMap(({ method, template }) => (method === 'GET' ? template : []));
  const requests = (method: string, paths: readonly string[]): string[] =>
    paths.map((each) => `${method} ${each}`);
  const updates = UPDATE_METHODS.flatMap((method) => requests(method, items));
  return {
    create: requests('POST', posted),
    read: requests('GET', items),
    update: updates,
    conditionalUpdate: updates,
    delete: requests('DELETE', items),
    list: requests('GET', [...collections.flatMap(listPaths), ...givenLists]),
    poll: requests('GET', ['{task}', ...posted.flatMap((each) => taskPaths(each))]),
  };
}

/** A text is a request or a statement. Both are compared as `request`. */
function stepList(steps: unknown): Step[] {
  return [steps || []].flat().map((step) => (typeof step === 'string' ? { request: step } : step));
}

function placeholderNames(data: unknown): string[] {
  return placeholdersIn(data).map(({ name }) => name);
}
