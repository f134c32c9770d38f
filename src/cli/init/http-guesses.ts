/** Guesses which operations of an HTTP API fit which workload. */
import { Block, type Field, field, type Guess, todo } from './draft.ts';
import { type Api, type ApiOperation, type Data, listOf } from './openapi.ts';

const NOTES = {
  effects: [
    'Checks that each submission takes effect exactly once. Some are sent again with the same {value}.',
    '"effects" lists the values that have taken effect. It is read at the end of the run.',
  ],
  register: [
    'Checks that reads and writes of each key are linearizable. A write must create its key.',
    'Add "cas", with {expected} and {value}, if the API has a conditional write.',
  ],
  counter: ['Checks that no addition is lost or applied twice. Each counter must exist and start at 0.'],
  set: [
    'Checks that no acknowledged element is lost. The list must start empty, and be read whole.',
    'Some elements are added again, which must not store a second copy.',
  ],
} as const;

const LAST_PARAMETER = /\/\{([^{}/]+)\}\/?$/;
const IDEMPOTENCY_KEY = /idempoten/i;
const INCREMENT = /\/(inc|incr|increment|increments|deposit|deposits|credit|add)\/?$/i;
const IDENTIFIER = /^id$|[_-]id$|[a-z]I[dD]$/;
const HEALTH = /\/(health|healthz|ready|readyz|readiness|ping)$/i;
const NESTING_MAX = 3;

/** Descriptions with nothing filled in, for an API about which nothing is known. */
export function blankGuesses(): Guess[] {
  const [list, item] = [`/${todo('path')}`, `/${todo('path')}/{key}`];
  const json = field('json', { [todo('field')]: '{value}' });
  const send = (request: string, ...more: Field[]) => new Block([field('request', request), ...more, json]);
  const read = (request: string, result: string, ...more: Field[]) =>
    new Block([
      field('request', request),
      field('result', todo(`path in the response, such as ${result}`)),
      ...more,
    ]);
  const key = field('headers', { 'Idempotency-Key': '{value|uuid}' });
  const all = read(`GET ${list}`, 'items[].id');
  return [
    guess('set', field('add', send(`POST ${list}`)), field('read', all)),
    guess('effects', field('submit', send(`POST ${list}`, key)), field('effects', all)),
    guess(
      'register',
      field('write', send(`PUT ${item}`)),
      field('read', read(`GET ${item}`, 'data.value', field('notFound', 404))),
    ),
    guess('counter', field('add', send(`POST ${item}`)), field('read', read(`GET ${item}`, 'balance'))),
  ];
}

/** At most one guess per workload, the most promising first. Empty if no operations fit. */
export function guessesFor(api: Api): Guess[] {
  const found = api.operations.flatMap((write) => candidatesOf(api, write));
  const doubtsOf = (each: Guess): number => JSON.stringify(each).split('<TODO').length;
  const order = Object.keys(NOTES);
  return found
    .sort((a, b) => doubtsOf(a) - doubtsOf(b) || order.indexOf(a.workload) - order.indexOf(b.workload))
    .filter((each, i, all) => all.findIndex(({ workload }) => workload === each.workload) === i);
}

/** A request that succeeds when the server is ready. */
export function healthCheckOf({ operations }: Api): string | undefined {
  const found = operations.find(({ method, path }) => method === 'GET' && HEALTH.test(path));
  return found === undefined || found.path.includes('{') ? undefined : `GET ${found.path}`;
}

function guess(workload: keyof typeof NOTES, ...fields: Field[]): Guess {
  return { workload, notes: NOTES[workload], protocol: 'http', fields };
}

function candidatesOf(api: Api, write: ApiOperation): Guess[] {
  const shapeOf = (path: string): string => path.replace(/\{[^{}]*\}/g, '{}').replace(/\/$/, '');
  const readAt = (path: string) =>
    api.operations.find((each) => each.method === 'GET' && shapeOf(each.path) === shapeOf(path));
  const { method, path } = write;
  const pair = (read: ApiOperation, isList: boolean) => new Pair(api, write, read, isList);
  if (method === 'POST' && INCREMENT.test(path)) {
    const read = readAt(path.replace(INCREMENT, ''));
    if (read !== undefined) return [guess('counter', ...pair(read, false).fields('add', 'read'))];
  }
  const read = readAt(path);
  if (read === undefined) return [];
  if (method === 'PUT' && LAST_PARAMETER.test(path))
    return [guess('register', ...pair(read, false).fields('write', 'read'))];
  if (method !== 'POST' || LAST_PARAMETER.test(path)) return [];
  return write.parameters.some(({ name }) => IDEMPOTENCY_KEY.test(name))
    ? [guess('effects', ...pair(read, true).fields('submit', 'effects'))]
    : [guess('set', ...pair(read, true).fields('add', 'read'))];
}

/** An operation that writes a value, and one that reads it back. */
class Pair {
  readonly #api: Api;
  readonly #write: ApiOperation;
  readonly #read: ApiOperation;
  readonly #isList: boolean;
  /** The field of the request's body that carries the value. */
  readonly #carrier: string | undefined;
  readonly #result: string | undefined;

  constructor(api: Api, write: ApiOperation, read: ApiOperation, isList: boolean) {
    [this.#api, this.#write, this.#read, this.#isList] = [api, write, read, isList];
    const paths = this.#pathsIn(read.result, '').filter((each) => each.includes('[]') === isList);
    const pathOf = (name: string) => paths.find((each) => each === name || each.endsWith(`.${name}`));
    const rankOf = ([name, { type }]: readonly [string, Data]): number =>
      4 * Number(pathOf(name) === undefined) + 2 * Number(IDENTIFIER.test(name)) + Number(type === 'string');
    const usable = api.propertiesOf(write.body?.schema ?? {}).filter(([, each]) => takesAnyInteger(each));
    this.#carrier = usable.sort((a, b) => rankOf(a) - rankOf(b))[0]?.[0];
    const counts = INCREMENT.test(write.path)
      ? paths.filter((each) => /(balance|count|total|value)$/i.test(each))
      : [];
    const only = paths.length === 1 ? paths[0] : undefined;
    this.#result = (counts[0] ?? (this.#carrier && pathOf(this.#carrier)) ?? only)?.replace(/^\[\]\.?/, '');
  }

  fields(write: string, read: string): Field[] {
    const headers = credentialsOf(this.#write.security ?? this.#read.security);
    const { body } = this.#write;
    const isSent = this.#carrier !== undefined || takesAnyInteger(body?.schema ?? {});
    const data = isSent ? this.#sample(body!.schema, this.#carrier) : { [todo('field')]: '{value}' };
    const format = body?.format === 'body' && typeof data !== 'string' ? 'json' : (body?.format ?? 'json');
    const result =
      this.#result ?? todo(`path of ${this.#isList ? 'the values' : 'the value'} in the response`);
    const isPaged = this.#read.parameters.some(({ name }) => /limit|page|cursor|offset/i.test(name));
    return [
      ...(headers ? [field('headers', headers, 'The environment variable must be set for the run.')] : []),
      field(write, new Block([...this.#request(this.#write), field(format, data)])),
      field(
        read,
        new Block([
          ...this.#request(this.#read),
          result !== '' && field('result', result),
          write === 'write' && field('notFound', 404),
        ]),
        this.#isList && isPaged
          ? 'This list has pages. Raise its limit in "query", or follow them with "next".'
          : undefined,
      ),
    ];
  }

  #request({ method, path, parameters }: ApiOperation): Field[] {
    const keyAt = this.#isList ? -1 : path.lastIndexOf('{');
    const filled = path.replace(/\{([^{}]*)\}/g, (_, name, at) =>
      at === keyAt ? this.#key(name) : todo(name),
    );
    const given = (location: string): Field[] => {
      const entries = parameters
        .filter((each) => each.location === location && (each.isRequired || IDEMPOTENCY_KEY.test(each.name)))
        .map(({ name, schema }) => {
          if (!IDEMPOTENCY_KEY.test(name)) return [name, constantOf(name, schema)];
          return [name, this.#isList && method !== 'GET' ? '{value|uuid}' : '{uuid}'];
        });
      return entries.length === 0
        ? []
        : [field(location === 'query' ? 'query' : 'headers', Object.fromEntries(entries))];
    };
    return [field('request', `${method} ${filled}`), ...given('query'), ...given('header')];
  }

  #key(name: string): string {
    const parameters = [...this.#write.parameters, ...this.#read.parameters];
    return parameters.some((each) => each.name === name && each.schema.format === 'uuid')
      ? '{key|uuid}'
      : '{key}';
  }

  /** The required fields, and the one that carries the value. */
  #sample(schema: Data, carrier: string | undefined, depth = 0): unknown {
    if (depth === 0 && carrier === undefined) return placeholderOf('value', schema);
    const entries = this.#api.propertiesOf(schema).flatMap(([name, each]) => {
      if (name === carrier) return [[name, placeholderOf('value', each)]];
      if (each.readOnly === true || !listOf(schema.required).includes(name)) return [];
      if (depth === 0 && name === 'id') return [[name, placeholderOf(this.#isList ? 'value' : 'key', each)]];
      const isNested = each.type === 'object' && depth < NESTING_MAX;
      return [[name, isNested ? this.#sample(each, undefined, depth + 1) : constantOf(name, each)]];
    });
    return Object.fromEntries(entries);
  }

  /** The paths of the scalars in a response, the shortest first. */
  #pathsIn(schema: Data, path: string, depth = 0): string[] {
    if (['integer', 'number', 'string'].includes(schema.type as string)) return [path];
    if (depth > NESTING_MAX) return [];
    if (schema.type === 'array')
      return path.includes('[]') ? [] : this.#pathsIn(this.#api.schema(schema.items), `${path}[]`, depth + 1);
    return this.#api
      .propertiesOf(schema)
      .flatMap(([name, each]) => this.#pathsIn(each, path === '' ? name : `${path}.${name}`, depth + 1))
      .sort((a, b) => a.split('.').length - b.split('.').length);
  }
}

function takesAnyInteger(schema: Data): boolean {
  if (schema.readOnly === true || ['enum', 'const', 'pattern', 'maximum'].some((name) => name in schema))
    return false;
  if (schema.type === 'string') return schema.format === undefined && !(Number(schema.minLength) > 1);
  return (schema.type === 'integer' || schema.type === 'number') && !(Number(schema.minimum) > 0);
}

function placeholderOf(name: string, { type, format }: Data): string {
  if (format === 'uuid') return `{${name}|uuid}`;
  return type === 'string' ? `{${name}|string}` : `{${name}}`;
}

/** A value for a required field. An id must refer to something that exists, so it is not guessed. */
function constantOf(name: string, schema: Data): unknown {
  const { type, format, minimum } = schema;
  const shown = schema.const ?? schema.default ?? schema.example ?? listOf(schema.enum)[0];
  if (IDENTIFIER.test(name)) return todo(name);
  if (['number', 'boolean'].includes(typeof shown)) return shown;
  if (typeof shown === 'string' && /^[^{}$\r\n]*$/.test(shown)) return shown;
  if (type === 'integer' || type === 'number') return typeof minimum === 'number' ? Math.max(1, minimum) : 1;
  if (type === 'boolean') return false;
  if (type === 'array') return [];
  return type === 'string' && format === undefined && !('pattern' in schema) ? 'faultline' : todo(name);
}

function credentialsOf(scheme: Data | undefined): Record<string, string> | undefined {
  if (scheme === undefined) return undefined;
  if (scheme.type === 'apiKey' && scheme.in === 'header') return { [String(scheme.name)]: '{env.API_KEY}' };
  if (scheme.type === 'apiKey') return { [todo(`send ${scheme.name} in the ${scheme.in}`)]: '{env.API_KEY}' };
  const isBasic = [scheme.type, scheme.scheme].some((each) => /^basic$/i.test(String(each)));
  return { Authorization: isBasic ? 'Basic {env.API_LOGIN|base64}' : 'Bearer {env.API_TOKEN}' };
}
