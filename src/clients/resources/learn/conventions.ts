/**
 * What web frameworks commonly do. A convention only proposes a candidate; an experiment decides. A stored
 * run may use these paths, methods and headers without an experiment (see `overreach.ts`).
 */
import { requestLine } from '../../http/message.ts';
import type { Step } from '../../protocol.ts';
import type { Lab } from './lab.ts';

/** A way to put a record into a request. */
export interface Wrapper {
  readonly headers?: Readonly<Record<string, string>>;
  /** `id` is given in an update, for a format that requires the id there. */
  wrap(record: unknown, id?: string): unknown;
}

export const BARE: Wrapper = { wrap: (record) => record };

export const UPDATE_METHODS: readonly string[] = ['PATCH', 'PUT', 'POST'];

/** The headers that the check may add to a request. */
export const HEADERS = {
  format: 'content-type',
  version: 'if-match',
  preference: 'prefer',
  idempotency: 'Idempotency-Key',
} as const;

/** How PostgREST addresses a row. */
export const ROW_FILTER = /\?\w+=eq\.\{id\}$/;

/** The statuses with which a server rejects a method, a path or a format, whatever the fields are. */
export const UNSUPPORTED: readonly unknown[] = [401, 404, 405, 406, 415, 501];

/** The parameters for the size of a page, each with any page or offset parameter of its own. */
export const PAGE_SIZES: Readonly<Record<string, { readonly page?: string; readonly offset?: string }>> = {
  limit: {},
  per_page: {},
  page_size: {},
  size: {},
  perPage: {},
  pageSize: { page: 'pageNumber' },
  _limit: { page: '_page', offset: '_start' },
  'page[size]': { page: 'page[number]' },
  'page[limit]': { offset: 'page[offset]' },
  'pagination[pageSize]': { page: 'pagination[page]' },
  itemsPerPage: {},
  perpage: {},
  maxResults: { offset: 'startAt' },
  take: {},
  count: {},
  $top: { offset: '$skip' },
  $limit: { offset: '$skip' },
};
export const OFFSETS = ['offset', 'skip', 'start', 'from'];
export const CURSORS = ['cursor', 'after', 'page_token', 'pageToken', 'starting_after', 'since'];

/** The parts of a path such as `/api/notes.json?draft=1` or `/notes/`. */
export interface Collection {
  readonly base: string;
  /** A slash, a file extension, or nothing. */
  readonly ending: string;
  readonly query: string;
  readonly plural: string;
}

export function parseCollection(path: string): Collection {
  const [, base = '', ending = '', query = ''] = /^([^?]*?)(\/|\.json)?(\?.*)?$/s.exec(path)!;
  return { base, ending, query, plural: base.split('/').at(-1)! };
}

/** The path to which records are posted. Undefined for SQL and GraphQL, where nothing can be guessed. */
export function collectionPath(lab: Lab): string | undefined {
  const [create] = lab.steps('create');
  if (lab.resources.section.protocol !== 'http' || create?.graphql !== undefined) return undefined;
  const isNamed = lab.name.startsWith('/') && (create === undefined || lab.given.create !== undefined);
  return isNamed ? lab.name : create && createdUnder(create);
}

/** The path of a create, without the segment in which the client chooses the id. */
export function createdUnder(create: Step): string {
  return requestLine(create).template.replace(/\/[^/]*\{(key|uuid|record\.)[^/]*(\/?)$/, '$2');
}

export function createPaths({ base, ending, query }: Collection): string[] {
  return [ending, ending === '' ? '/' : ''].map((end) => base + end + query);
}

/** The paths at which the task of a write to the collection may be. */
export function taskPaths(collection: string = '/'): string[] {
  const segments = collection.split('/').slice(0, 4);
  const roots = segments.slice(1).map((_, i) => segments.slice(0, i + 1).join('/'));
  return roots.flatMap((root) => ['tasks', 'jobs', 'operations'].map((name) => `${root}/${name}/{task}`));
}

/**
 * The path of a read, if a write may go there too. A server may ignore a filter in the query of a write, and
 * then change the whole collection, so the only filter that counts is `ROW_FILTER`.
 */
export function writablePath([read, other]: readonly Step[]): string | undefined {
  if (read === undefined || (other ?? read.graphql) !== undefined) return undefined;
  const { method, template } = requestLine(read);
  return method === 'GET' && (/^[^?]*\{id\}/.test(template) || ROW_FILTER.test(template))
    ? template
    : undefined;
}

function singulars(plural: string): string[] {
  const forms = [plural.replace(/ies$/, 'y'), plural.replace(/(s|x|ch|sh)es$/, '$1')];
  return [...forms.filter((form) => form !== plural), plural.replace(/s$/, '')];
}

export function wrappersFor({ plural }: Collection): Wrapper[] {
  const names = [...singulars(plural.replaceAll('-', '_')), 'data'].filter((name) => /^\w+$/.test(name));
  const jsonApi = { [HEADERS.format]: 'application/vnd.api+json' };
  return [
    BARE,
    ...names.map((name): Wrapper => ({ wrap: (record) => ({ [name]: record }) })),
    ...[plural, ...singulars(plural)].map(
      (type): Wrapper => ({
        headers: jsonApi,
        wrap: (attributes, id) => ({ data: { type, ...(id && { id }), attributes } }),
      }),
    ),
    { wrap: (record) => [record] },
    { wrap: (record) => ({ [plural]: [record] }) },
    { ...BARE, headers: jsonApi },
    { ...BARE, headers: { [HEADERS.format]: 'application/ld+json' } },
  ];
}

/** The paths at which a record may be, the likeliest first. Some need the name of its id field. */
export function itemPaths({ base, ending, plural }: Collection, idName: string = ''): string[] {
  const parent = base.slice(0, -plural.length - 1);
  const byName = [`${base}?${idName}=eq.{id}`, `${base}/${idName}/{id}`, `${parent}/${idName}/{id}`];
  return [
    `${base}/{id}${ending}`,
    `${base}/{id}${ending === '' ? '/' : ''}`,
    // A record under a parent often has a path without that parent.
    `${base.replace(/\/[^/]+\/\{[^/]+\}(?=\/[^/]+$)/, '')}/{id}${ending}`,
    `${base.replace(/\/\{[^/]+\}(?=\/[^/]+$)/, '')}/{id}${ending}`,
    `${parent}/${singulars(plural)[0]}/{id}${ending}`,
    ...(/^\w+$/.test(idName) ? byName : []),
  ];
}

export function listPaths({ base, ending, query }: Collection): string[] {
  const others = ['s', '/list', '/search', '/_all_docs?include_docs=true'];
  return [base + ending + query, ...others.map((each) => base + each)];
}

/**
 * How likely a field is to be the id in a path; 0 is the likeliest. In an empty database, a number within the
 * parent equals the global id, and an application that has both uses the former in paths.
 */
export function idRank(name: string): number {
  const patterns = [/^(iid|number)$/, /^(_?id|pk|uu?id)$/i, /id$/i, /^(key|slug|name|code|href|self|url)$/i];
  return [...patterns, /^/].findIndex((pattern) => pattern.test(name));
}
