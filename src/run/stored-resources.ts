/**
 * A stored scenario may come from anywhere, and its resources hold requests that run with the user's
 * credentials. These checks keep them within what the user's own target describes.
 */

import { isDeepStrictEqual } from 'node:util';
import type { Step } from '../clients/protocol.ts';
import { isObject, placeholdersIn } from '../clients/template.ts';
import { BadInputError } from '../core/errors.ts';
import type { LearnedResources, ResourceDescription } from '../target/resource-description.ts';

type Description = ResourceDescription<unknown>;

const OPERATIONS = ['create', 'read', 'update', 'conditionalUpdate', 'delete', 'list'] as const;
type OperationName = (typeof OPERATIONS)[number];

const METHODS: Readonly<Record<OperationName, readonly string[]>> = {
  create: ['POST'],
  read: ['GET'],
  update: ['PATCH', 'PUT', 'POST'],
  conditionalUpdate: ['PATCH', 'PUT', 'POST'],
  delete: ['DELETE'],
  list: ['GET'],
};
/** The step with which a write waits for the task that the server has named. */
const TASK_POLL = /^GET ((\/[\w-]+)*\/(tasks|jobs|operations)\/)?\{task\}$/;
/** The headers that the check may add. Another one, such as `Host`, could reroute a request. */
const LEARNED_HEADERS: readonly string[] = [
  'if-match',
  'content-type',
  'accept',
  'prefer',
  'idempotency-key',
];
/** The end of a record's path: its id, as the last segment or as the only parameter. */
const ID_SUFFIX = /(\/\{id\}(\/|\.json)?|\?\w+=eq\.\{id\})$/;
/** What may follow the path of a collection in a request that reads it. */
const READ_SUFFIX = /^s?(\/\w+)?(\/|\.json)?(\?.*)?$/;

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
    const header = resource.idempotencyKey;
    if (header && header !== own.idempotencyKey && !LEARNED_HEADERS.includes(header.toLowerCase()))
      return `the target does not have the stored "idempotencyKey" of ${name}`;
    const f = OPERATIONS.find((each) => !isAllowed(name, each, resource, own));
    if (f !== undefined) return `the target does not allow the stored "${f}" of ${name}`;
  }
  return undefined;
}

function isAllowed(name: string, f: OperationName, stored: Description, given: Description): boolean {
  if (given[f] === false) return !stored[f];
  // The check derives a conditional update from the update.
  const own = stepList(given[f] ?? (f === 'conditionalUpdate' ? given.update : undefined));
  const all = OPERATIONS.flatMap((each) => stepList(given[each]));
  const paths = [name, ...all.map((step) => requestParts(step).target)].filter((path) =>
    path.startsWith('/'),
  );
  const isKnownHeader = ([header, value]: readonly [string, unknown]): boolean =>
    LEARNED_HEADERS.includes(header.toLowerCase()) || all.some(({ headers }) => headers?.[header] === value);
  return stepList(stored[f]).every((step, i) => {
    if (!Object.entries(step.headers ?? {}).every(isKnownHeader)) return false;
    if (own[i] !== undefined && sendsSame(step, own[i])) return true;
    if (step.sql !== undefined || step.graphql !== undefined) return false;
    return (i > 0 && TASK_POLL.test(step.request ?? '')) || paths.some((path) => isDerived(step, f, path));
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

/** Whether the step reads the collection at `path`, creates a record in it, or addresses one by its id. */
function isDerived(step: Step, f: OperationName, path: string): boolean {
  const { method, target } = requestParts(step);
  if (!METHODS[f].includes(method)) return false;
  const base = path.replace(/(\/\{(id|key)\})?(\/|\.json)?(\?.*)?$/, '');
  if (method === 'GET' && target.startsWith(base) && READ_SUFFIX.test(target.slice(base.length))) return true;
  if (step.query !== undefined) return false;
  if (f === 'create') return [path, base, `${base}/`].includes(target);
  // A record's path may lack the parents of its collection, and may name that collection in the singular.
  const parts = target.replace(ID_SUFFIX, '').split('/');
  const known = base.split('/');
  const last = parts.pop()!;
  return (
    ID_SUFFIX.test(target) &&
    [last, `${last}s`].includes(known.at(-1)!) &&
    parts.every((part) => known.includes(part))
  );
}

/** A text is a request or a statement. Both are compared as `request`. */
function stepList(steps: unknown): Step[] {
  return [steps || []].flat().map((step) => (typeof step === 'string' ? { request: step } : step));
}

function requestParts({ request = '' }: Step): { readonly method: string; readonly target: string } {
  const [, method = '', target = ''] = /^(\S+)\s+(.*)$/s.exec(request.trim()) ?? [];
  return { method, target };
}

function placeholderNames(data: unknown): string[] {
  return placeholdersIn(data).map(({ name }) => name);
}
