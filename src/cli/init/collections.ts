/** Groups the endpoints of an API into collections: a create, with the requests that reach its records. */
import { idRank } from '../../clients/resources/learn/conventions.ts';
import { type Api, type Endpoint, isParameter, pathSegments } from './api.ts';
import { highest } from './data.ts';
import { isIdName, nounStem, startsWithActionVerb } from './names.ts';
import type { Schema } from './schema.ts';

export interface Collection {
  /** The path segment that names the records, such as `notes`. */
  readonly noun: string;
  readonly create: Endpoint;
  readonly read: Endpoint | undefined;
  readonly update: Endpoint | undefined;
  readonly delete: Endpoint | undefined;
  readonly list: Endpoint | undefined;
  /** The field of the create's body that holds the record, if the body is not the record itself. */
  readonly wrapper: string | undefined;
  /** A record as it is sent, and as it is returned. */
  readonly input: Schema;
  readonly output: Schema;
}

/** A request or a resource that is not in the draft. */
export interface LeftOut {
  readonly name: string;
  readonly reason: string;
}

/** The endpoints of one path, by method. */
type Route = Partial<Record<string, Endpoint>>;

const CREATE_VERB = /^(new|create|add)$/i;
const IS_ACTION =
  'no request was found that reads or lists its records, so it counts as an action or a query';
const NO_LIST = 'the response to the GET at its path is not described as a list of its records';
const IS_SINGLE =
  'the GET at its path is not described as a list, but as one object, which a create would overwrite';
const LIST_VERBS = ['filter', 'list', 'query'];

/** The same text for paths that differ only in the names of parameters, or in a final slash. */
export function pathShape(segments: readonly string[]): string {
  return segments.map((each) => (isParameter(each) ? '{}' : each)).join('/');
}

export function requestName({ method, path }: Endpoint): string {
  return `${method} ${path}`;
}

export function findCollections(api: Pick<Api, 'endpoints' | 'isPartial'>): {
  collections: Collection[];
  leftOut: LeftOut[];
} {
  const routes = new Routes(api.endpoints);
  const collections: Collection[] = [];
  const reasons = new Map<Endpoint, string>();
  const owners = new Map<Endpoint | undefined, Endpoint>();
  const hasPost = api.endpoints.some(({ method }) => method === 'POST');
  const writes = api.endpoints.filter(({ method }) => method === 'POST' || method === 'PUT');
  // Of several requests that create the same records, the one with the fewest parents takes them.
  const cost = ({ method, path }: Endpoint): number => 2 * path.split('{').length + Number(method === 'PUT');
  for (const create of writes.toSorted((a, b) => cost(a) - cost(b))) {
    if (owners.has(create)) continue;
    const found = collectionCreatedBy(create, routes, { hasPost, isPartial: api.isPartial });
    const owner = typeof found === 'string' ? undefined : owners.get(found.read);
    if (typeof found === 'string') reasons.set(create, found);
    else if (owner !== undefined) reasons.set(create, `its records are those of ${requestName(owner)}`);
    else {
      collections.push(found);
      const siblings = Object.values(found.read ? routes.at(pathSegments(found.read.path)) : {});
      for (const each of [...siblings, found.update, found.list])
        if (each !== undefined) owners.set(each, create);
    }
  }
  const leftOut = [...reasons].filter(([endpoint]) => !owners.has(endpoint));
  return { collections, leftOut: leftOut.map(([each, reason]) => ({ name: requestName(each), reason })) };
}

class Routes {
  readonly #byShape = new Map<string, Route>();
  /** The routes that end in a parameter, by the stems of their last two nouns. */
  readonly #itemsByNoun = new Map<string, Set<Route>>();

  constructor(endpoints: readonly Endpoint[]) {
    for (const endpoint of endpoints) {
      const segments = pathSegments(endpoint.path);
      const route = this.at(segments);
      route[endpoint.method] ??= endpoint;
      this.#byShape.set(pathShape(segments), route);
      if (!isParameter(segments.at(-1))) continue;
      for (const stem of segments
        .filter((each) => !isParameter(each))
        .slice(-2)
        .map(nounStem))
        this.#itemsByNoun.set(stem, (this.#itemsByNoun.get(stem) ?? new Set()).add(route));
    }
  }

  at(segments: readonly string[]): Route {
    return this.#byShape.get(pathShape(segments)) ?? {};
  }

  itemsNamed(noun: string): Route[] {
    return [...(this.#itemsByNoun.get(nounStem(noun)) ?? [])];
  }
}

/** Returns the reason if the request creates no records that can be tested. */
function collectionCreatedBy(
  create: Endpoint,
  routes: Routes,
  { hasPost, isPartial }: { readonly hasPost: boolean; readonly isPartial: boolean },
): Collection | string {
  if (create.isDeprecated) return 'it is deprecated';
  const segments = pathSegments(create.path);
  const isPut = create.method === 'PUT';
  const hasItems = Object.keys(routes.at([...segments, '{}'])).length > 0;
  const choosesId = isParameter(segments.at(-1)) && (isPut || !hasItems);
  const hasVerb = CREATE_VERB.test(segments.at(-1) ?? '') && !isParameter(segments.at(-2));
  const base = choosesId || hasVerb ? segments.slice(0, -1) : segments;
  const noun = base.findLast((each) => !isParameter(each)) ?? 'records';
  if ((choosesId || isPut) && !create.creates && (hasPost || !choosesId))
    return 'nothing says that it creates a record';
  const isAction = create.isAction || startsWithActionVerb(noun);
  if (isAction && (choosesId || !(hasItems || noun.endsWith('s'))))
    return 'its name or summary describes an action';
  const { wrapper, input } = unwrappedBody(create, noun);
  const beside = choosesId ? undefined : routes.at(segments).GET;
  if (beside !== undefined && isSingleObject(beside.result, input)) return IS_SINGLE;
  const created = recordIn(create.result, input);
  const own = routes.at([...base, '{}']);
  // Beside a create that takes only a name in its path, a POST to the collection creates records in bulk.
  const isBulk = !choosesId && [...input.properties.values()].some(({ type }) => type === 'array');
  if (isBulk && own.POST?.creates && !own.POST.body)
    return `its records are those of ${requestName(own.POST)}`;
  const other = own.GET || choosesId ? {} : itemsElsewhere(routes, base, noun, created);
  const item: Route = { ...own, ...other };
  const lists = [base, [...base.slice(0, -1), `${noun}s`], [...base, 'list'], [...base, 'all']];
  const list =
    lists.map((each) => routes.at(each).GET).find((each) => each && isList(each, input, hasItems)) ??
    LIST_VERBS.map((verb) => routes.at([...base, verb]).POST).find(
      (each) =>
        each?.body?.format === 'json' && !each.body.schema.declaresRequired && isList(each, input, false),
    );
  const wasEchoed =
    isPartial && sharedFields(created, input) > 0 && [...created.properties.keys()].some(isIdName);
  if (item.GET === undefined && list === undefined && !wasEchoed)
    return routes.at(base).GET === undefined ? IS_ACTION : NO_LIST;
  if (create.body === undefined && !choosesId) return 'it has no documented body';
  if (create.body && create.body.format === undefined)
    return `its body is ${create.body.mediaType}, and not JSON or a form`;
  const outputs = [item.GET, create, list].flatMap((each) => (each ? recordIn(each.result, input) : []));
  // A PUT on the collection names its record by the id in its body.
  const byBody = routes.at(base).PUT;
  const namesRecord = item.GET !== undefined && byBody?.body?.schema.properties.has('id');
  const others = [item.POST, namesRecord ? byBody : undefined].filter((each) => each !== create);
  const updates = [item.PATCH, item.PUT, ...others];
  return {
    noun,
    create,
    read: item.GET,
    // A list in the body is a JSON Patch, which a description cannot build from the changes.
    update: updates.find((each) => each?.body?.format !== undefined && each.body.schema.type !== 'array'),
    delete: item.DELETE,
    list,
    wrapper,
    input,
    output: outputs.find(({ properties }) => properties.size > 0) ?? created,
  };
}

/** `POST /orgs/{org}/teams` leads to `/teams/{id}` if both return one type, and `/notes` to `/note/{id}`. */
function itemsElsewhere(routes: Routes, base: readonly string[], noun: string, created: Schema): Route {
  const stems = (segments: readonly string[]): string => pathShape(segments).split('/').map(nounStem).join();
  const { size } = created.properties;
  const matching = routes.itemsNamed(noun).filter((route) => {
    const { path, result } = route.GET ?? Object.values(route)[0]!;
    if (stems(pathSegments(path).slice(0, -1)) === stems(base)) return true;
    const read = recordIn(result, created);
    return route.GET && size > 1 && read.properties.size === size && sharedFields(read, created) === size;
  });
  return highest(matching, (route) => -Object.values(route)[0]!.path.split('/').length) ?? {};
}

export function unwrappedBody(
  { body, result }: Endpoint,
  noun: string,
): Pick<Collection, 'wrapper' | 'input'> {
  const schema = body?.schema ?? result;
  if (schema.type === 'array') return { wrapper: undefined, input: schema.items };
  const fields = [...schema.properties];
  const [wrapper, input = schema] =
    fields.find(
      ([name, each]) =>
        each.properties.size > 0 &&
        (fields.length === 1 ||
          (nounStem(name) === nounStem(noun) &&
            fields.every(([other]) => other === name || !schema.requires(other)))),
    ) ?? [];
  return { wrapper, input };
}

function sharedFields(a: Schema, b: Schema): number {
  return [...b.properties.keys()].filter((name) => a.properties.has(name)).length;
}

/** The schema and what is at most two fields below it, which covers the usual envelopes. */
function envelopeContents(schema: Schema): Schema[] {
  const children = ({ properties }: Schema): Schema[] =>
    properties.has('id') ? [] : [...properties.values()];
  return [...new Set([schema, ...children(schema), ...children(schema).flatMap(children)])];
}

/** The part of a response that is most like the given record. */
function recordIn(response: Schema, like: Schema): Schema {
  if (2 * sharedFields(response, like) > Math.max(2, like.properties.size)) return response;
  const records = envelopeContents(response).map((each) => (each.type === 'array' ? each.items : each));
  return highest(records, (each) => sharedFields(each, like) + Number(each.properties.has('id')) / 2)!;
}

/**
 * Whether a response is the object that a request with this body changes. For the body `{ name, bio }`, both
 * `{ id, name, roles: [] }` and `{ data: { bio } }` are, but the envelope `{ name, items: [] }` is not.
 */
function isSingleObject(response: Schema, input: Schema): boolean {
  const parts = envelopeContents(response);
  const lists = parts.filter(({ type }) => type === 'array');
  const inItems = Math.max(0, ...lists.map(({ items }) => sharedFields(items, input)));
  return parts.some((part) => {
    const shared = sharedFields(part, input);
    const hasId = [...part.properties.keys()].some((name) => idRank(name) === 1);
    const hasAll = shared > 0 && shared === input.properties.size;
    if (shared <= inItems) return hasAll && hasId;
    return lists.length === 0 || hasAll || hasId || shared > 1;
  });
}

/** A GET beside a POST may also return one object, such as the settings that the POST replaces. */
function isList({ result, path }: Endpoint, input: Schema, hasItems: boolean): boolean {
  if (hasItems) return true;
  if (result.type !== 'array' && result.properties.size === 0) return /s$/.test(pathSegments(path).join());
  if (result.type !== 'array' && sharedFields(result, input) === input.properties.size) return false;
  return envelopeContents(result).some(
    (each) => each.type === 'array' && (each.items.type === undefined || sharedFields(each.items, input) > 0),
  );
}
