/** Explicit descriptions of resources, against a scripted HTTP server and against PostgreSQL. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { clientsProblem } from '../../src/catalog/client-problems.ts';
import { resolveClients } from '../../src/clients/described-client.ts';
import { postgres } from '../../src/roles/index.ts';
import { isInstalled } from '../installed.ts';
import { freePort, RealServer } from './real-server.ts';

const NOTES = {
  example: { title: 'a', text: 'b' },
  fields: ['title', 'text'],
  create: { request: 'POST /notes', json: '{record}' },
  read: 'GET /notes/{id}',
  update: { request: 'PATCH /notes/{id}', json: '{changes}' },
  delete: 'DELETE /notes/{id}',
  list: 'GET /notes',
};
const FOREIGN = { id: 7, title: 'mine', text: 'private' };
const NOT_SENT = { type: 'fail', error: 'not-sent' };
const address = { id: 'n1', host: '127.0.0.1' };
const node = { ...address, nodes: [address], settings: {} };
const marked = (mark) => ({ title: mark, text: mark });

async function connect(description, port) {
  const clients = { resources: description };
  expect(clientsProblem(clients, { settings: [], ports: { '': [port] } })).toBeUndefined();
  const { described } = resolveClients(clients, () => [port]).resources;
  const session = described.open({ resources: described.resources, opTimeoutMs: 60_000 });
  expect(await vi.waitFor(() => session.setUp([node]), 60_000)).toBeUndefined();
  const client = session.client(node);
  onTestFinished(() => client.close());
  const run = (f, key, value) => client.invoke({ f, key, value: { resource: 'notes', ...value } });
  return { run, create: (key) => run('create', key, { fields: marked(key) }) };
}

/** The server sends the queued replies, then echoes each body with the number of its request as the id. */
async function start(changes = {}, { others, check } = {}) {
  const requests = [];
  const replies = [];
  const server = createServer(async (request, response) => {
    const raw = await text(request);
    const json = JSON.parse(raw || '{}');
    requests.push({ line: `${request.method} ${request.url}`, raw, json, headers: request.headers });
    const reply = replies.shift() ?? [200, { id: requests.length, ...json }];
    const [status, body, headers] = typeof reply === 'function' ? reply(json) : reply;
    response.writeHead(status, headers).end(typeof body === 'string' ? body : JSON.stringify(body));
  }).listen(0, address.host);
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  const resources = { notes: { ...NOTES, ...changes }, ...others };
  return {
    ...(await connect({ http: { resources }, check }, server.address().port)),
    requests,
    reply: (...all) => replies.push(...all),
    lines: () => requests.map(({ line }) => line),
    stored: (id) => ({ id, ...requests[id - 1].json }),
  };
}

describe('no update or delete reaches a record of someone else', () => {
  it.each(['', ' ', null, '.', '..', '*', '../users', 'a?all=1', {}, true])('with the id %j', async (id) => {
    const { create, run, reply, lines } = await start();
    reply((json) => [201, { ...json, id }]);
    expect((await create(1)).type).toBe('info');
    expect(await run('delete', 1)).toMatchObject(NOT_SENT);
    expect(lines()).toEqual(['POST /notes']);
  });

  it.each([
    ['returns an existing record', [200, FOREIGN], true, []],
    ['returns only the id of an existing record', [200, { id: 7 }], true, ['GET /notes/7']],
    [
      'has an unchecked id that means something else',
      (json) => [200, { ...json, id: 7 }],
      false,
      ['GET /notes/7'],
    ],
  ])('if a create %s', async (_, response, check, reads) => {
    const { create, run, reply, lines } = await start({}, { check });
    reply(response, [200, FOREIGN]);
    await create(1);
    expect(await run('delete', 1)).toMatchObject(NOT_SENT);
    expect(lines()).toEqual(['POST /notes', ...reads]);
  });

  it.each([204, 500])('if the id is reused after a delete with the status %i', async (status) => {
    const { create, run, reply } = await start();
    await create(1);
    reply([status], [200, { ...FOREIGN, id: 1 }]);
    await run('delete', 1);
    expect(await run('update', 1, { fields: { title: 2 } })).toMatchObject(NOT_SENT);
  });

  it('if a later create gets the same id', async () => {
    const { create, run, reply } = await start();
    await create(1);
    reply((json) => [201, { ...json, id: 1 }]);
    expect((await create(2)).value.id).toBe('1');
    expect(await run('delete', 1)).toMatchObject(NOT_SENT);
    expect((await run('delete', 2)).type).toBe('ok');
  });
});

it.each([
  [404, 'fail', 'key-does-not-exist'],
  [409, 'fail', 'txn-conflict'],
  [422, 'fail', 'request-aborted'],
  [429, 'fail', 'rate-limited'],
  [408, 'info', 'client-error'],
  [503, 'info', 'client-error'],
])('an update with the status %i is %s', async (status, type, error) => {
  const { create, run, reply } = await start();
  await create(1);
  reply([status]);
  expect(await run('update', 1, { fields: { title: 2 } })).toMatchObject({ type, error });
});

it('every request for a resource of JSON:API accepts that type', async () => {
  const type = 'application/vnd.api+json';
  const { create, run, requests } = await start({
    create: { ...NOTES.create, headers: { 'Content-Type': type } },
  });
  await create(1);
  await run('read', 1);
  await run('list');
  expect(requests.map(({ headers }) => headers.accept)).toEqual([type, type, type]);
});

it('the name of an id may have a dot', async () => {
  const { create, reply } = await start({ id: '@odata.id' });
  reply((json) => [201, { ...json, '@odata.id': '/notes/9' }]);
  expect((await create(1)).value.id).toBe('9');
});

it.each([
  [{ request: 'PUT /notes/{id}' }, true],
  [{ request: 'PUT /notes/{id}', proxyMayRepeat: false }, undefined],
  [{ request: 'PATCH /notes/{id}' }, undefined],
])('whether the update %j may take effect twice is %s', async (step, expected) => {
  const { create, run } = await start({ update: { ...step, json: '{record}' } });
  await create(1);
  expect((await run('update', 1, { fields: marked(2) })).value.mayRepeat).toBe(expected);
});

it('a 4xx after an earlier step has written is indeterminate', async () => {
  const { create, reply } = await start({ create: [NOTES.create, 'POST /publish'] });
  reply([201, { id: 1 }], [400]);
  expect((await create(1)).type).toBe('info');
});

it('a 64-bit id in a wrapped body goes back unchanged', async () => {
  const id = '9007199254740993';
  const { create, run, reply, requests } = await start({
    create: { request: 'POST /notes', json: { note: '{record}' }, result: 'data' },
    delete: { request: 'DELETE /notes/{id}', json: ['{id}'] },
  });
  reply(({ note }) => [201, `{"data":{"id":${id},"title":"${note.title}"}}`]);
  expect((await create(1)).value.id).toBe(id);
  await run('delete', 1);
  expect(requests[1]).toMatchObject({ line: `DELETE /notes/${id}`, raw: `[${id}]` });
});

it.each([
  ['a header', { create: { ...NOTES.create, save: { id: 'header:location' } } }, /^a b$/],
  ['the path of the create', { create: { request: 'PUT /notes/{key}', json: '{record}' } }, /^\w{5}k1$/],
  ['the example', { example: { ...NOTES.example, id: '{key.number}' } }, /^\d+000001$/],
])('the id may come from %s', async (_, changes, id) => {
  const { create, reply } = await start(changes);
  reply([201, '', { location: '/notes/a%20b/' }]);
  expect((await create(1)).value.id).toMatch(id);
});

it('an update of the whole record repeats the values of the create that it does not change', async () => {
  const { create, run, requests } = await start({
    example: { ...NOTES.example, reference: '{uuid}' },
    immutable: ['title'],
    update: { request: 'PUT /notes/{id}', json: '{record}' },
  });
  await create(1);
  await run('update', 1, { fields: { text: 2 } });
  expect(requests[1].json).toEqual({ ...requests[0].json, text: expect.stringMatching(/\D2$/) });
});

it('a retry repeats its idempotency key, and its rejection says nothing about the record', async () => {
  const { create, reply, requests } = await start({ idempotencyKey: 'Idempotency-Key' });
  reply([500], [409], [409]);
  const outcomes = [await create(1), await create(1), await create(2)];
  expect(outcomes.map(({ type }) => type)).toEqual(['info', 'info', 'fail']);
  const keys = requests.map(({ headers }) => headers['idempotency-key']);
  expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 2]);
});

it('a unique value is taken if the server rejects the create, or returns the holder', async () => {
  const { run, reply, stored } = await start({ unique: ['title'] });
  const contest = (key) => run('create', key, { fields: { title: 9, text: key }, contested: 'title' });
  await contest(1);
  reply([422], [200, stored(1)], [200, { id: 1 }]);
  for (const key of [2, 3, 4]) expect((await contest(key)).error).toBe('precondition-failed');
  expect((await contest(5)).type).toBe('ok');
});

it('a conditional update sends the version of the latest read', async () => {
  const { create, run, reply, stored, requests } = await start({
    read: { request: NOTES.read, save: { version: 'header:etag' } },
    conditionalUpdate: { ...NOTES.update, headers: { 'if-match': '{version}' } },
  });
  const update = () => run('update', 1, { fields: { title: 2 }, isConditional: true });
  await create(1);
  expect(await update()).toMatchObject(NOT_SENT);
  reply([200, stored(1), { etag: '"5"' }], [412]);
  await run('read', 1);
  const ifMatch = { version: '"5"', fields: marked(1) };
  expect(await update()).toMatchObject({ error: 'precondition-failed', value: { ifMatch } });
  expect([requests[2].headers['if-match'], Object.keys(requests[2].json)]).toEqual(['"5"', ['title']]);
});

it('a read tells a missing record from a damaged one and from an error', async () => {
  const { create, run, reply, stored } = await start({ deleted: { deletedAt: '*' } });
  const read = async () => (await run('read', 1)).value.fields;
  await create(1);
  const deleted = { ...stored(1), deletedAt: 'today' };
  reply(
    [404],
    [200, deleted],
    [200, { id: 1, title: '', deletedAt: null }],
    [200, { error: 1 }],
    [200, [deleted]],
  );
  expect([await read(), await read(), await read()]).toEqual([null, null, { title: '""', text: 'null' }]);
  expect((await run('read', 1)).type).toBe('info');
  expect((await run('list')).value.records).toEqual([]);
});

it('a GraphQL read is missing only if its result is null', async () => {
  const read = {
    graphql: 'query($id: ID!) { note(id: $id) { title text } }',
    variables: { id: '{id}' },
    result: 'data.note',
  };
  const { create, run, reply } = await start({ read });
  await create(1);
  const data = { note: null };
  reply([404], [200, { data, errors: [{ message: 'down' }] }], [200, { data }]);
  const outcomes = [await run('read', 1), await run('read', 1), await run('read', 1)];
  expect(outcomes).toMatchObject([{ type: 'info' }, { type: 'info' }, { value: { fields: null } }]);
});

it('the set-up creates a parent, which lists leave out', async () => {
  const comments = { ...NOTES, create: { request: 'POST /notes/{notes.id}/comments', json: '{record}' } };
  const { run, reply, stored, lines } = await start({ read: false }, { others: { comments } });
  await run('create', 1, { resource: 'comments', fields: marked(1) });
  expect(lines()).toEqual(['POST /notes', 'POST /notes/1/comments']);
  reply([200, [stored(1)]]);
  expect((await run('list')).value.records).toEqual([]);
});

describe('a list', () => {
  it('shows only the records of the run, and reveals the id of an indeterminate create', async () => {
    const { create, run, reply, stored } = await start();
    reply([500]);
    await create(1);
    reply([200, [FOREIGN, stored(1)]]);
    expect((await run('list')).value).toMatchObject({
      records: [{ id: '1', fields: marked(1) }],
      isComplete: true,
    });
    expect(await run('delete', 1)).toMatchObject({ type: 'ok', value: { id: '1' } });
  });

  it('states its whole length if the server may have cut it', async () => {
    const { run, reply } = await start({ listLimit: 2 });
    const found = [];
    for (const length of [1, 2, 4, 3]) {
      reply([200, Array.from({ length }, (_, id) => ({ ...FOREIGN, id }))]);
      found.push((await run('list')).value.possibleLimit);
    }
    expect(found).toEqual([undefined, 2, 4, 3]);
  });

  it('may lose its last page under load, but not at the end', async () => {
    const { run, reply } = await start({
      list: { request: 'GET /notes', result: 'items', nextLink: 'next' },
    });
    const first = [200, { items: [FOREIGN], next: '/notes?page=2' }];
    reply(first, [404], first, [404]);
    expect(await run('list')).toMatchObject({ type: 'fail', error: 'txn-conflict' });
    expect(await run('list', undefined, { isFinal: true })).toMatchObject({ error: 'client-error' });
  });

  it('with pages is complete only at the end, when two passes agree', async () => {
    const { create, run, reply, stored } = await start({
      list: { request: 'GET /notes', result: 'items', nextLink: 'next' },
    });
    await create(1);
    await create(2);
    const pass = (id) =>
      reply([200, { items: [FOREIGN], next: '/notes?page=2' }], [200, { items: [stored(id)], next: null }]);
    for (const id of [1, 1, 2, 2, 1, 2, 1, 2, 1]) pass(id);
    const list = async (value) => (await run('list', undefined, value)).value;
    expect((await list()).isComplete).toBe(false);
    expect(await list({ isFinal: true })).toMatchObject({ records: [{ id: '2' }], isComplete: true });
    expect((await list({ isFinal: true })).isComplete).toBe(false);
  });
});

const obstacle = isInstalled(postgres().install.programs[0]) ? '' : 'NOT TESTED, it needs postgres: ';

it.skipIf(obstacle)(`${obstacle}every operation works as an SQL statement`, async () => {
  const port = await freePort();
  const server = new RealServer(postgres({ port }).command(node));
  onTestFinished(() => server.kill());
  await server.start();
  const update = `UPDATE notes SET title = coalesce({changes.title}, title),
    text = coalesce({changes.text}, text), version = version + 1 WHERE id = {id}`;
  const notes = {
    ...NOTES,
    create: 'INSERT INTO notes (title, text) VALUES ({record.title}, {record.text}) RETURNING id',
    read: { sql: 'SELECT * FROM notes WHERE id = {id}', save: { version: 'version' } },
    update,
    conditionalUpdate: `${update} AND version = {version}`,
    delete: 'DELETE FROM notes WHERE id = {id}',
    list: 'SELECT * FROM notes',
  };
  const id = '9007199254740993';
  const setUp = `CREATE TABLE notes (id bigint GENERATED ALWAYS AS IDENTITY (START ${id}),
    title text UNIQUE, text text, version int DEFAULT 0)`;
  const { create, run } = await connect({ postgres: { setUp, resources: { notes } }, check: false }, port);
  const ok = { type: 'ok', value: { id } };
  const rejected = { type: 'fail', error: 'precondition-failed' };
  expect(await create(1)).toMatchObject(ok);
  expect(await run('create', 2, { fields: { title: 1, text: 2 }, contested: 'title' })).toMatchObject(
    rejected,
  );
  expect(await run('update', 1, { fields: { text: 3 } })).toMatchObject(ok);
  expect((await run('read', 1)).value.fields).toEqual({ title: 1, text: 3 });
  expect(await run('update', 1, { fields: { title: 4 }, isConditional: true })).toMatchObject(ok);
  expect(await run('update', 1, { fields: { title: 5 }, isConditional: true })).toMatchObject(rejected);
  expect((await run('list')).value.records).toEqual([{ id, fields: { title: 4, text: 3 } }]);
  expect(await run('delete', 1)).toMatchObject(ok);
  expect((await run('read', 1)).value.fields).toBeNull();
});
