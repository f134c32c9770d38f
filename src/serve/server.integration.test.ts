/**
 * What the server serves, and what it must not: foreign host names, files outside a run, and active
 * content.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { type IncomingHttpHeaders, request, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import pages from '../../reports/sites/browse/index.ts';
import { Router } from './router.ts';
import { RunIndex } from './run-index.ts';
import { startServer } from './server.ts';
import { Site } from './site.ts';
import { storedSample } from './testing/stored-sample.ts';

const POISON = '"><script>alert(1)</script>';
/** A bidi override. */
const TURN = '\u202e';

let home: string;
let name: string;
let server: Server;
const errors: unknown[] = [];

beforeAll(async () => {
  home = mkdtempSync(path.join(tmpdir(), 'faultline-serve-'));
  const runsDir = path.join(home, 'runs');
  writeFileSync(path.join(home, 'secret.txt'), 'secret');
  await storedSample({ runsDir, startedAt: new Date(Date.UTC(2026, 0, 1)), valid: true });
  const hostile = { target: POISON + TURN, bug: POISON, nemeses: [POISON] };
  const dir = await storedSample({
    runsDir,
    startedAt: new Date(Date.UTC(2026, 0, 2)),
    valid: false,
    poison: POISON + TURN,
    scenario: hostile,
    hasReport: true,
  });
  name = path.basename(dir);
  symlinkSync(path.join(home, 'secret.txt'), path.join(dir, 'link.txt'));
  symlinkSync(home, path.join(dir, 'logs', 'up'));
  symlinkSync(home, path.join(runsDir, 'outside'));
  const suite = path.join(runsDir, 'suites', '2-nightly');
  const failures = [{ subject: 'raft set', type: 'lost', reason: POISON, isNew: true }];
  for (const [dir, valid] of [
    [suite, false],
    [path.join(runsDir, 'suites', '1-nightly'), true],
  ] as const) {
    mkdirSync(dir, { recursive: true });
    writeFileSync(
      path.join(dir, 'outcome.json'),
      JSON.stringify({ name: 'nightly', startedAt: '2026-01-03', valid, failures }),
    );
  }
  writeFileSync(path.join(suite, 'index.html'), 'the page of the suite');
  symlinkSync(path.join(home, 'secret.txt'), path.join(suite, 'link.txt'));
  symlinkSync(home, path.join(runsDir, 'suites', 'outside'));
  const site = new Site({ index: new RunIndex(runsDir), nemeses: async () => [] });
  const router = new Router(site, pages.render);
  server = await startServer({
    router,
    host: '127.0.0.1',
    port: 0,
    onError: (thrown) => errors.push(thrown),
  });
});
afterAll(() => {
  server.close();
  rmSync(home, { recursive: true, force: true });
});

interface Got {
  readonly status: number | undefined;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  readonly text: string;
}

/** Requests the exact path, which most clients would normalize. */
function get(path: string, { method = 'GET', host = 'localhost' } = {}): Promise<Got> {
  const { port } = server.address() as AddressInfo;
  return new Promise((resolve, reject) => {
    const asked = request({ port, path, method, headers: { host } }, async (response) => {
      const chunks: Buffer[] = [];
      for await (const chunk of response) chunks.push(chunk as Buffer);
      const body = Buffer.concat(chunks);
      resolve({ status: response.statusCode, headers: response.headers, body, text: body.toString() });
    });
    asked.on('error', reject).end();
  });
}

describe('pages', () => {
  it.each([
    '/',
    '/index.html?q=x',
    '/scenarios.html',
    '/runs/latest/',
    '/runs/NAME/index.html',
    '/compare.html?run=NAME&run=20260101T000000.000Z-raft-register-seed7',
  ])('%s exists, and contains no active content from a run', async (path) => {
    const { status, headers, text } = await get(path.replace('NAME', name));
    expect({ status, type: headers['content-type'] }).toEqual({
      status: 200,
      type: 'text/html; charset=utf-8',
    });
    expect(text).not.toContain(POISON);
    expect(text).not.toContain(TURN);
    expect(text.match(/<script>/g)).toHaveLength(2);
  });

  it('have JSON equivalents', async () => {
    const { scenarioId } = JSON.parse((await get(`/runs/${name}/index.json`)).text).run;
    const all = JSON.parse((await get('/index.json?verdict=invalid')).text);
    expect(all).toMatchObject({
      version: 1,
      page: 'runs',
      alarm: { run: { name } },
      selection: { total: 1 },
    });
    const scenario = JSON.parse((await get(`/scenarios/${scenarioId}.json`)).text);
    expect(scenario).toMatchObject({ group: { id: scenarioId, runs: [{ name }] } });
    expect(JSON.parse((await get('/nothing.json')).text)).toMatchObject({
      version: 1,
      error: { title: '404' },
    });
  });

  it('disappear with their run', async () => {
    const startedAt = new Date(Date.UTC(2025, 0, 1));
    const dir = await storedSample({ runsDir: path.join(home, 'runs'), startedAt, valid: true });
    const page = `/runs/${path.basename(dir)}/`;
    await expect.poll(async () => (await get(page)).status).toBe(200);
    rmSync(dir, { recursive: true });
    expect((await get(page)).status).toBe(404);
    expect((await get(`${page.slice(0, -1)}.zip`)).status).toBe(404);
  });

  it('never cause a server error', () => expect(errors).toEqual([]));
});

describe('files of a run', () => {
  it('are served unchanged, in a sandbox', async () => {
    const { text, headers } = await get(`/runs/${name}/report.html`);
    expect(text).toBe(readFileSync(path.join(home, 'runs', name, 'report.html'), 'utf8'));
    expect(headers['content-security-policy']).toMatch(/^sandbox allow-scripts(?!.*allow-same-origin)/);
    expect((await get(`/runs/${name}/history.jsonl`)).headers['content-type']).toMatch(/^text\/plain/);
  });

  it('can be downloaded as one archive', async () => {
    const { body, headers } = await get(`/runs/${name}.zip`);
    expect(headers['content-type']).toBe('application/zip');
    expect(body.subarray(0, 4).toString()).toBe('PK\u0003\u0004');
    expect(body.includes(`${name}/history.jsonl`)).toBe(true);
    expect(body.includes('link.txt')).toBe(false);
  });

  const OUTSIDE = [
    '/runs/NAME/../../secret.txt',
    '/runs/NAME/%2e%2e/%2e%2e/secret.txt',
    '/runs/NAME/..%2f..%2fsecret.txt',
    '/runs/NAME/..%5c..%5csecret.txt',
    '/runs/NAME/%252e%252e/%252e%252e/secret.txt',
    '/runs/NAME/....//....//secret.txt',
    '/runs/NAME/link.txt',
    '/runs/NAME/logs/up/secret.txt',
    '/runs/NAME/logs',
    '/runs/NAME/history.jsonl/x',
    '/runs/NAME/a%00b',
    `/runs/NAME/${'x'.repeat(300)}`,
    '/runs/outside/secret.txt',
    '/runs/../secret.txt',
    '/runs/%2e%2e/secret.txt',
    '/runs/..%2f',
    '/runs/..%2fruns%2fNAME.zip',
    '/runs/outside.zip',
    '/../secret.txt',
    '//secret.txt',
    '/%',
    '/.index.json',
  ];
  it.each(OUTSIDE)('%s is not served', async (path) => {
    const { status, text } = await get(path.replaceAll('NAME', name));
    expect([400, 404]).toContain(status);
    expect(text).not.toBe('secret');
  });
});

describe('requests', () => {
  it.each([
    'evil.example',
    'localhost.evil.example',
    '127.0.0.1.evil.example:80',
    '[::1].evil.example',
    '[::1',
  ])('for "%s" are rejected', async (host) => {
    const { status, text } = await get('/index.json', { host });
    expect(status).toBe(421);
    expect(text).not.toContain(name);
  });

  it.each(['127.0.0.1:7070', '[::1]:7070', 'LOCALHOST', '[::1]', 'a.localhost:1', '192.168.1.7'])(
    'for %s are accepted',
    async (host) => {
      expect((await get('/', { host })).status).toBe(200);
    },
  );

  it('are read-only', async () => {
    expect((await get('/', { method: 'POST' })).status).toBe(405);
    expect((await get('/', { method: 'HEAD' })).body).toHaveLength(0);
    expect((await get(`/runs/${name}.zip`, { method: 'HEAD' })).status).toBe(200);
  });

  it('need a free port', async () => {
    const { port } = server.address() as AddressInfo;
    const site = new Site({ index: new RunIndex(home), nemeses: async () => [] });
    const again = startServer({
      router: new Router(site, pages.render),
      host: '127.0.0.1',
      port,
      onError() {},
    });
    await expect(again).rejects.toMatchObject({
      code: 'no-port',
      message: expect.stringMatching(/port is in use/),
    });
  });
});

describe('suites', () => {
  it('are on the front page with the failures of their latest run', async () => {
    const { suites } = JSON.parse((await get('/index.json')).text);
    expect(suites).toMatchObject([{ directory: '2-nightly', valid: false, failures: [{ type: 'lost' }] }]);
    expect((await get('/index.html')).text).toContain('href="suites/2-nightly/index.html"');
  });

  it('serve their own files in a sandbox, and no others', async () => {
    const { text, headers } = await get('/suites/2-nightly/index.html');
    expect([text, headers['content-security-policy']]).toEqual([
      'the page of the suite',
      expect.stringMatching(/^sandbox/),
    ]);
    for (const url of ['/suites/2-nightly/link.txt', '/suites/outside/secret.txt', '/suites/2-nightly'])
      expect((await get(url)).status, url).toBe(404);
  });
});
