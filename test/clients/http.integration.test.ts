/** The HTTP client of descriptions against servers on loopback: logins, cookies, encodings, links and TLS. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import zlib from 'node:zlib';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { withProgramsIn } from '../../src/catalog/client-programs.ts';
import { resolveClients } from '../../src/clients/described-client.ts';
import { readResponse } from '../../src/clients/http/body.ts';
import { targetFrom } from '../../src/clients/resolve-target.ts';
import { withClientCheck } from '../../src/run/client-check.ts';
import { isInstalled } from '../installed.ts';

const clock = { ms: 0 };
beforeEach(() => {
  clock.ms = 0;
  const now = vi.spyOn(performance, 'now').mockImplementation(() => clock.ms);
  return () => now.mockRestore();
});

const NODE = { id: 'n1', host: '127.0.0.1', nodes: [], settings: {} };
const HTML = { 'content-type': 'text/html' };
const JSON_TYPE = { 'content-type': 'application/json' };
const OK = { type: 'ok' };
const LOCKED_OUT = { type: 'info', error: 'unauthenticated' };

/** `handle` gets a text such as `GET /tags`, the headers and the body. It returns [status, body, headers]. */
async function start(description, handle, tls?) {
  const seen: string[] = [];
  const server = (tls ? https : http).createServer(tls ?? {}, async (request, response) => {
    const line = `${request.method} ${request.url}`;
    seen.push(line);
    const [status, body = '', headers] = await handle(line, request.headers, await text(request));
    const isRaw = typeof body === 'string' || Buffer.isBuffer(body);
    response.writeHead(status, headers).end(isRaw ? body : JSON.stringify(body));
  });
  await once(server.listen(0, NODE.host), 'listening');
  const { port } = server.address();
  const clients = { set: { http: { add: 'POST /tags/{value}', read: 'GET /tags', ...description } } };
  const session = resolveClients(clients, () => [port]).set.described.open({});
  onTestFinished(() => {
    session.close();
    server.close().closeAllConnections();
  });
  const invoke = (op, node = NODE, signal?) => {
    const client = session.client(node);
    return client.invoke(op, signal).finally(() => client.close());
  };
  return {
    port,
    clients,
    seen,
    count: (line: string) => seen.filter((each) => each === line).length,
    setUp: () => session.setUp([NODE]),
    add: (value = 1, node?, signal?) => invoke({ f: 'add', key: 0, value }, node, signal),
    read: () => invoke({ f: 'read', key: 0 }),
  };
}

/** A server that accepts only the token of its latest login, until `state.token` is changed. */
async function withTokens({
  description = {},
  grant = (token) => [200, { refresh: `other-${token}`, access: token }],
  carries = (headers, token) => headers.authorization === `Bearer ${token}`,
  refusal = [401],
} = {}) {
  const state = { token: 'none', logins: 0, applied: [], override: (_line) => undefined };
  const api = await start({ login: 'POST /login', ...description }, async (line, headers) => {
    const overridden = await state.override(line);
    if (overridden) return overridden;
    if (line === 'POST /login') {
      state.token = `value-of-login-${++state.logins}`;
      return grant(state.token);
    }
    if (!carries(headers, state.token)) return refusal;
    if (line === 'GET /tags') return [200, state.applied];
    state.applied.push(Number(line.split('/').at(-1)));
    return [204];
  });
  expect(await api.setUp()).toBeUndefined();
  return { ...api, state };
}

describe('login', () => {
  it.each([
    ['a nested token', (t) => [200, { user: { name: 'anna', token: t } }], 'authorization', 'Token '],
    ['misleading names', (t) => [200, { access: 'read-and-write', refresh: t }], 'authorization', ''],
    ['plain text', (t) => [200, t], 'x-api-key', ''],
    ['a header', (t) => [204, '', { 'x-session-token': t }], 'x-session-token', ''],
    ['a cookie', (t) => [200, { name: 'anna' }, { 'set-cookie': `s=${t}; Secure` }], 'cookie', 's='],
  ])('finds the credential in %s', async (_, grant, header, prefix) => {
    const api = await withTokens({ grant, carries: (headers, t) => headers[header] === prefix + t });
    expect(await Promise.all([1, 2, 3].map((n) => api.add(n)))).toEqual([OK, OK, OK]);
    expect(await api.add(4)).toEqual(OK);
    expect(api.count('POST /tags/4')).toBe(1);
    expect(api.state.applied.sort()).toEqual([1, 2, 3, 4]);
  });

  it('says which lines to write if no form works', async () => {
    const api = await withTokens({ carries: () => false });
    expect((await api.add()).message).toMatch(/save: \{ token: 'access' \}.*headers: .*beside it/);
  });

  const explicit = {
    login: { request: 'POST /login', save: { t: 'access' } },
    headers: { Authorization: 'Bearer {t}' },
  };
  const toLogin = [302, '', { location: 'https://public.invalid/login/?next=/tags' }];
  it.each([
    [[401], {}],
    [[401], explicit],
    [[403], {}],
    [toLogin, { add: { request: 'POST /tags/{value}', expect: [204, 302] } }],
    [[200, 'jwt expired'], { loggedOut: { contains: 'jwt expired' } }],
  ])('is repeated once for all clients after %j, with %j', async (refusal, description) => {
    const { add, state } = await withTokens({ refusal, description });
    state.token = 'lost';
    expect(await Promise.all([1, 2, 3, 4].map((n) => add(n)))).toEqual([OK, OK, OK, OK]);
    expect([state.logins, state.applied.sort()]).toEqual([2, [1, 2, 3, 4]]);
  });

  it.each([500, 400, 302, 303, 307])('does not repeat a write that got %i', async (status) => {
    const api = await withTokens();
    api.state.override = () => [status, '', { location: '/' }];
    expect(await api.add()).toMatchObject({ type: 'info' });
    expect(api.seen).toEqual(['POST /login', 'POST /tags/1']);
  });

  it("does not take a visitor's empty list for the user's", async () => {
    const api = await start({ login: 'POST /login' }, (line, { authorization }) => {
      if (line === 'POST /login') return [200, { access: 'abcdefgh' }];
      if (authorization !== 'Bearer abcdefgh') return line === 'GET /tags' ? [200, []] : [401];
      return clock.ms === 1 ? [401] : [200, [1]];
    });
    await api.setUp();
    await api.add();
    clock.ms = 1;
    expect(await api.read()).toMatchObject(LOCKED_OUT);
    clock.ms = 2;
    expect(await api.read()).toEqual({ type: 'ok', value: [1] });
  });

  it('blames the description for a token that ends in a line break', async () => {
    const api = await start({ headers: { 'x-key': 'abcd\n' } }, () => [204]);
    expect(await api.add()).toMatchObject({
      error: 'client-error',
      message: expect.stringContaining('"x-key" has a line break'),
    });
  });

  it('backs off if a login does not cure a 403', async () => {
    const { add, state } = await withTokens();
    await add();
    state.override = (line) => line !== 'POST /login' && [403];
    for (; clock.ms < 10_000; clock.ms += 500) expect(await add()).toMatchObject({ error: 'client-error' });
    expect(state.logins).toBe(1 + [0, 1000, 3000, 7000].length);
  });

  it.each([
    [400, 'unauthenticated'],
    [503, 'connection-lost'],
  ])('pauses after a login that got %i, and reports %s', async (status, error) => {
    const { add, state, count } = await withTokens();
    state.token = 'lost';
    state.override = (line) => line === 'POST /login' && clock.ms === 0 && [status];
    expect([await add(), await add()]).toMatchObject([{ error }, { error }]);
    expect(count('POST /login')).toBe(2);
    clock.ms = 1000;
    expect(await add()).toEqual(OK);
  });

  it('does not send a request whose operation timed out during the login', async () => {
    const { add, state } = await withTokens();
    const abort = new AbortController();
    state.token = 'lost';
    state.override = (line) => void (line === 'POST /login' && abort.abort());
    expect(await add(1, NODE, abort.signal)).toMatchObject({ error: 'timeout' });
    await add(2);
    expect([state.logins, state.applied]).toEqual([2, [2]]);
  });

  it('keeps one credential for each node that has its own sessions', async () => {
    const api = await start(explicit, (line, { host, authorization }) =>
      line === 'POST /login' ? [200, { access: host }] : [authorization === `Bearer ${host}` ? 204 : 401],
    );
    await api.setUp();
    const other = { ...NODE, host: 'localhost' };
    for (const node of [other, NODE, other, NODE]) expect(await api.add(1, node)).toEqual(OK);
    expect(api.count('POST /login')).toBe(2);
  });

  it('follows the step of setUp that registers the user', async () => {
    const api = await start({ ...explicit, setUp: ['POST /users', 'POST /teams'] }, (line, headers) => {
      if (line === 'POST /login') return api.count('POST /users') ? [200, { access: 'abcd' }] : [401];
      return [line === 'POST /users' || headers.authorization ? 201 : 401];
    });
    expect(await api.setUp()).toBeUndefined();
    expect(api.seen).toEqual(['POST /login', 'POST /users', 'POST /login', 'POST /teams']);
  });

  it('masks tokens and cookies that the server quotes', async () => {
    const grant = (t) => [200, { access: t }, { 'set-cookie': 's=a%2Flong-cookie' }];
    const { add, state } = await withTokens({ grant });
    state.override = () => [500, `${state.token} a%2Flong-cookie a/long-cookie`];
    expect((await add()).message).toBe('the status is 500: *** *** ***');
  });

  it.each([[[401]], [[403]], [toLogin]])('is advised if a token of setUp gets %j', async (refusal) => {
    const description = { ...explicit, login: undefined, setUp: explicit.login };
    const { add, state } = await withTokens({ description, refusal });
    await add();
    state.token = 'lost';
    expect(await add()).toMatchObject({ ...LOCKED_OUT, message: expect.stringContaining('under "login"') });
  });
});

describe('cookies', () => {
  const FORM = '<form method=POST><input type=hidden name=proof value="a&amp;b"><input type=password></form>';
  const formLogin = (password: string, landing, header: string, more = {}) =>
    start({ login: ['GET /in', { request: 'POST /in', form: { password } }], ...more }, (line, got, body) => {
      if (line === 'POST /in' && body === 'proof=a%26b&password=right' && got.cookie === 's=visitor')
        return [302, '', { location: 'http://public.invalid/home', 'set-cookie': 's=user' }];
      if (line.endsWith('/in')) return [200, FORM, { ...HTML, 'set-cookie': 's=visitor' }];
      if (line === 'GET /home') return landing;
      return [got.cookie?.includes('s=user') && got[header] === 'new=' ? 204 : 422];
    });

  it.each([
    ['x-csrftoken', [404, '', { 'set-cookie': 'csrftoken=new=' }]],
    ['x-xsrf-token', [200, '', { 'set-cookie': 'XSRF-TOKEN=new%3D' }]],
    ['x-csrf-token', [200, '<meta content="new=" name="csrf-token">', HTML]],
    ['x-csrf-token', [200, '', { 'x-csrf-token': 'new=' }]],
  ])('submits a login form, and sends %s from %j', async (header, landing) => {
    const api = await formLogin('right', landing, header);
    await api.setUp();
    expect(await api.add()).toEqual(OK);
  });

  it.each(['cookie:c', 'input:i', 'meta:m'])('saves %s', async (source) => {
    const page = [200, '<meta name=m content="new="><input name=i value="new=">', { 'set-cookie': 'c=new=' }];
    const more = { setUp: { request: 'GET /home', save: { t: source } }, headers: { own: '{t}' } };
    const api = await formLogin('right', page, 'own', more);
    await api.setUp();
    expect(await api.add()).toEqual(OK);
  });

  const form = (hidden: string, controls = '') =>
    `<form method=post><input type=hidden name=csrf value=t><input type=hidden ${hidden}>${controls}</form>`;
  const TEXT = '<textarea name=text></textarea>';
  it.each([
    ['csrf=t&do=add&text=1', form('name=delete value=7') + form('name=do value=add', TEXT)],
    ['csrf=t&text=1', form('name=id value=7', TEXT) + form('name=id', TEXT)],
    ['csrf=t&text=1', form('name=delete value=7')],
  ])("sends %s, without the fields of a form for the user's record", async (expected, page) => {
    const add = ['GET /tags', { request: 'POST /tags', form: { text: '{value}' } }];
    const api = await start({ cookies: true, add }, (line, _, body) =>
      line === 'GET /tags' ? [200, page, HTML] : [body === expected ? 204 : 400, body],
    );
    expect(await api.add()).toEqual(OK);
  });

  it('blames the login if the form returns', async () => {
    const api = await formLogin('wrong', [200], '');
    await expect(api.setUp()).rejects.toThrow('POST /in');
    clock.ms = 10_000;
    expect(await api.setUp()).toMatchObject({
      place: 'http.login',
      problem: 'the system shows the login form again',
    });
  });

  it.each([
    [{}, undefined],
    [{ cookies: true }, 'a=1'],
    [{ headers: { cookie: '{all}' } }, 'a=1; b=2; c='],
  ])('with %j sends %s', async (more, expected) => {
    const setUp = { request: 'POST /in', save: { all: 'header:set-cookie' } };
    const headers = { 'set-cookie': ['a=1; Path=/tags', 'b=2; Path=/tag', 'c=; Max-Age=0'] };
    const api = await start({ setUp, ...more }, (line, { cookie }) =>
      line === 'POST /in' ? [200, '', headers] : [cookie === expected ? 204 : 400],
    );
    await api.setUp();
    expect(await api.add()).toEqual(OK);
  });
});

describe('what strict servers require', () => {
  it.each([
    [['_csrf=the-secret', 'XSRF-TOKEN=the-token'], { 'x-xsrf-token': 'the-token' }],
    [['_csrf=the-secret', 'csrf_token=the-token'], { 'x-csrf-token': 'the-token' }],
    [['_csrf=the-token'], { 'x-csrf-token': 'the-token' }],
  ])('the cookies %j give the CSRF headers %j', async (cookies, expected) => {
    let sent: unknown;
    const api = await start({ cookies: true }, (_, headers) => {
      sent = Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith('x-')));
      return [200, [], { 'set-cookie': cookies }];
    });
    await api.read();
    await api.add();
    expect(sent).toEqual(expected);
  });

  it.each([
    [{ cookies: true }, 'own'],
    [{ add: { request: 'POST /tags', form: { n: '{value}' } } }, 'own'],
    [{ cookies: true, headers: { Origin: 'https://app.test' } }, 'https://app.test'],
    [{}, undefined],
  ])('with %j, the origin of a write is %s', async (description, expected) => {
    let sent: unknown;
    const api = await start(description, (_, { origin, host }) => {
      sent = origin === `http://${host}` ? 'own' : origin;
      return [204];
    });
    await api.add();
    expect(sent).toBe(expected);
  });

  it.each([
    ['@odata.nextLink', (link) => ({ '@odata.nextLink': link })],
    ['meta.page.next.href', (link) => ({ meta: { 'page.size': 1, 'page.next': link && { href: link } } })],
  ])('the path %s reaches a name with a dot', async (nextLink, pointer) => {
    const read = { request: 'GET /tags', result: 'value.all', nextLink };
    const api = await start({ read }, (line) => {
      const isFirst = line === 'GET /tags';
      const page = { '@odata.count': 2, 'value.all': [isFirst ? 1 : 2] };
      return [200, { ...page, ...pointer(isFirst ? '/tags?from=1' : undefined) }];
    });
    expect(await api.read()).toEqual({ type: 'ok', value: [1, 2] });
  });

  it.each([
    ['@odata.nextLink', { type: 'ok' }],
    ['@odata.cuont', { message: expect.stringContaining('did you mean "@odata.count"') }],
  ])('a single page that lacks %s gives %j', async (nextLink, expected) => {
    const read = { request: 'GET /tags', result: 'value', nextLink };
    const api = await start({ read }, () => [200, { '@odata.count': 1, value: [1] }]);
    expect(await api.read()).toMatchObject(expected);
  });
});

describe('bodies', () => {
  const LIST = '[1,"é"]';
  const encoded = (coding: string) => ({ 'content-encoding': coding });

  it.each([
    [encoded('gzip'), zlib.gzipSync(LIST)],
    [encoded('deflate'), zlib.deflateSync(LIST)],
    [encoded('Deflate'), zlib.deflateRawSync(LIST)],
    [encoded('gzip, br'), zlib.brotliCompressSync(zlib.gzipSync(LIST))],
    [{ 'content-type': 'text/plain; charset="ISO-8859-1"' }, Buffer.from(LIST, 'latin1')],
    [JSON_TYPE, Buffer.from(`\uFEFF${LIST}`, 'utf16le')],
    [{}, `\uFEFF${LIST}`],
  ])('decodes %j', async (headers, body) => {
    const api = await start({}, () => [200, body, headers]);
    expect(await api.read()).toEqual({ type: 'ok', value: [1, 'é'] });
  });

  it.each([
    [encoded('gzip'), zlib.gzipSync(LIST).subarray(0, -6)],
    [encoded('compress'), LIST],
    [{ 'content-type': 'text/plain; charset=cp037' }, Buffer.from([0xf1])],
    [{ 'content-length': 99, connection: 'close' }, LIST],
  ])('takes no data from a cut or undecoded body with %j', async (headers, body) => {
    const api = await start({}, () => [200, body, headers]);
    expect(await api.read()).toMatchObject({ type: 'info' });
  });

  it('bounds the size before and after decompression', async () => {
    const endless = new Readable({ read: () => setImmediate(() => endless.push('1 '.repeat(100))) });
    const packed = Readable.from([zlib.gzipSync(Buffer.alloc(1001))]);
    for (const stream of [endless, packed]) {
      const message = Object.assign(stream, { headers: encoded('gzip') });
      await expect(readResponse(message, 'GET', 1000)).rejects.toMatchObject({ code: 'response-too-large' });
    }
  });
});

describe('redirects and links', () => {
  it.each([
    [301, 'https://public.invalid/tags/', 'ok'],
    [308, '/v2/tags', 'ok'],
    [302, '/v2/tags', 'info'],
    [301, '/missing', 'info'],
    [303, '/page', 'info'],
    [301, '/tags', 'info'],
  ])('a read that gets %i to %s is %s', async (status, location, type) => {
    const routes = {
      'GET /tags': [status, '', { location }],
      'GET /missing': [404],
      'GET /page': [200, '1'],
    };
    const read = { request: 'GET /tags', notFound: 404 };
    const api = await start({ read }, (line) => routes[line] ?? [200, [1], JSON_TYPE]);
    expect(await api.read()).toMatchObject({ type });
  });

  it('never sends a request to the server that a URL names', async () => {
    const outside = await start({}, () => [200, { items: [9] }]);
    const url = `http://${NODE.host}:${outside.port}`;
    const routes = {
      'GET /tags': [200, { items: [1], next: `${url}/more?page=2` }],
      'GET /more?page=2': [200, { items: [2], next: '?page=3' }],
      'GET /more?page=3': [200, { items: [3], next: null }],
      'POST /tags/1': [307, '', { location: `${url}/tags/1` }],
      'POST /tags/2': [307, '', { location: `${url}/tags/2/` }],
      'POST /tags/2/': [204],
    };
    const read = { request: 'GET /tags', result: 'items', nextLink: 'next' };
    const api = await start({ read }, (line) => routes[line]);
    expect(await api.read()).toEqual({ type: 'ok', value: [1, 2, 3] });
    expect([await api.add(1), await api.add(2)]).toMatchObject([{ type: 'info' }, OK]);
    expect([api.seen, outside.seen]).toEqual([Object.keys(routes), []]);
  });
});

const HAS_OPENSSL = isInstalled('openssl');

describe.runIf(HAS_OPENSSL)(HAS_OPENSSL ? 'TLS' : 'TLS: NOT TESTED, it needs openssl', () => {
  const directory = mkdtempSync(path.join(tmpdir(), 'faultline-tls-'));
  const [cert, key] = ['cert.pem', 'key.pem'].map((name) => path.join(directory, name));
  const tls = { ca: cert, serverName: 'app.test', cert, key };
  const secure = () => ({
    ca: readFileSync(cert),
    cert: readFileSync(cert),
    key: readFileSync(key),
    requestCert: true,
  });
  beforeAll(() => {
    const options = 'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=app.test';
    execFileSync('openssl', [...options.split(' '), '-keyout', key, '-out', cert], { stdio: 'pipe' });
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  it('serves operations and the readiness probe', async () => {
    const { add, port, clients, seen } = await start({ tls }, () => [204], secure());
    expect(await add()).toEqual(OK);
    await targetFrom({ run: 'server', ports: [port], ready: 'GET /health', clients }, {}).ready(NODE);
    expect(seen).toContain('GET /health');
  });

  it.each([
    ['expects TLS', false],
    ['"tls.ca"', true],
    ['"tls.serverName"', { ...tls, serverName: 'other.test' }],
    ['"tls.cert"', { ca: cert, serverName: 'app.test' }],
    ['tls.ca must name a PEM file', { ca: `${cert}.missing` }],
  ])('says %s', async (advice, given) => {
    const api = await start({ tls: given }, () => [204], secure());
    expect((await api.add()).message).toContain(advice);
    expect(api.seen).toEqual([]);
  });

  it('finds the files beside the YAML file', () => {
    const given = { ...tls, ca: 'cert.pem', key: '{dir}/key.pem' };
    expect(withProgramsIn(directory, { set: { http: { tls: given } } }).set.http.tls).toEqual(tls);
  });

  it('is rejected before a simulation starts', async () => {
    const plugin = { clients: resolveClients({ set: { http: { tls } } }, () => []) };
    const parts = { target: { plugin }, workload: { name: 'set' }, deployment: { deterministic: true } };
    await expect(withClientCheck({}, parts, expect.unreachable)).rejects.toThrow('cannot replay');
  });

  it('says that a port is plain', async () => {
    const api = await start({ tls }, () => [204]);
    expect((await api.add()).message).toContain('does not use TLS');
  });
});
