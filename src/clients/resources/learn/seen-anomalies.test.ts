import { beforeEach, describe, expect, it } from 'vitest';
import { MockApi } from './testing/mock-api.ts';
import { checked, skipPauses } from './testing/mock-session.ts';

beforeEach(skipPauses);

const PATH = '/api/notes';
const isList = ({ method, url }) => method === 'GET' && url.pathname === PATH;

async function seen({ style, given, intercept }) {
  const api = new MockApi(style);
  const pass = (request) => api.respond(request);
  const resources = { [PATH]: { example: { title: 'a', stars: 1 }, ...given } };
  const result = await checked(resources, (request) => intercept?.(request, pass, api) ?? pass(request));
  expect(result.misfits).toBeUndefined();
  const { anomalies, learned } = result;
  return { anomalies, types: anomalies.map(({ type }) => type), facts: learned[PATH] };
}

/** Acknowledges the nth request with that method, and drops it. */
function losing(wanted, nth) {
  let count = 0;
  return ({ method, body }) =>
    method === wanted && ++count === nth ? [method === 'POST' ? 201 : 200, { ...body, id: 999 }] : undefined;
}

describe('a write that is lost once', () => {
  it.each([1, 2, 3, 6, 11])('is reported with its requests, if it is create %i', async (nth) => {
    const { anomalies, facts } = await seen({ intercept: losing('POST', nth) });
    expect(anomalies).toMatchObject([
      {
        type: 'lost-create',
        message: expect.stringContaining('the id 999'),
        exchanges: [{ request: `POST ${PATH}` }, { request: `GET ${PATH}/999`, response: '404' }],
      },
    ]);
    expect(facts.list.nextLink).toBe('header:link');
  });

  it.each([
    ['POST', 'lost-create'],
    ['PATCH', 'lost-update'],
    ['DELETE', 'deleted-record-returns'],
  ])('is an anomaly of a %s, unless reads may be stale', async (method, type) => {
    const types = async (accept) => (await seen({ given: { accept }, intercept: losing(method, 1) })).types;
    expect(await types('lagging-lists')).toEqual([type]);
    expect(await types('stale-reads')).toEqual([]);
  });
});

it('reports the broken promises that the user gave, and no others', async () => {
  const style = { update: 'upsert' };
  const given = { unique: ['title'], idempotencyKey: 'X-Key', upsert: false };
  expect((await seen({ style })).types).toEqual([]);
  expect((await seen({ style, given })).types).toEqual([
    'duplicate-unique-value',
    'duplicate-create',
    'deleted-record-returns',
  ]);
});

describe('pages that omit a record', () => {
  const skipping = (name) => (request, pass) => {
    const [status, body, headers] = isList(request) ? pass({ ...request, url: new URL(request.url) }) : [];
    if (status !== 200 || !(Number(request.url.searchParams.get(name)) > 1)) return undefined;
    (body.items ?? body._embedded?.notes ?? body).shift();
    return [status, body, headers];
  };

  it.each([
    ['link', 'at', { nextLink: 'links.next' }],
    ['link-header', 'at', { nextLink: 'header:link' }],
    ['page', 'page', { query: { page: '{page}' } }],
    ['cursor', 'after', { query: { after: '{next}' }, next: 'meta.nextCursor' }],
  ])('are kept, with the style %s', async (paging, name, list) => {
    for (const sizeName of ['', 'limit']) {
      const { facts, types } = await seen({ style: { paging, sizeName }, intercept: skipping(name) });
      expect(facts.list).toMatchObject(list);
      expect([facts.listLimit, types]).toEqual([undefined, ['list-disagrees']]);
    }
  });

  it('are kept if only the link is wrong, and a parameter would work', async () => {
    const intercept = (request, pass) => {
      if (!isList(request)) return undefined;
      const page = Number(request.url.searchParams.get('page') ?? 1);
      const [status, body] = pass(request);
      return [status, { ...body, next: body.items.length > 0 ? `${PATH}?page=${page + 2}` : null }];
    };
    const { facts, types } = await seen({ style: { paging: 'page', userRecords: 17 }, intercept });
    expect([facts.list.nextLink, types]).toEqual(['next', ['list-disagrees']]);
  });

  it('are no anomaly if the server serves only two pages', async () => {
    const intercept = ({ url }) =>
      Number(url.searchParams.get('page')) > 2 ? [200, { items: [] }] : undefined;
    const { types } = await seen({ style: { paging: 'page', userRecords: 9 }, intercept });
    expect(types).toEqual([]);
  });
});

describe('a PATCH that changes fields which it does not name', () => {
  const example = { title: 'a', stars: 1, price: 9.5, isOpen: true, state: 'open' };
  /** `before` gives the values for fields that the request lacks, and `after` overrides the request. */
  const patching =
    ({ before, after }) =>
    ({ method, url, body }, pass, api) => {
      const stored = api.live.find(({ serial }) => url.pathname === `${PATH}/${serial}`);
      if (method !== 'PATCH' || stored === undefined) return undefined;
      const merged = { ...before?.(stored.fields, body), ...body, ...after };
      return pass({ method, url, headers: {}, body: merged });
    };

  it.each([
    [{ price: 0, isOpen: false }, 'price from 9.5 to 0, isOpen from true to false'],
    [{ price: 1.5 }, 'price from 9.5 to 1.5'],
    [{ stars: 0 }, 'stars from'],
  ])('is an anomaly if it resets %j', async (defaults, text) => {
    const intercept = patching({ before: () => defaults });
    for (const update of [undefined, { request: `PATCH ${PATH}/{id}`, json: '{changes}' }]) {
      const { anomalies } = await seen({ given: { example, ...(update && { update }) }, intercept });
      expect(anomalies).toMatchObject([{ type: 'fields-reset', message: expect.stringContaining(text) }]);
      expect(anomalies[0].exchanges[1].request).toMatch(/^PATCH /);
    }
    const update = { request: `PATCH ${PATH}/{id}`, json: '{record}' };
    expect((await seen({ given: { example, update }, intercept })).types).toEqual([]);
  });

  it.each([
    ['sets it at every update', { after: { isOpen: false } }],
    ['advances it', { before: ({ price }) => ({ price: price + 1 }) }],
    ['stamps it', { before: () => ({ price: Math.floor(performance.now() / 1000) + 100.5 }) }],
    ['derives it', { before: (_, { title }) => title && { price: `of ${title}` } }],
  ])('is no anomaly if the server %s', async (_, server) => {
    expect((await seen({ given: { example }, intercept: patching(server) })).types).toEqual([]);
  });

  it('is no anomaly if it replaces the object that it names', async () => {
    const given = { example: { title: 'a', owner: 1, size: { unit: 'cm', ratio: 1.5 } } };
    expect((await seen({ given })).types).toEqual([]);
  });
});
