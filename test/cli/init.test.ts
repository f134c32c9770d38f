import { mkdirSync, readdirSync, truncateSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Catalog } from '../../src/catalog.ts';
import { describedClientOf } from '../../src/target/described-client.ts';
import { InProcessUser } from './in-process.ts';
import {
  collection,
  harEntry,
  INTEGER,
  object,
  openApi,
  ref,
  returning,
  TEXT,
  taking,
} from './init-fixtures.ts';

describe.concurrent('faultline init', () => {
  it('creates the missing files, never overwrites one, and points the CI job at the target', async () => {
    const user = new InProcessUser();
    mkdirSync(path.join(user.dir, 'faults'));
    user.write('faults/workload.ts', 'mine');
    expect(await user.runJson('init faults')).toMatchObject({
      exitCode: 0,
      created: [
        'faults/target.ts',
        'faults/server/server.mjs',
        'faults/chaos.test.ts',
        'faults/suite.yaml',
        expect.any(String),
      ],
      skipped: ['faults/workload.ts'],
      next: expect.stringMatching(/^npx --no-install faultline test \.\/faults\/target\.ts --on sim /),
    });
    expect(user.read('faults/workload.ts')).toBe('mine');
    const { steps } = parse(user.read('.github/workflows/faultline.yml')).jobs.chaos;
    const { tests } = parse(user.read(steps.at(-1).with.suite));
    expect(tests).toMatchObject([{ targets: './faults/target.ts', on: 'sim' }]);
  });

  it.each([
    ['../elsewhere', /must be inside the current one/],
    ['a;b', /only letters, digits/],
    ['file', /cannot create file: there is a file where a directory should be/],
  ])('rejects the directory %s and writes nothing', async (directory, message) => {
    const user = new InProcessUser({ file: '' });
    const { exitCode, stderr } = await user.run(`init ${directory}`);
    expect(stderr).toMatch(message);
    expect({ exitCode, files: readdirSync(user.dir) }).toEqual({ exitCode: 254, files: ['file'] });
  });
});

const ORDER = ref('Order');
const OPENAPI = {
  openapi: '3.1.0',
  servers: [{ url: 'https://shop.example:{port}/v1', variables: { port: { default: '9000' } } }],
  security: [{ token: [] }],
  paths: {
    '/health': { get: { security: [] } },
    '/orders': { post: { ...taking(ORDER), parameters: [{ name: 'Idempotency-Key', in: 'header' }] } },
    '/orders/{id}': { put: taking(ORDER), get: returning(ORDER) },
    '/orders/{id}/cancel': { post: taking(ORDER) },
    '/limits/{id}': { put: taking(ORDER), get: returning(ORDER) },
  },
  components: {
    securitySchemes: { token: { type: 'http', scheme: 'bearer' } },
    schemas: {
      Order: {
        allOf: [
          object({ id: { type: 'integer', readOnly: true }, parent: ORDER }, ['id']),
          object({ currency: { type: 'string', enum: ['EUR'] }, cents: { type: ['integer', 'null'] } }, [
            'currency',
          ]),
        ],
      },
    },
  },
};
const SWAGGER = `swagger: '2.0'
host: localhost:3000
basePath: /api
paths:
  /shops/{shop}/accounts:
    post:
      parameters: [{ name: owner, in: formData, type: string, required: true }]
  /shops/{shop}/accounts/{id}:
    get:
      responses:
        200: { schema: { properties: { owner: { type: string }, balance: { type: integer } } } }
`;
const DATABASE = `services:
  db:
    image: registry.example:5000/library/postgres:\${TAG:-16}
    environment: [POSTGRES_USER=shop, POSTGRES_PASSWORD]
`;

const NOTE = object({ id: INTEGER, title: TEXT });
const LOGIN = { username: '{env.API_USER}', password: '{env.API_PASSWORD}' };

/** Also loads the draft, so that each test shows that its draft is a valid target. */
async function drafted(source, name = 'api.json') {
  const user = new InProcessUser({ [name]: typeof source === 'string' ? source : JSON.stringify(source) });
  const { stdout, stderr, exitCode } = await user.run(`init ${name} --run server`);
  expect(exitCode, stderr).toBe(0);
  await new Catalog().target(path.join(user.dir, 'api.faultline.yaml'));
  const text = user.read('api.faultline.yaml');
  return { draft: parse(text), output: text + stdout + stderr };
}

describe('the draft from an OpenAPI document', () => {
  it('invents no address to match a pattern', async () => {
    const record = object({ title: TEXT, storage: { type: 'string', pattern: '^(s3|gs)://.*$' } }, [
      'storage',
    ]);
    const user = new InProcessUser({ 'api.json': JSON.stringify(openApi(collection('/repos', record))) });
    await user.run('init api.json --run server');
    expect(parse(user.read('api.faultline.yaml')).resources['/repos'].storage).toMatch(/^<TODO .*address/);
  });

  it('has a valid value for each required field, and two text fields', async () => {
    const cases = {
      contact: [{ type: 'string', format: 'email', example: 'ann@real.test' }, 'a@example.com'],
      hook: [{ type: 'string', example: 'https://real.test/hook' }, 'https://example.invalid/a'],
      due: [{ anyOf: [{ type: 'null' }, { type: 'string', format: 'date' }] }, '2020-01-02'],
      endsAt: [{ type: 'string', format: 'date-time' }, '2037-01-02T03:04:05Z'],
      size: [{ type: 'integer', minimum: 10, exclusiveMinimum: true, multipleOf: 5 }, 15],
      ratio: [{ type: 'number', exclusiveMinimum: 0, exclusiveMaximum: 1 }, 0.5],
      sku: [{ type: 'string', pattern: '^(AB|CD)-\\d{3}[a-z]?$' }, 'AB-111'],
      short: [{ type: 'string', maxLength: 3, example: 'too long' }, 'exa'],
      pair: [{ type: 'array', minItems: 2, items: { enum: [null, 'x'] } }, ['x', 'x']],
      greeting: [{ const: '{env.HOME}' }, 'env.HOME'],
      children: [{ type: 'array', items: ref('Item') }, []],
      pet: [{ oneOf: [ref('Cat')], discriminator: { propertyName: 'kind' } }, { kind: 'Cat' }],
    };
    const column = (i) => Object.fromEntries(Object.entries(cases).map(([name, each]) => [name, each[i]]));
    const rest = object(
      { name: { ...ref('Text'), readOnly: true }, status: TEXT, extra: TEXT, title: TEXT, body: TEXT },
      ['name'],
    );
    const schemas = {
      Text: TEXT,
      Cat: object({}),
      Item: { allOf: [object(column(0), Object.keys(cases)), rest, ref('Item')] },
    };
    const { draft } = await drafted(openApi(collection('/items', ref('Item')), { components: { schemas } }));
    expect(draft.resources).toEqual({ '/items': { ...column(1), title: 'example', body: 'example' } });
  });

  it('has parents, foreign keys, wrappers, and only the steps that follow no convention', async () => {
    const paths = Object.assign(
      collection('/posts/{slug}/replies', object({ text: TEXT, categoryId: INTEGER }, ['categoryId'])),
      collection('/posts', object({ post: object({ slug: TEXT, title: TEXT }) }), '/posts/{slug}'),
      collection('/me/categories', NOTE, '/categories/{id}'),
      collection('/zones/{zone}/rules', NOTE),
      { '/files/{name}': { put: { ...taking(NOTE), summary: 'Create a file' }, get: returning(NOTE) } },
    );
    const { draft, output } = await drafted(openApi(paths));
    expect(draft.resources).toEqual({
      '/posts': { post: { slug: '{key}', title: 'example' } },
      '/me/categories': { example: { title: 'example' }, read: 'GET /categories/{id}' },
      '/posts/{posts.slug}/replies': { text: 'example', categoryId: '{categories.id}' },
      '/files': { example: { title: 'example' }, create: { request: 'PUT /files/{key}', json: '{record}' } },
    });
    expect(output).toContain('no resource of the draft creates the {zone}');
  });

  it('names a parent whose last segment is ambiguous', async () => {
    const paths = ['/a/tags', '/b/tags', '/b/tags/{id}/links'].map((each) => collection(each, NOTE));
    const { draft, output } = await drafted(openApi(Object.assign({}, ...paths)));
    expect(output).toContain('/b/tags (tags-1)');
    expect(Object.keys(draft.resources)).toEqual(['/a/tags', 'tags-1', '/b/tags/{tags-1.id}/links']);
  });

  it('invents no optional value but free text, and names its doubts', async () => {
    const described = (description) => ({ ...TEXT, description });
    const device = object({
      name: TEXT,
      created: TEXT,
      domain: TEXT,
      quota: INTEGER,
      uniqueId: TEXT,
      options: { ...TEXT, example: '{}' },
      home: described('An absolute path'),
      area: described('Encoded as WKT'),
      state: { ...TEXT, enum: ['STATE_UNSPECIFIED', 'ON', 'OFF'] },
    });
    const rule = object({ name: TEXT, action: object({ type: { const: 'wait' } }) }, ['action']);
    const { draft, output } = await drafted(
      openApi({ ...collection('/devices', device), ...collection('/rules', rule) }),
    );
    expect(draft.resources).toEqual({
      '/devices': {
        name: 'example',
        uniqueId: 'example',
        options: '{}',
        home: '/tmp/faultline-example',
        state: 'ON',
      },
      '/rules': { name: 'example', action: { type: 'wait' } },
    });
    expect(output).toContain('may also need area.');
  });

  it('refers to the id of a parent, and only in a field that can hold that id', async () => {
    const paths = Object.assign(
      collection(
        '/memos',
        object({ name: { ...TEXT, description: 'Format: memos/{memo}' }, text: TEXT }),
        '/memos/{memo}',
      ),
      collection('/limits', object({ id: TEXT, title: TEXT })),
      collection('/keys', object({ id: INTEGER, memo_id: INTEGER, title: TEXT }, ['title'])),
      collection(
        '/memos/{memo}/pins',
        object({ limit: INTEGER, memo_key_id: INTEGER }, ['limit', 'memo_key_id']),
      ),
    );
    const { resources } = (await drafted(openApi(paths))).draft;
    expect(resources['/memos']).toEqual({ text: 'example' });
    expect(resources['/memos/{memos.id}/pins']).toEqual({ limit: 1, memo_key_id: '{keys.id}' });
  });

  it('tells records from actions, queries and links', async () => {
    const list = returning({ type: 'array', items: NOTE });
    const { draft, output } = await drafted(
      openApi({
        ...collection('/notes', NOTE),
        '/notes/filter': { post: { ...taking(object({ limit: INTEGER })), ...list } },
        '/notes/send': { post: taking(NOTE), get: list },
        '/groups/{name}': { post: { responses: { 201: {} } }, get: returning(object({ name: TEXT })) },
        '/groups/{name}/notes': {
          post: { requestBody: taking(object({ note_id: INTEGER })).requestBody },
          get: list,
        },
        '/groups/{name}/notes/{noteId}': { delete: { parameters: [{ name: 'noteId', in: 'path' }] } },
      }),
    );
    expect(draft.resources).toEqual({
      '/notes': { example: { title: 'example' }, list: { request: 'POST /notes/filter', json: {} } },
      '/groups': {
        example: { name: 'example' },
        create: { request: 'POST /groups/{record.name}', json: {} },
        update: false,
      },
    });
    expect(output).toContain('only links records');
  });

  it('drafts only the chosen resources and their parents', async () => {
    const paths = ['/tags', '/posts', '/posts/{id}/links'].map((each) => collection(each, NOTE));
    const user = new InProcessUser({ 'api.json': JSON.stringify(openApi(Object.assign({}, ...paths))) });
    expect((await user.runJson('init api.json --only links')).resources).toEqual([
      '/posts',
      '/posts/{posts.id}/links',
    ]);
  });

  it('sends the account under any name, and no one-time code', async () => {
    const { draft } = await drafted(
      openApi({
        ...collection('/notes', NOTE),
        '/login': {
          post: taking(
            object({ auth: { ...TEXT, description: 'Username' }, password: TEXT, totp_passcode: TEXT }),
          ),
        },
        '/register': { post: taking(object({ email: TEXT, username: TEXT, password: TEXT })) },
      }),
    );
    expect(draft.login.json).toEqual({ auth: LOGIN.username, password: LOGIN.password });
    expect(draft.setUp.json).toEqual({ ...LOGIN, email: '{env.API_EMAIL}' });
  });

  it('exchanges basic authentication for a token, and ignores a deprecated login', async () => {
    const paths = {
      ...collection('/notes', NOTE),
      '/login': { post: { ...taking(object({ username: TEXT, password: TEXT })), deprecated: true } },
      '/token': { get: { security: [{ basic: [] }] } },
    };
    const securitySchemes = { basic: { scheme: 'basic' }, bearer: { scheme: 'bearer' } };
    const { draft } = await drafted(
      openApi(paths, { security: [{ bearer: [] }], components: { securitySchemes } }),
    );
    expect(draft).toMatchObject({ http: { user: LOGIN.username }, login: { request: 'GET /token' } });
  });

  it('registers and logs in', async () => {
    const post = taking(object({ username: TEXT, password: TEXT, token: { ...TEXT, readOnly: true } }));
    const paths = { ...collection('/notes', NOTE), '/auth/register': { post }, '/auth/login': { post } };
    paths['/notes'].post.security = [{ key: [] }];
    const securitySchemes = { key: { type: 'apiKey', in: 'header', name: 'X-Session' } };
    expect((await drafted(openApi(paths, { components: { securitySchemes } }))).draft).toMatchObject({
      setUp: { request: 'POST /auth/register', json: LOGIN },
      login: { request: 'POST /auth/login', json: LOGIN, save: { token: 'token' } },
      headers: { 'X-Session': '{token}' },
    });
  });

  it('reads YAML of over 1 MiB, and expands neither aliases nor linked types', async () => {
    const names = Array.from({ length: 40 }, (_, i) => `t${i}`);
    const links = Object.fromEntries(names.map((name) => [name, ref(name)]));
    const schemas = Object.fromEntries(names.map((name) => [name, object(links, names)]));
    const lines = [
      'openapi: 3.0.0',
      `# ${'x'.repeat(2 ** 20)}`,
      ...names.map((name, i) => `${name}: &${name} [${i > 0 ? `*t${i - 1}, *t${i - 1}` : ''}]`),
      'host: *t39',
      `components: ${JSON.stringify({ schemas })}`,
      `paths: { <<: ${JSON.stringify([collection('/notes', NOTE), collection('/webs', ref('t0'))])} }`,
    ];
    const { draft, output } = await drafted(lines.join('\r\n'), 'api.yaml');
    expect(Object.keys(draft.resources)).toEqual(['/notes']);
    expect(output).toMatch(/POST \/webs\s+a valid body has more than 200 values/);
  });

  it.each([
    ['big.yaml', 32],
    ['big.har', 128],
  ])('rejects %s beyond %i MiB', async (name, limit) => {
    const user = new InProcessUser({ [name]: '' });
    truncateSync(path.join(user.dir, name), limit * 2 ** 20 + 1);
    expect((await user.run(`init ${name}`)).stderr).toContain(`exceeds the limit of ${limit} MiB`);
  });
});

describe('the draft from a recording', () => {
  const fromEntries = (...entries) => drafted({ log: { entries } }, 'api.har');

  it('has the login and the resources, and no credential or third party', async () => {
    const [password, token, cookie] = ['swordfish', 'tk9f8e7d6c5b4a', 'marzipan'];
    const headers = { Authorization: `Bearer ${token}`, Cookie: `a=1; s=${cookie}` };
    const post = { title: 'My diary', state: 'open', hint: password, ref: cookie, other: token, [token]: 1 };
    const { draft, output } = await fromEntries(
      harEntry('GET /', undefined, '<html>'),
      ...['a', 'b', 'c', 'd'].map((each) =>
        harEntry(`POST https://tracker.test/beacon${each}`, { n: 'x' }, { id: 1, n: 'x' }),
      ),
      harEntry('POST /api/users', { username: 'annabel', password }, { id: 1 }),
      harEntry('POST /api/enter', { username: 'annabel', password }, { key: token }),
      harEntry('POST /api/posts', post, { data: { ...post, id: 7, slug: 'first' } }, { headers }),
      harEntry('GET /api/posts/first', undefined, { data: { ...post, id: 7, slug: 'first' } }, { headers }),
      harEntry('POST /api/posts/first/comments', { text: 'Well said' }, { id: 3, text: 'Well said' }),
      harEntry('POST /api/flags', { reason: 'spam', subjectId: 3 }, { id: 9, reason: 'spam' }),
      harEntry(`POST /api/confirm/${token}/${password}?token=${token}`, { a: 1 }, {}),
      harEntry('POST /api/drafts', { title: 'a' }, { id: 1, title: 'a' }, { status: 422 }),
    );
    expect(draft).toMatchObject({
      setUp: { request: 'POST /api/users', json: LOGIN },
      login: { request: 'POST /api/enter', json: LOGIN },
    });
    expect(draft.resources).toEqual({
      '/api/posts': { title: 'example', state: 'open', hint: 'example', ref: 'example', other: 'example' },
      '/api/posts/{posts.slug}/comments': { text: 'example' },
      '/api/flags': { reason: 'example', subjectId: '{comments.id}' },
    });
    expect(output).toContain('ignores 4 requests');
    for (const text of [password, token, cookie, 'annabel', 'tracker', 'beacon', 'shop.test'])
      expect(output).not.toContain(text);
  });

  it('replaces words and numbers, whatever their fields are called', async () => {
    const job = { name: 'vault', value: 'opensesame', env: { PGX: 'marlin', door: 482913, gate: '7351' } };
    const { draft } = await fromEntries(harEntry('POST /jobs', job, { ...job, id: 1 }));
    expect(draft.resources).toEqual({
      '/jobs': { name: 'example', value: 'example', env: { PGX: 'example', door: 1, gate: '1' } },
    });
  });

  it('tells the names of records from those of collections', async () => {
    const token = { id: 'a2', user: 'ann', note: 'a', scopes: ['tokens'] };
    const { draft } = await fromEntries(
      harEntry('POST /api/users/ann/tokens', { note: 'a' }, token),
      harEntry('GET /api/users/ann/tokens', undefined, { api_tokens: [token] }),
      harEntry('POST /api/users/bob', { admin: false }, { name: 'bob' }, { status: 201 }),
      harEntry('GET /api/users/bob', undefined, { name: 'bob' }),
    );
    expect(Object.keys(draft.resources)).toEqual(['/api/users', '/api/users/{users.name}/tokens']);
  });

  it('leaves the CSRF token of a form to the client, in a recording without cookies', async () => {
    const { draft } = await fromEntries(
      harEntry('GET /login/', undefined, '<form>'),
      harEntry('POST /login/', 'csrf_token=a1b2c3&next=/&username=ann&password=password', '', {
        status: 302,
      }),
      harEntry(
        'POST /notes/',
        { title: 'a' },
        { id: 1, title: 'a' },
        { headers: { 'X-CSRFToken': 'd4e5f6' } },
      ),
    );
    expect(draft.login).toEqual(['GET /login/', { request: 'POST /login/', form: LOGIN }]);
    expect([draft.headers, draft.resources]).toEqual([undefined, { '/notes/': { title: 'example' } }]);
  });

  it('does not quote a damaged recording', async () => {
    const user = new InProcessUser({ 'cut.har': '{"log":\n{"password": "swordfish' });
    const { stderr } = await user.run('init cut.har');
    expect(stderr).toMatch(/cut\.har, line \d: the file is not valid JSON/);
    expect(stderr).not.toContain('swordfish');
  });
});

describe.concurrent('faultline init with a file', () => {
  it('drafts the resources of OpenAPI 3, and says why other writes are none', async () => {
    const user = new InProcessUser({ 'openapi.json': `\uFEFF${JSON.stringify(OPENAPI, null, '\t')}` });
    expect(await user.runJson('init openapi.json')).toMatchObject({
      created: ['openapi.faultline.yaml'],
      next: expect.stringContaining('test openapi.faultline.yaml'),
      environment: ['API_TOKEN'],
      leftOut: [
        { name: 'POST /v1/orders/{id}/cancel', reason: expect.stringContaining('action') },
        { name: 'PUT /v1/limits/{id}', reason: 'nothing says that it creates a record' },
      ],
    });
    const text = user.read('openapi.faultline.yaml');
    expect(parse(text)).toMatchObject({
      ports: [9000],
      ready: 'GET /v1/health',
      headers: { authorization: 'Bearer {env.API_TOKEN}' },
    });
    expect(parse(text).resources).toEqual({
      '/v1/orders': { example: { currency: 'EUR', cents: 1 }, idempotencyKey: 'Idempotency-Key' },
    });
    expect(text).not.toContain('shop.example');
  });

  it.each([
    [
      'a database with a custom image',
      '{ a: { build: db, ports: [5432] }, b: { image: x, ports: ["80:8000"] } }',
    ],
    [
      'a dependency',
      '{ a: { build: db, ports: [7000] }, b: { image: x, expose: [8000], environment: ["DB=x://u@a/d"] } }',
    ],
    [
      'a health check',
      '{ a: { image: x, ports: [7000] }, b: { image: x, healthcheck: { test: "curl localhost:8000" } } }',
    ],
    [
      'a front end',
      '{ a: { build: ., ports: [80], links: [b] }, b: { build: ., expose: [8000], links: [c] }, c: {} }',
    ],
  ])('finds the HTTP service in a project with %s', async (_, services) => {
    const user = new InProcessUser({ 'compose.yaml': `services: ${services}` });
    await user.run('init compose.yaml');
    expect(parse(user.read('compose.faultline.yaml'))['x-faultline']).toMatchObject({
      clientService: 'b',
      http: { port: 8000 },
    });
  });

  it.each([
    ['--check', /give --run COMMAND/],
    ['--only bills', /no resource "bills"; it has orders/],
    ['--on sim', /--on needs --check/],
    ['--port 70000', /at most 65535/],
    ['--service web', /needs a Compose file/],
  ])('rejects the options %s before it starts anything', async (words, message) => {
    const user = new InProcessUser({ 'api.json': JSON.stringify(OPENAPI) });
    expect((await user.run(`init api.json ${words}`)).stderr).toMatch(message);
    expect(readdirSync(user.dir)).toEqual(['api.json']);
  });

  it('writes a target from OpenAPI 2 that is rejected until each TODO is replaced', async () => {
    const user = new InProcessUser({ 'api.yaml': SWAGGER });
    expect((await user.run('init api.yaml --check')).stderr).toContain('replace <TODO shop>');
    const { stdout } = await user.run('init api.yaml');
    const file = 'api.faultline.yaml';
    const lines = /replace the TODO in lines (.*)\./.exec(stdout)[1].split(', ');
    expect(lines).toHaveLength(3);
    for (const line of lines) {
      const { exitCode, stderr } = await user.run(`test ${file}`);
      expect(stderr).toContain(`${file}, line ${line}: the description is unfinished: replace <TODO `);
      expect(exitCode).toBe(254);
      user.write(file, user.read(file).replace(/<TODO [^>]*>/, 'main'));
    }
    const { plugin } = await new Catalog().target(path.join(user.dir, file));
    expect(plugin.ports).toEqual([3000]);
    expect(plugin.clients.resources.described.resources['/api/shops/main/accounts']).toEqual({
      example: { owner: 'example' },
      create: { request: 'POST /api/shops/main/accounts', form: { owner: '{record.owner}' } },
    });
  });

  it('describes the database of a Compose file, with its credentials', async () => {
    const user = new InProcessUser({ 'compose.yaml': DATABASE });
    await user.run('init compose.yaml');
    expect(parse(user.read('compose.faultline.yaml'))['x-faultline']).toMatchObject({
      clientService: 'db',
      clients: { set: { postgres: { user: 'shop', database: 'shop', password: `\${POSTGRES_PASSWORD}` } } },
    });
  });

  it('prefers the API, reads the override file too, and changes no file', async () => {
    const files = {
      'compose.yaml': `${DATABASE}  admin: { image: adminer, ports: [81] }\n  shop: { build: . }\n`,
      'compose.override.yaml': 'services: { shop: { ports: ["53:53/udp", "127.0.0.1:80:8000"] } }',
      'openapi.json': JSON.stringify(OPENAPI),
    };
    const user = new InProcessUser(files);
    const { next } = await user.runJson('init compose.yaml openapi.json');
    expect(next).toContain('compose.yaml:compose.override.yaml:compose.faultline.yaml');
    expect(parse(user.read('compose.faultline.yaml'))['x-faultline']).toMatchObject({
      clientService: 'shop',
      http: { port: 8000 },
      resources: { '/v1/orders': {} },
    });
    user.write('compose.faultline.yaml', 'mine');
    expect(await user.runJson('init compose.yaml')).toMatchObject({ skipped: ['compose.faultline.yaml'] });
    for (const [name, text] of Object.entries({ ...files, 'compose.faultline.yaml': 'mine' }))
      expect(user.read(name)).toBe(text);
  });

  it.each([
    ['missing.yaml', /cannot read missing\.yaml/],
    ['other.yaml', /other\.yaml is neither a Compose file/],
    ['broken.json', /broken\.json, line 2: /],
    ['other.yaml chaos', /one directory, or files/],
  ])('rejects %s and writes nothing', async (words, message) => {
    const user = new InProcessUser({ 'broken.json': '{\n"openapi": ]', 'other.yaml': 'kind: Pod' });
    const { exitCode, stderr } = await user.run(`init ${words}`);
    expect(stderr).toMatch(message);
    expect([exitCode, readdirSync(user.dir).length]).toEqual([254, 2]);
  });
});

describe('the declared facts of a document', () => {
  const components = {
    securitySchemes: { token: { type: 'http', scheme: 'bearer' }, basic: { type: 'http', scheme: 'basic' } },
  };
  const drafted = async (paths, more = {}) => {
    const user = new InProcessUser({ 'api.json': JSON.stringify(openApi(paths, { components, ...more })) });
    const { leftOut } = await user.runJson('init api.json');
    return { leftOut, ...parse(user.read('api.faultline.yaml')) };
  };

  it('keep a protected create from becoming the login', async () => {
    const paths = collection('/authenticator/sms', object({ name: TEXT, auth_password: TEXT }));
    const { login, headers } = await drafted(paths, { security: [{ token: [] }] });
    expect([login, headers]).toEqual([undefined, { authorization: 'Bearer {env.API_TOKEN}' }]);
  });

  it('add no generated example, and no credentials of an unused request', async () => {
    const client = { ...object({ name: TEXT, logo_uri: TEXT }), example: { logo_uri: 'logo_uri' } };
    const { http, resources } = await drafted({
      ...collection('/clients', client),
      '/revoke': { post: { security: [{ basic: [] }] } },
    });
    expect([http, resources]).toEqual([undefined, { '/clients': { name: 'example' } }]);
  });

  it.each([[['name']], [[]]])('link a nested record that requires %j to its resource', async (required) => {
    const site = object({ id: INTEGER, name: TEXT });
    const { resources } = await drafted({
      ...collection('/sites', site),
      '/devices': { post: taking(object({ name: TEXT, site: object({ name: TEXT }, required) }, ['site'])) },
      '/devices/{id}': { get: returning(object({ id: INTEGER, name: TEXT, site })) },
    });
    expect(resources['/devices']).toEqual({ name: 'example', site: { name: '{sites.name}' } });
  });

  it('explain why a GET is no list', async () => {
    const peer = object({ name: TEXT });
    const { leftOut } = await drafted({ '/peers': { post: taking(peer), get: returning(peer) } });
    expect(leftOut[0].reason).toContain('not described as a list');
  });
});

describe('a single object is no collection', () => {
  const ME = { id: 1, name: 'Ann', bio: 'Editor' };
  const USER = object({ id: INTEGER, name: TEXT, bio: TEXT });
  const recording = (path, shown) => ({
    log: {
      entries: [harEntry(`GET ${path}`, undefined, shown), harEntry(`POST ${path}`, { bio: 'b' }, shown)],
    },
  });
  const single = { post: taking(USER), get: returning(USER) };

  it.each([
    ['a recording', recording('/me', ME)],
    ['a recording with an envelope and a list', recording('/preferences', { data: { ...ME, roles: [] } })],
    ['a recording without an id', recording('/options', { bio: 'Editor', plugins: [] })],
    ['a document with a path below it', openApi({ '/settings': single, '/settings/{key}': { get: {} } })],
    [
      'a document with a collection beside it',
      openApi({ '/user': single, '/users/{id}': { get: returning(USER) } }),
    ],
  ])('in %s', async (_, source) => {
    const user = new InProcessUser({ 'api.json': JSON.stringify(source) });
    expect(await user.runJson('init api.json')).toMatchObject({
      resources: [],
      leftOut: [{ reason: expect.stringContaining('one object') }],
    });
  });
});

it('keeps the spelling of a text that YAML reads as a number, in a document and in a target', async () => {
  const { draft } = await drafted(
    `openapi: 3.0.0
paths:
  /shops/{id}: { get: {} }
  /shops:
    post:
      requestBody:
        content:
          application/json:
            example: { branch: 007 }
            schema:
              required: [name, zip, release, branch, floor, rate]
              properties:
                name: { type: string }
                zip: { type: string, example: 01234 }
                release: { type: string, enum: [1.10] }
                branch: { type: string }
                floor: { type: integer, example: 03 }
                rate: { type: number, minimum: 1.50, maximum: 1.50 }`,
    'api.yaml',
  );
  const texts = { zip: '01234', release: '1.10', branch: '007' };
  expect(draft.resources['/shops']).toMatchObject({ ...texts, floor: 3, rate: 1.5 });
  const user = new InProcessUser({
    't.yaml': 'run: s\nports: [80]\nresources: { /a: { zip: 01234, n: 0.50 } }',
  });
  const { plugin } = await new Catalog().target(path.join(user.dir, 't.yaml'));
  expect(describedClientOf(plugin, 'resources').resources['/a'].example).toEqual({ zip: '01234', n: 0.5 });
});
