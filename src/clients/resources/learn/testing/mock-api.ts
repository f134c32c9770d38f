/** An in-memory application with one resource, `/api/notes`, in any combination of common API styles. */

type Row = Record<string, unknown>;

export const STYLES = {
  format: ['plain', 'rails', 'laravel', 'json-api', 'strapi', 'hal', 'wordpress', 'postgrest', 'renamed'],
  ids: ['serial', 'text', 'number-in-parent', 'slug'],
  created: ['record', 'id', 'location', 'task'],
  ending: ['', '/'],
  update: ['patch', 'merge-patch', 'put', 'put-with-id', 'upsert', 'post', 'none'],
  etag: ['none', 'ignored', 'enforced', 'required'],
  deleted: [404, 410, 403, 'null', 'flag', 'time', 'none'],
  paging: ['link-header', 'link', 'cursor', 'page', 'page-from-0', 'offset'],
  sizeName: ['', 'limit', 'page[size]'],
  taken: [0, 400, 409, 500],
  isEmailFixed: [false, true],
  hasIdempotencyKey: [false, true],
  userRecords: [2, 0, 13],
} as const;

export type Style = { readonly [Name in keyof typeof STYLES]: (typeof STYLES)[Name][number] };

export interface MockRequest {
  readonly method: string;
  readonly url: URL;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: unknown;
}

export type MockResponse = [status: number, body?: unknown, headers?: Record<string, string>];

interface Stored {
  readonly serial: number;
  readonly isUsers: boolean;
  fields: Row;
  version: number;
  isDeleted: boolean;
}

/** `state` is an enumeration, `owner` a foreign key, `code` is cut short, and `secret` is write-only. */
export const EXAMPLE: Row = {
  title: 'a',
  stars: 1,
  email: 'a@example.test',
  state: 'open',
  owner: 1,
  code: 'x',
  secret: 's',
};

const PAGE_SIZE = 10;
const METHODS: Readonly<Record<Style['update'], string>> = {
  patch: 'PATCH',
  'merge-patch': 'PATCH',
  put: 'PUT',
  'put-with-id': 'PUT',
  upsert: 'PUT',
  post: 'POST',
  none: '',
};

export class MockApi {
  readonly style: Style;
  /** The changing requests that went to the collection, to a record of the user, or to an id never given. */
  readonly harm: string[] = [];
  readonly #records: Stored[] = [];
  readonly #byKey = new Map<string, Stored>();
  readonly #polls = new Map<string, number>();

  constructor(style: Partial<Style> = {}) {
    const defaults = Object.fromEntries(Object.entries(STYLES).map(([name, [first]]) => [name, first]));
    this.style = { ...defaults, ...style } as Style;
    for (let i = 0; i < this.style.userRecords; i++)
      this.#insert({ ...EXAMPLE, title: `u${i}`, email: `u${i}@x.test` }, true);
  }

  get live(): readonly Stored[] {
    return this.#records.filter(({ isDeleted }) => !isDeleted);
  }

  respond(request: MockRequest): MockResponse {
    const { method, url } = request;
    const { format, ending } = this.style;
    if (url.pathname.startsWith('/api/tasks/')) return this.#task(url.pathname);
    const match = new RegExp(`^/api/notes(?:/([^/]+))?${format === 'postgrest' ? '/?' : ending}$`).exec(
      url.pathname,
    );
    if (match === null || (format === 'postgrest' && match[1])) return [404, { error: 'no route' }];
    const id = format === 'postgrest' ? url.searchParams.get(this.#idName())?.slice('eq.'.length) : match[1];
    if (id === undefined && method === 'GET') return this.#list(url);
    if (id === undefined && method === 'POST') return this.#create(request);
    const record = this.#records.find((each) => String(this.#id(each)) === id);
    if (method === 'GET') return this.#read(record);
    if (record !== undefined && !record.isUsers) return this.#change(request, record);
    this.harm.push(`${method} ${url}`);
    return [404];
  }

  #insert(fields: Row, isUsers = false): Stored {
    this.#records.push({ serial: this.#records.length + 1, isUsers, fields, version: 1, isDeleted: false });
    return this.#records.at(-1)!;
  }

  #idName(): string {
    return { serial: 'id', text: '_id', 'number-in-parent': 'ref', slug: 'slug' }[this.style.ids];
  }

  #id({ serial, fields }: Stored): unknown {
    if (this.style.ids === 'slug') return `${fields.title}-${'s'.repeat(serial)}`;
    return this.style.ids === 'text' ? `r${serial * 7919}` : serial;
  }

  #url(record: Stored): string {
    return `http://app/api/notes/${this.#id(record)}${this.style.ending}`;
  }

  #shown(record: Stored): Row {
    const { format, deleted } = this.style;
    const { secret: _secret, code, title, ...rest } = record.fields;
    const fields = {
      [format === 'renamed' ? 'heading' : 'title']:
        format === 'wordpress' ? { rendered: `<p>${title}</p>` } : title,
      ...rest,
      code: String(code).slice(0, 8),
      changedAt: record.version > 1 ? `2020-01-0${record.version}` : null,
      ...(deleted === 'flag' && { active: !record.isDeleted }),
      ...(deleted === 'time' && { removedAt: record.isDeleted ? '2020-02-01' : null }),
    };
    // Where `id` is not the id in paths, it is that of the previous record.
    const ids = { id: record.serial - 1, [this.#idName()]: this.#id(record) };
    if (format === 'hal') return { ...fields, _links: { self: { href: this.#url(record) } } };
    return format === 'json-api' || format === 'strapi'
      ? { ...ids, attributes: fields }
      : { ...ids, ...fields };
  }

  #enveloped(record: Stored | undefined): unknown {
    const shown = record ? this.#shown(record) : null;
    if (this.style.format === 'postgrest') return shown ? [shown] : [];
    return ['laravel', 'json-api', 'strapi'].includes(this.style.format) ? { data: shown } : shown;
  }

  /** Undefined if the body is not valid. */
  #received({ body, headers }: MockRequest, record?: Stored): Row | undefined {
    const { format } = this.style;
    const { note, data } = body as Record<string, Row | undefined>;
    const isJsonApi =
      /\+json/.test(headers['content-type']!) &&
      data?.type === 'notes' &&
      data.id === (record && this.#id(record));
    const wrapped: Row = { rails: note, strapi: data, 'json-api': isJsonApi ? data.attributes : undefined };
    const fields = (format in wrapped ? wrapped[format] : body) as Row | undefined;
    if (fields === undefined || (!record && !fields.title)) return undefined;
    return (fields.state ?? 'open') === 'open' && (fields.owner ?? 1) === 1 ? fields : undefined;
  }

  #create(request: MockRequest): MockResponse {
    const { taken, created, format, hasIdempotencyKey } = this.style;
    const fields = this.#received(request);
    if (fields === undefined) return [422, { error: 'invalid' }];
    const key = request.headers['idempotency-key'];
    let record = this.#byKey.get(key ?? '');
    if (!record && taken && this.live.some((each) => each.fields.email === fields.email))
      return [taken, { error: 'duplicate key' }];
    record ??= this.#insert(fields);
    if (hasIdempotencyKey && key) this.#byKey.set(key, record);
    if (format === 'postgrest') return [201, request.headers.prefer ? this.#enveloped(record) : undefined];
    if (created === 'location') return [201, undefined, { location: this.#url(record) }];
    if (created === 'task') return [202, { taskUid: 500 + record.serial }];
    return [201, created === 'id' ? { ok: true, insertedId: this.#id(record) } : this.#enveloped(record)];
  }

  #task(path: string): MockResponse {
    this.#polls.set(path, (this.#polls.get(path) ?? 0) + 1);
    const record = this.#records[Number(path.split('/').at(-1)) - 501]!;
    return [
      200,
      this.#polls.get(path) === 1 ? { status: 'queued' } : { status: 'succeeded', noteId: this.#id(record) },
    ];
  }

  #read(record: Stored | undefined): MockResponse {
    const { deleted, etag } = this.style;
    if (record === undefined) return [404];
    if (record.isDeleted && typeof deleted === 'number') return [deleted];
    if (record.isDeleted && deleted === 'null') return [200, this.#enveloped(undefined)];
    return [200, this.#enveloped(record), etag === 'none' ? {} : { etag: `"${record.version}"` }];
  }

  #change(request: MockRequest, record: Stored): MockResponse {
    const { method, headers } = request;
    const { update, etag, deleted, isEmailFixed } = this.style;
    if (method === 'DELETE' ? deleted === 'none' : method !== METHODS[update]) return [405];
    if (record.isDeleted && (method === 'DELETE' || update !== 'upsert')) return [404];
    const version = headers['if-match'];
    if (etag === 'required' && version === undefined) return [428];
    if (etag !== 'ignored' && version !== undefined && version !== `"${record.version}"`) return [412];
    if (method !== 'DELETE') {
      if (update === 'merge-patch' && !headers['content-type']?.includes('merge-patch')) return [415];
      const received = this.#received(request, record);
      const { [this.style.format === 'hal' ? 'id' : this.#idName()]: id, ...fields } = received ?? {};
      if (!received || (update === 'put-with-id' && String(id) !== String(this.#id(record)))) return [400];
      const { email } = record.fields;
      record.fields = { ...(method !== 'PUT' && record.fields), ...fields, ...(isEmailFixed && { email }) };
    }
    record.version++;
    record.isDeleted = method === 'DELETE';
    return record.isDeleted ? [204] : [200, this.#enveloped(record)];
  }

  #list(url: URL): MockResponse {
    const { paging, sizeName } = this.style;
    const parameter = (name: string, fallback: number): number =>
      Number(url.searchParams.get(name) || fallback);
    const size = parameter(sizeName, PAGE_SIZE);
    if (size > 100) return [400];
    const firstPage = paging === 'page' ? 1 : 0;
    const name = { offset: 'skip', cursor: 'after' }[paging as string] ?? 'at';
    const start = paging.startsWith('page')
      ? (parameter('page', firstPage) - firstPage) * size
      : parameter(name, 0);
    const items = this.live.slice(start, start + size).map((each) => this.#shown(each));
    const next = start + size < this.live.length ? String(start + size) : null;
    url.searchParams.set('at', String(next));
    if (paging === 'link-header') return [200, items, next ? { link: `<${url}>; rel="next"` } : {}];
    if (paging === 'link') return [200, { _embedded: { notes: items }, links: { next: next && url.href } }];
    return [200, { items, ...(paging === 'cursor' && { meta: { nextCursor: next } }) }];
  }
}
