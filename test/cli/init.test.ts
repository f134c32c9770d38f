import { mkdirSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { Catalog } from '../../src/catalog.ts';
import { InProcessUser } from './in-process.ts';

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

const object = (properties, required = []) => ({ type: 'object', properties, required });
const json = (schema) => ({ content: { 'application/json': { schema } } });
const ORDER = { $ref: '#/components/schemas/Order' };
const OPENAPI = {
  openapi: '3.1.0',
  servers: [{ url: 'https://shop.example:{port}/v1', variables: { port: { default: '9000' } } }],
  security: [{ token: [] }],
  paths: {
    '/health': { get: {} },
    '/orders': {
      post: { parameters: [{ name: 'Idempotency-Key', in: 'header' }], requestBody: json(ORDER) },
      get: { responses: { 200: json(object({ items: { type: 'array', items: ORDER } })) } },
    },
    '/orders/{id}': { put: { requestBody: json(ORDER) }, get: { responses: { 200: json(ORDER) } } },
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
  /shops/{shop}/accounts/{name}/deposit:
    post:
      parameters: [{ name: amount, in: formData, type: integer, required: true }]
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

describe.concurrent('faultline init with a file', () => {
  it('guesses requests from OpenAPI 3, and its alternatives can be uncommented', async () => {
    const user = new InProcessUser({ 'openapi.json': `\uFEFF${JSON.stringify(OPENAPI, null, '\t')}` });
    expect(await user.runJson('init openapi.json')).toMatchObject({
      created: ['openapi.faultline.yaml'],
      next: expect.stringContaining('test openapi.faultline.yaml'),
    });
    const text = user.read('openapi.faultline.yaml');
    const body = { currency: 'EUR', cents: '{value}' };
    expect(parse(text)).toMatchObject({ ports: [9000], ready: 'GET /v1/health' });
    expect(parse(text).clients).toEqual({
      effects: {
        http: {
          headers: { Authorization: 'Bearer {env.API_TOKEN}' },
          submit: { request: 'POST /v1/orders', headers: { 'Idempotency-Key': '{value|uuid}' }, json: body },
          effects: { request: 'GET /v1/orders', result: 'items[].cents' },
        },
      },
    });
    const alternatives = text.split(/# Alternatives.*/)[1].replace(/^ {2}# /gm, '');
    expect(parse(alternatives).register.http).toMatchObject({
      write: { request: 'PUT /v1/orders/{key}', json: body },
      read: { request: 'GET /v1/orders/{key}', result: 'cents', notFound: 404 },
    });
    expect(text).not.toContain('shop.example');
  });

  it('writes a target from OpenAPI 2 that is rejected until each TODO is replaced', async () => {
    const user = new InProcessUser({ 'api.yaml': SWAGGER });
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
    expect(plugin.clients.counter.described.description.http).toEqual({
      add: { request: 'POST /api/shops/main/accounts/{key}/deposit', form: { amount: '{value}' } },
      read: { request: 'GET /api/shops/main/accounts/{key}', result: 'balance' },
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
      clients: { effects: { http: { port: 8000, submit: { request: 'POST /v1/orders' } } } },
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
