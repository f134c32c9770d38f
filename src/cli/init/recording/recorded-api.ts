/** Derives the endpoints of one server from a HAR recording. Each text passes the `Redactor` here. */
import { plural } from '../../../text/format.ts';
import { type Api, bodyFormat, type Endpoint, isParameter, type Parameter, pathSegments } from '../api.ts';
import { findCollections } from '../collections.ts';
import { type Data, highest, objectOf } from '../data.ts';
import { IDEMPOTENCY_KEY, isCredentialName, isIdName, isUserName, nounStem } from '../names.ts';
import { percentDecoded, Schemas } from '../schema.ts';
import { type Exchange, leaves, recordedExchanges } from './exchanges.ts';
import { CSRF_NAME, recordedAccess } from './recorded-access.ts';
import { Redactor } from './redactor.ts';

const METHODS = ['GET', 'POST', 'PUT', 'PATCH', 'DELETE'];
const LOOPBACK = /^(localhost|.*\.localhost|127\.[\d.]+|\[::1\])$/;

export function recordedApi(har: Data): Api {
  const all = recordedExchanges(har);
  const redactor = new Redactor(all);
  const byOrigin = new Map<string, Exchange[]>();
  for (const each of firstParty(all)) {
    if (!byOrigin.has(each.url.origin)) byOrigin.set(each.url.origin, []);
    byOrigin.get(each.url.origin)!.push(each);
  }
  const apis = [...byOrigin.values(), []].map((own) => serverApi(own, redactor, all.length - own.length));
  return highest(apis, (api) => findCollections(api).collections.length)!;
}

/** The requests to this machine, and to the site of the first page or else of the most requests. */
function firstParty(all: readonly Exchange[]): Exchange[] {
  const site = ({ url: { hostname } }: Exchange): string =>
    LOOPBACK.test(hostname)
      ? ''
      : (/[^.]+(\.(co|com|org|net|ac|gov))?\.[a-z]+$/.exec(hostname)?.[0] ?? hostname);
  const counts = new Map<string, number>();
  for (const each of all) counts.set(site(each), (counts.get(site(each)) ?? 0) + 1);
  if (counts.has('') && all.some((each) => site(each) === '' && each.method !== 'GET'))
    return all.filter((each) => site(each) === '');
  const startsWithPage = all[0]?.method === 'GET' && all[0].response.mediaType === 'text/html';
  const main = startsWithPage ? all[0] : highest(all, (each) => counts.get(site(each))!);
  return all.filter((each) => site(each) === site(main!));
}

function serverApi(own: readonly Exchange[], redactor: Redactor, ignored: number): Api {
  const served = own.filter(
    ({ method, status }) => METHODS.includes(method) && status >= 200 && status < 400,
  );
  const { access, loginPaths } = recordedAccess(served, redactor);
  const records = new SeenRecords(redactor);
  const endpoints = new Map<string, Endpoint>();
  for (const exchange of served) {
    const { method, url, response } = exchange;
    const path = records.pathTemplate(exchange);
    const isData = response.mediaType !== 'text/html' || exchange.status === 204;
    if (isData && !loginPaths.includes(url.pathname) && !endpoints.has(`${method} ${path}`))
      endpoints.set(`${method} ${path}`, recordedEndpoint(exchange, path, records, redactor));
    records.add(exchange, path);
  }
  return {
    endpoints: [...endpoints.values()],
    isPartial: true,
    access,
    port: Number(own[0]?.url.port) || undefined,
    notes: ignored === 0 ? [] : [`The draft ignores ${plural(ignored, 'request')} to other servers.`],
  };
}

function recordedEndpoint(
  exchange: Exchange,
  path: string,
  records: SeenRecords,
  redactor: Redactor,
): Endpoint {
  const { method, url, status, request, response } = exchange;
  const schemas = new Schemas();
  const schema = (value: unknown, name?: string) =>
    schemas.schema({ example: redactor.redacted(value, name) });
  const parameters = (location: string, pairs: Iterable<readonly [string, string]>): Parameter[] =>
    [...pairs]
      .filter(([name]) => redactor.isName(name))
      .map(([name, value]) => ({ name, location, isRequired: true, schema: schema(value, name) }));
  const { mediaType } = request;
  // An empty field of a form may be a date or a reference, for which no substitute is valid.
  const fields = Object.entries(objectOf(request.body)).filter(
    ([name, value]) => !CSRF_NAME.test(name) && value !== '',
  );
  const sent = Array.isArray(request.body) ? request.body : Object.fromEntries(fields);
  return {
    method,
    path,
    parameters: [
      // The query of a read is a filter or a page, which would hide records.
      ...parameters(
        'query',
        [...url.searchParams].filter(
          ([name]) => method === 'POST' || (isCredentialName(name) && !/page|next/i.test(name)),
        ),
      ),
      ...parameters(
        'header',
        request.headers.filter(([name]) => IDEMPOTENCY_KEY.test(name)),
      ),
    ],
    body: mediaType === '' ? undefined : { format: bodyFormat(mediaType), mediaType, schema: schema(sent) },
    result: schema(response.body),
    creates: status === 201,
    foreignKeys: records.foreignKeys(request.body),
  };
}

/** The records in the responses so far. They show which parts of a later request are ids. */
class SeenRecords {
  readonly #redactor: Redactor;
  /** The name of the field that had a value, by the noun of its record and that value. */
  readonly #fields = new Map<string, string>();
  /** The nouns of the created records that have an id, by that id. */
  readonly #nouns = new Map<string, Set<string>>();
  readonly #users = new Set<string>();

  constructor(redactor: Redactor) {
    this.#redactor = redactor;
  }

  add({ method, request, response }: Exchange, template: string): void {
    const noun = pathSegments(template).findLast((each) => !isParameter(each)) ?? '';
    const shallowFirst = leaves(response.body).sort(([a], [b]) => a.split('.').length - b.split('.').length);
    for (const [path, text] of [...shallowFirst, ...leaves(request.body)]) {
      const [key, field] = [`${nounStem(noun)} ${text}`, path.split('.').at(-1)!];
      if (isUserName(field)) this.#users.add(text);
      const isBetter = !this.#fields.has(key) || /^(_?id|slug)$/.test(path);
      if (isBetter && this.#redactor.isName(field)) this.#fields.set(key, field);
    }
    const id = shallowFirst.find(([path]) => /(^|\.)_?id$/.test(path))?.[1];
    if (method === 'POST' && id !== undefined)
      this.#nouns.set(id, (this.#nouns.get(id) ?? new Set()).add(noun));
  }

  pathTemplate({ method, status, response, url: { pathname } }: Exchange): string {
    const echoed = leaves(response.body).filter(
      ([path]) => /^\w+$/.test(path) && this.#redactor.isName(path),
    );
    let noun = '';
    const segments = pathSegments(pathname).map((segment, i, all) => {
      const text = percentDecoded(segment);
      const isVersion = /^(|api|rest)$/.test(noun) && /^v?\d(\.\d+|(alpha|beta)\d)?$/.test(text);
      if (isVersion) return segment;
      const field = this.#fields.get(`${nounStem(noun)} ${text}`);
      if (field !== undefined) return `{${field}}`;
      const isPrefix = /^(|api)$/.test(noun);
      if (this.#users.has(text) && !isPrefix && !/^\d+$/.test(text)) return '{username}';
      // The response repeats the owner in `/users/ann/tokens`, and the name in `POST /users/bob`.
      const [echo = ''] = echoed.find(([, value]) => value === text) ?? [];
      const namesRecord = isUserName(echo) || (i === all.length - 1 && /^(id|name|slug|key)$/.test(echo));
      if (namesRecord && !isPrefix && all[i - 1] === noun && noun.endsWith('s')) return `{${echo}}`;
      const isChosenId = method === 'PUT' && status === 201 && i === all.length - 1 && !isPrefix;
      if (isChosenId) this.#fields.set(`${nounStem(noun)} ${text}`, 'id');
      if (isChosenId || !this.#redactor.isName(text) || (this.#redactor.isSecret(text) && !isPrefix))
        return '{id}';
      noun = text;
      return segment;
    });
    return `/${segments.join('/')}${/.(\/|\.json)$/.exec(pathname)?.[1] ?? ''}`;
  }

  /** A small number equals an id by chance, so it counts only in a field that is named like an id. */
  foreignKeys(body: unknown): Map<string, string> {
    const entries = leaves(body).flatMap(([path, text]): [string, string][] => {
      const [noun, other] = this.#nouns.get(text) ?? [];
      const name = path
        .replace(/\.\d+$/, '')
        .split('.')
        .at(-1)!;
      const isKey = name !== 'id' && (isIdName(name) || !/^\d{1,6}$/.test(text));
      return noun !== undefined && other === undefined && isKey ? [[name, noun]] : [];
    });
    return new Map(entries);
  }
}
