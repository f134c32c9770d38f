import fc from 'fast-check';
import * as v from 'valibot';
import { describe, expect, it, vi } from 'vitest';
import { scaled } from '../../../../test/tiers.ts';
import { clientsProblem } from '../../../catalog/client-problems.ts';
import { DESCRIPTIONS } from '../../../catalog/client-schema.ts';
import { CHECK_CLIENT } from '../../../target/described-client.ts';
import { resourceShapes } from '../../../target/resource-shapes.ts';
import { parseBody } from '../../result.ts';
import { sectionsOf } from '../../sections.ts';
import { Session } from '../../session.ts';
import { fillData, fillFields, fillText } from '../../template.ts';
import { EXAMPLE, MockApi, STYLES } from './testing/mock-api.ts';

const clock = vi.hoisted(() => ({ ms: 0 }));
vi.mock('../../timers.ts', () => ({
  nowMs: () => clock.ms,
  sleep: async (delayMs) => {
    clock.ms += delayMs;
  },
}));

const PATH = '/api/notes';
const NODE = { id: 'n1', nodes: [], settings: {} };

function mockRequest(respond, step, variables) {
  const [method, path] = step.request.split(' ');
  const url = new URL(step.link ?? fillText(path, variables), 'http://app');
  if (!step.link)
    for (const each of Object.entries(fillFields(step.query, variables))) url.searchParams.set(...each);
  const headers = Object.fromEntries(
    Object.entries(fillFields(step.headers, variables)).map(([name, value]) => [name.toLowerCase(), value]),
  );
  const body = fillData(step.json, variables);
  const send = async () => {
    const [status, data, responseHeaders = {}] = respond({ method, url, headers, body });
    const text = JSON.stringify(data) ?? '';
    return { status, isSuccess: status < 300, headers: responseHeaders, text, body: parseBody(text) };
  };
  return { text: `${method} ${url.pathname}${url.search}`, isReadOnly: method === 'GET', send };
}

/** Validates the resources as a target file's would be, and checks them against the server. */
async function checked(resources, respond) {
  const description = { http: { resources } };
  v.parse(DESCRIPTIONS.resources, description);
  expect(clientsProblem({ resources: description }, { settings: [], ports: { '': [80] } })).toBeUndefined();
  const session = new Session(
    { workload: 'resources', description, sections: sectionsOf('resources', description) },
    {},
  );
  session.connect = async () => ({
    isOpen: true,
    close() {},
    request: (...all) => mockRequest(respond, ...all),
  });
  return (await session.client(NODE).invoke({ f: CHECK_CLIENT })).value;
}

/** `intercept` can answer in place of the application, to which `pass` hands a request. */
async function learnedFrom({ style, given, intercept }) {
  const api = new MockApi(style);
  const pass = (request) => api.respond(request);
  const resources = { [PATH]: { example: { title: 'a', stars: 1 }, ...given } };
  const result = await checked(resources, (request) => intercept?.(request, pass) ?? pass(request));
  expect(api.harm).toEqual([]);
  return { ...result, facts: result.learned[PATH], notes: result.notes.join('\n') };
}

const isList = ({ method, url }) => method === 'GET' && url.pathname === PATH;
const isRead = (request) => request.method === 'GET' && !isList(request);

it('learns any mix of styles without harm, and accepts what it has learned', async () => {
  const styles = fc.record(
    Object.fromEntries(Object.entries(STYLES).map(([name, all]) => [name, fc.constantFrom(...all)])),
  );
  const names = (paths) => paths.map((path) => path.split('.').at(-1).replace('heading', 'title'));
  const property = fc.asyncProperty(styles, async (style) => {
    const api = new MockApi(style);
    const { learned, misfits } = await checked({ [PATH]: EXAMPLE }, (request) => api.respond(request));
    expect(misfits).toBeUndefined();
    const [shape] = resourceShapes(learned);
    const [hasUpdate, hasDelete] = [style.update !== 'none', style.deleted !== 'none'];
    const mutable = [style.ids !== 'slug' && 'title', 'stars', !style.isEmailFixed && 'email'].filter(
      Boolean,
    );
    expect(names(shape.fields)).toEqual(['title', 'stars', 'email']);
    expect(names(shape.updatedFields)).toEqual(hasUpdate ? mutable : []);
    expect(names(shape.uniqueFields)).toEqual(style.taken ? ['email'] : []);
    expect(shape).toMatchObject({
      hasPartialUpdate: /patch|post/.test(style.update) && style.format !== 'renamed',
      hasConditionalUpdate: hasUpdate && /enforced|required/.test(style.etag),
      hasIdempotencyKey: style.hasIdempotencyKey,
      hasRead: true,
      hasList: true,
      hasDelete,
    });
    if (style.etag !== 'required') expect(shape.hasUpsert).toBe(hasDelete && style.update === 'upsert');
    expect(learned[PATH].listLimit).toBeUndefined();
    expect(learned[PATH].deleted !== undefined).toBe(/flag|time/.test(style.deleted));
    if (hasDelete) expect(api.live).toHaveLength(style.userRecords);
    const again = await checked(learned, (request) => api.respond(request));
    expect(again.misfits).toBeUndefined();
    expect(again.learned).toEqual(learned);
    expect(api.harm).toEqual([]);
  });
  await fc.assert(property, { numRuns: scaled(6, 100) });
});

describe('a faulty system keeps its operations, so that the run reports the fault', () => {
  it('with a delete that is not applied', async () => {
    const { facts, notes } = await learnedFrom({
      intercept: ({ method }) => (method === 'DELETE' ? [204] : undefined),
    });
    expect(facts.delete).toEqual({ request: `DELETE ${PATH}/{id}` });
    expect(facts.deleted).toBeUndefined();
    expect(notes).toContain('a read still shows a deleted record');
  });

  it.each([
    ['reads for ever', isRead, Infinity],
    ['reads for a second', isRead, 1000],
    ['lists for a second', isList, 1000],
  ])('with a cache that keeps %s', async (_, isCached, lifetimeMs) => {
    const cache = new Map();
    const intercept = (request, pass) => {
      const { href } = request.url;
      if (!isCached(request)) return undefined;
      if (!(clock.ms < cache.get(href)?.endMs))
        cache.set(href, { response: pass(request), endMs: clock.ms + lifetimeMs });
      return cache.get(href).response;
    };
    expect((await learnedFrom({ intercept })).facts).toEqual((await learnedFrom({})).facts);
  });

  it('with one lost update', async () => {
    let count = 0;
    const intercept = ({ method }) => (method === 'PATCH' && ++count === 1 ? [204] : undefined);
    expect((await learnedFrom({ intercept })).facts).toEqual((await learnedFrom({})).facts);
  });

  it('with promises that the user gave and the server breaks', async () => {
    const given = { unique: ['title'], idempotencyKey: 'X-Key', upsert: false };
    const { facts, notes } = await learnedFrom({ given, style: { update: 'upsert' } });
    expect(facts).toMatchObject(given);
    expect(notes).toMatch(/second record with the same "title".*repeated its X-Key/s);
  });
});

it('learns the length at which a list without pages is cut', async () => {
  const intercept = (request) => {
    request.url.search = '';
  };
  const { facts, notes } = await learnedFrom({ style: { paging: 'page' }, intercept });
  expect(facts).toMatchObject({ listLimit: 10, list: { result: 'items' } });
  expect(notes).toContain('the list stays at 10 records');
});

it('guesses no write if only the list shows a record', async () => {
  const { facts, notes } = await learnedFrom({
    intercept: (request) => (isRead(request) ? [404] : undefined),
  });
  expect(facts).toMatchObject({
    read: false,
    update: false,
    delete: false,
    list: { nextLink: 'header:link' },
  });
  expect(notes).toContain('the records that the check created remain');
});

it('takes the wrapper out of an example, and adds the body to a bare request', async () => {
  const given = { example: { note: { title: 'a', stars: 1 } }, update: `PUT ${PATH}/{id}` };
  const { facts } = await learnedFrom({ style: { format: 'rails', update: 'put' }, given });
  expect(facts.example).toEqual(given.example.note);
  expect(facts.update).toEqual({ request: given.update, json: { note: '{record}' } });
});

it.each([
  ['read', { read: 'GET /other/{id}' }, 'check "read"'],
  ['read', { read: { request: `GET ${PATH}/{id}`, result: 'data' } }, 'a written value at "title"'],
  ['update', { update: `PUT ${PATH}/{id}` }, 'the status is 405'],
  ['delete', { delete: 'DELETE /other/{id}' }, 'the status is 404'],
  ['list', { list: 'GET /other' }, 'the status is 404'],
  ['fields', { example: EXAMPLE, fields: ['title', 'code'] }, '"code" does not keep'],
  ['create', { example: { stars: 1 } }, 'correct the example'],
])('does not replace a wrong %s: %j', async (field, given, text) => {
  const { place, problem, exchanges } = await learnedFrom({ given });
  expect(place).toBe(`http.resources.${PATH}.${field}`);
  expect(problem).toContain(text);
  expect(exchanges).not.toEqual([]);
});

it('lists every misfit, and keeps the resources that fit', async () => {
  const api = new MockApi();
  const resources = {
    '/teams': { name: 'a' },
    '/teams/{teams.id}/users': { name: 'a' },
    [PATH]: { title: 'a' },
  };
  const result = await checked(resources, (request) =>
    request.url.pathname === '/teams' ? [401, 'log in'] : api.respond(request),
  );
  expect(Object.keys(result.learned)).toEqual([PATH]);
  expect(result).toMatchObject({ resource: '/teams', exchanges: [{ response: '401 "log in"' }] });
  expect(result.misfits.map(({ problem }) => problem)).toEqual([
    expect.stringContaining('"login: '),
    'its parent /teams does not fit',
  ]);
});
