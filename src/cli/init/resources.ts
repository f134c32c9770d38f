/** Drafts the entries under `resources`. An entry has a step only if the check would not find that step. */
import { resourcesNamedBy, shortName } from '../../clients/resources/descriptions.ts';
import { itemPaths, listPaths, parseCollection } from '../../clients/resources/learn/conventions.ts';
import { markablePaths } from '../../clients/resources/marks.ts';
import { type Api, type Endpoint, isParameter, pathSegments } from './api.ts';
import {
  type Collection,
  findCollections,
  type LeftOut,
  pathShape,
  requestName,
  unwrappedBody,
} from './collections.ts';
import type { Data } from './data.ts';
import { todo } from './draft.ts';
import { bodyExample, ExampleTooLarge, exampleDoubts, isNaturalKey } from './example.ts';
import {
  credentialVariable,
  IDEMPOTENCY_KEY,
  isCredentialName,
  isIdName,
  isProseName,
  isUserName,
  snakeCase,
  USER,
} from './names.ts';
import { idField, idParameter, itemEndpoint, type Reference, References } from './references.ts';
import { PLAIN_TEXT, scalarExample } from './scalar-example.ts';
import type { Schema } from './schema.ts';

export interface DraftedResource {
  readonly name: string;
  /** The path of the collection, if that is not the name. */
  readonly path?: string | undefined;
  /** The example alone, or a description with `example`. */
  readonly entry: Data;
  readonly comment?: string | undefined;
}

export interface DraftedResources {
  /** Parents come before their children. */
  readonly resources: readonly DraftedResource[];
  readonly leftOut: readonly LeftOut[];
}

type Step = { readonly request: string } & Data;

interface Parts {
  readonly path: string;
  readonly example: Data;
  readonly create: Step;
  /** The fields of the description beside `example` and `create`. */
  readonly explicit: Data;
  /** Sentences about what the user may have to correct. */
  readonly doubts: readonly string[];
}

const NO_MARK =
  'no field of its body is known to accept any text or integer, which the test needs to tell writes apart';
const PARENTS_MAX = 16;
/** The client sets these headers itself. */
const OWN_HEADERS = /^(accept|content-type|content-length|authorization|cookie|host|if-match)$/i;

/** The message is the reason why a collection is left out. */
class Undraftable extends Error {}

export function draftResources(api: Api): DraftedResources {
  const { collections, leftOut } = findCollections(api);
  const complete = new Drafter(api, collections, false).all();
  // If every path has a parameter that only the user knows, such as a tenant, the draft asks for it.
  const drafted = complete.resources.length > 0 ? complete : new Drafter(api, collections, true).all();
  return { resources: drafted.resources, leftOut: [...drafted.leftOut, ...leftOut] };
}

class Drafter {
  readonly #api: Api;
  readonly #collections: readonly Collection[];
  readonly #asksUser: boolean;
  readonly #references: References;
  readonly #done = new Map<Collection, Parts | string>();
  readonly #inProgress = new Set<Collection>();
  /** The names of the parents that the last segment of their path does not identify. */
  readonly #aliases = new Map<Collection, string>();
  readonly #nameCounts = new Map<string, number>();

  constructor(api: Api, collections: readonly Collection[], asksUser: boolean) {
    this.#api = api;
    this.#collections = collections;
    this.#asksUser = asksUser;
    this.#references = new References(collections);
    for (const { noun } of collections) this.#nameCounts.set(noun, (this.#nameCounts.get(noun) ?? 0) + 1);
  }

  all(): DraftedResources {
    for (const each of this.#collections) this.#drafted(each);
    const resources = new Map<string, DraftedResource>();
    const leftOut: LeftOut[] = [];
    for (const [collection, parts] of this.#done) {
      const name = requestName(collection.create);
      if (typeof parts === 'string') {
        leftOut.push({ name, reason: parts });
        continue;
      }
      const alias = this.#aliases.get(collection);
      const own = alias ?? parts.path;
      const entry = shortestEntry(collection, parts, own);
      const naming = alias
        ? [`${alias} is the name by which other resources can refer to ${parts.path}.`]
        : [];
      const comment = [...naming, ...parts.doubts].join('\n') || undefined;
      if (resources.has(own)) leftOut.push({ name, reason: 'another resource has the same path' });
      else resources.set(own, { name: own, path: alias && parts.path, entry, comment });
    }
    return { resources: [...resources.values()], leftOut };
  }

  /** Returns the reason if the collection cannot be drafted. */
  #drafted(collection: Collection): Parts | string {
    if (this.#done.has(collection)) return this.#done.get(collection)!;
    if (this.#inProgress.has(collection) || this.#inProgress.size > PARENTS_MAX)
      return 'its parents have no end';
    this.#inProgress.add(collection);
    try {
      this.#done.set(collection, this.#parts(collection));
    } catch (error) {
      if (!(error instanceof Undraftable || error instanceof ExampleTooLarge)) throw error;
      this.#done.set(collection, error.message);
    }
    this.#inProgress.delete(collection);
    return this.#done.get(collection)!;
  }

  #parts(collection: Collection): Parts {
    const { create, input, output, update, noun } = collection;
    const id = idField(collection);
    if (this.#isLink(collection)) throw new Undraftable('it only links records that already exist');
    const shape = (endpoint: Endpoint | undefined): string => pathShape(pathSegments(endpoint?.path ?? ''));
    const key =
      shape(create) === shape(itemEndpoint(collection)) ? keyFor(idParameter(collection).schema) : undefined;
    const createStep = this.#step(collection, create, key);
    const target = createStep.request.slice(create.method.length + 1);
    const path = target.replace(/\/([^/]*\{key[.\w]*\}|new|create|add)(?=(\/|\.json)?$)/i, '') || '/';
    const danglingKeys = new Set<string>();
    const exampleWith = (fixed: Data): Data =>
      bodyExample(input.properties.size === 0 && input.type !== 'string' ? output : input, {
        related: update === undefined ? [output] : [output, unwrappedBody(update, noun).input],
        fixed,
        reference: (at, schema) => {
          if (schema.pathTemplate !== undefined) return this.#recordPath(collection, schema.pathTemplate);
          const found = this.#placeholder(this.#references.inField(collection, at, schema));
          if (
            found === undefined &&
            isIdName(at.at(-1) ?? '') &&
            at[0] !== id &&
            !isNaturalKey(at.at(-1)!, schema)
          )
            danglingKeys.add(at.join('.'));
          return found;
        },
      });
    const sentId = input.properties.get(id);
    const sendsId = sentId && !sentId.keywords.readOnly && (input.requires(id) || !/^_?(uu)?id$/i.test(id));
    const keyed =
      create.body === undefined ? {} : exampleWith(sendsId ? { [id]: key ?? keyFor(sentId) } : {});
    // The id holds the mark if no other field can, and a body without a schema may have any fields.
    const free =
      create.body && input.type === 'object' && input.properties.size === 0
        ? { title: PLAIN_TEXT, text: PLAIN_TEXT }
        : {};
    const example = [keyed, sendsId && key === undefined ? exampleWith({}) : free].find(
      (each) => markablePaths(each).length > 0,
    );
    if (example === undefined && key === '{key}' && output.properties.get(id)?.type === 'string')
      return this.#partsWithMarkedId(collection, path, { ...keyed, [id]: PLAIN_TEXT });
    if (example === undefined) throw new Undraftable(NO_MARK);
    const idempotencyKey = create.parameters.find(
      (each) => each.location === 'header' && IDEMPOTENCY_KEY.test(each.name),
    );
    const explicit = this.#unconventionalSteps(collection, path, example);
    if (idempotencyKey !== undefined) explicit.idempotencyKey = idempotencyKey.name;
    const dangling = [...danglingKeys].filter((each) => each in example);
    const doubts = exampleDoubts(input, example);
    if (dangling.length > 0) doubts.push(`${dangling.join(' and ')} may have to name an existing record.`);
    return { path, example, create: createStep, explicit, doubts };
  }

  /** For a record whose only text is the name in its path. An update of that name would move the record. */
  #partsWithMarkedId(collection: Collection, path: string, example: Data): Parts {
    const id = idField(collection);
    const create = this.#step(collection, collection.create, `{record.${id}}`);
    const { body } = collection.create;
    const sent = Object.entries(fieldByField(example)).filter(([name]) => body?.schema.properties.has(name));
    const explicit = this.#unconventionalSteps(collection, path, example);
    explicit.update = false;
    return {
      path,
      example,
      create: { ...create, [body?.format ?? 'json']: Object.fromEntries(sent) },
      explicit,
      doubts: [],
    };
  }

  /** The id of a link, such as a membership, is that of another record. A run has only one such parent. */
  #isLink(collection: Collection): boolean {
    const { input, create } = collection;
    const { name, schema } = idParameter(collection);
    if (!schema || !create.path.includes('{') || [...input.properties.keys()].some(isProseName)) return false;
    return (
      collection.read === undefined && this.#references.inField(collection, [name], schema) !== undefined
    );
  }

  /** Fills a template such as `users/{user}`. The result is undefined unless each parameter has a parent. */
  #recordPath(collection: Collection, template: string): string | undefined {
    const segments = template
      .split('/')
      .map((each, i, all) =>
        isParameter(each)
          ? this.#placeholder(this.#references.atPath(collection, all.slice(0, i + 1).join('/')))
          : each,
      );
    return segments.includes(undefined) ? undefined : segments.join('/');
  }

  #unconventionalSteps(collection: Collection, path: string, example: Data): Record<string, unknown> {
    const parsed = parseCollection(path);
    const steps: Record<string, unknown> = {};
    let conventional = itemPaths(parsed, idField(collection));
    for (const f of ['read', 'update', 'delete', 'list'] as const) {
      const endpoint = collection[f];
      if (endpoint === undefined) continue;
      const hasId = f !== 'list' && isParameter(pathSegments(endpoint.path).at(-1));
      const step = this.#step(collection, endpoint, hasId ? '{id}' : undefined);
      if (f === 'list' && endpoint.method === 'POST') Object.assign(step, { json: {} });
      if (f === 'update') Object.assign(step, unconventionalUpdateBody(collection, example, hasId));
      const target = step.request.slice(endpoint.method.length + 1);
      const isBare = Object.keys(step).length === 1;
      if (!isBare || !(f === 'list' ? listPaths(parsed) : conventional).includes(target))
        steps[f] = isBare ? step.request : step;
      // The check looks for the update and the delete at the path of the read.
      if (f === 'read') conventional = [target];
    }
    return steps;
  }

  /** The request with its required parameters. `id` replaces the last parameter of the path. */
  #step(collection: Collection, endpoint: Endpoint, id: string | undefined): Step {
    const { method, path, parameters } = endpoint;
    const filled = path.replace(/\{([^{}]*)\}/g, (whole, name: string, at: number) =>
      id !== undefined && at === path.lastIndexOf('{')
        ? id
        : this.#pathValue(collection, endpoint, name, at + whole.length),
    );
    const common = Object.keys(this.#api.access.headers ?? {}).map(snakeCase);
    const sent: { query?: Data; headers?: Data } = {};
    for (const { name, location, isRequired, schema } of parameters) {
      const isOwn = OWN_HEADERS.test(name) || IDEMPOTENCY_KEY.test(name) || common.includes(snakeCase(name));
      if (!isRequired || /[{}]/.test(name) || !(location === 'query' || (location === 'header' && !isOwn)))
        continue;
      const field = location === 'query' ? 'query' : 'headers';
      const value =
        isCredentialName(name) || schema.type === 'apiKey'
          ? credentialVariable(name)
          : this.#placeholder(this.#references.inField(collection, [name], schema));
      sent[field] = {
        ...sent[field],
        [name]: value ?? scalarExample(name, schema.type === 'array' ? schema.items : schema),
      };
    }
    return { request: `${method} ${filled}`, ...sent };
  }

  /** `end` is the position in the path after the parameter. */
  #pathValue(collection: Collection, { path, parameters }: Endpoint, name: string, end: number): string {
    const schema = parameters.find((each) => each.name === name && each.location === 'path')?.schema;
    const reference =
      this.#references.atPath(collection, path.slice(0, end)) ??
      (schema && this.#references.inField(collection, [name], schema));
    const parent = this.#placeholder(reference);
    if (parent !== undefined) return parent;
    if (schema && (schema.choices.length > 0 || 'default' in schema.keywords))
      return encodeURIComponent(String(scalarExample(name, schema)));
    if (isUserName(name)) return USER;
    if (this.#asksUser) return todo(snakeCase(name));
    throw new Undraftable(`no resource of the draft creates the {${name}} in its path`);
  }

  #placeholder(reference: Reference | undefined): string | undefined {
    if (reference === undefined) return undefined;
    const { parent, field } = reference;
    const parts = this.#drafted(parent);
    if (typeof parts === 'string') return undefined;
    const name = shortName(parts.path);
    const isUsable =
      /^[a-z][\w-]*$/i.test(name) && resourcesNamedBy(`${name}.id`, { [name]: parts }).length > 0;
    if (isUsable && name === parent.noun && this.#nameCounts.get(name) === 1) return `{${name}.${field}}`;
    const stem = snakeCase(name).replace(/^[^a-z]+|\W/g, '') || 'parent';
    if (!this.#aliases.has(parent)) this.#aliases.set(parent, `${stem}-${this.#aliases.size + 1}`);
    return `{${this.#aliases.get(parent)}.${field}}`;
  }
}

function fieldByField(example: Data): Data {
  const entries = Object.entries(example).map(([name, value]) => [
    name,
    /^[\w-]+$/.test(name) ? `{record.${name}}` : value,
  ]);
  return Object.fromEntries(entries);
}

/** The check tries only JSON that is wrapped as in the create. The result is empty if that will do. */
function unconventionalUpdateBody(
  { update, noun, wrapper }: Collection,
  example: Data,
  hasIdInPath: boolean,
): Data {
  const { format } = update!.body!;
  if (!hasIdInPath) return { [format!]: { ...fieldByField(example), id: '{id}' } };
  if (format === 'form') return { form: fieldByField(example) };
  const own = unwrappedBody(update!, noun);
  const sharesField = Object.keys(example).some((name) => own.input.properties.has(name));
  if (own.wrapper === wrapper || !sharesField) return {};
  const record = update!.method === 'PATCH' ? '{changes}' : '{record}';
  return { json: own.wrapper === undefined ? record : { [own.wrapper]: record } };
}

function keyFor(schema: Schema | undefined): string {
  if (schema?.keywords.format === 'uuid') return '{key.uuid}';
  return schema?.type === 'integer' || schema?.type === 'number' ? '{key.number}' : '{key}';
}

function shortestEntry(collection: Collection, { example, create, explicit }: Parts, name: string): Data {
  if ('json' in create || 'form' in create) return { example, create, ...explicit };
  const { wrapper } = collection;
  const { format, mediaType, schema } = collection.create.body!;
  const wrapped = <T>(record: T): T | Data => (wrapper === undefined ? record : { [wrapper]: record });
  const step: Record<string, unknown> = { ...create };
  if (/^application\/[\w.-]+\+json$/.test(mediaType))
    step.headers = { ...(create.headers as Data), 'content-type': mediaType };
  const isPlain =
    create.request === `POST ${name}` &&
    Object.keys(step).length === 1 &&
    format === 'json' &&
    schema.type !== 'array';
  if (isPlain && Object.keys(explicit).length === 0 && !('example' in wrapped(example)))
    return wrapped(example);
  if (isPlain && wrapper === undefined) return { example, ...explicit };
  if (format === 'form') step.form = fieldByField(example);
  else step.json = schema.type === 'array' ? ['{record}'] : wrapped('{record}');
  return { example, create: step, ...explicit };
}
