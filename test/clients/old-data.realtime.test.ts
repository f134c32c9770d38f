/** A real server that keeps its data outside its data directory. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { beforeEach, expect, it, vi } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';
import { InProcessUser } from '../cli/in-process.ts';
import { User } from '../cli/user.ts';

const SERVER = `
import { appendFileSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
const [file, host, port] = process.argv.slice(2);
createServer(({ method, url }, response) => {
  appendFileSync(file + '.log', url);
  if (method === 'PUT') appendFileSync(file, url.slice(1) + ' ');
  response.end([...new Set(readFileSync(file, 'utf8').split(' '))].join(' '));
}).listen(Number(port), host);`;
const [PORT] = await freePorts(1);
const TARGET = `
run: node {dir}/server.mjs {dir}/db.txt {host} {port}
ports: [${PORT}]
clients: { set: { http: { add: 'PUT /{value}', read: GET / } } }`;

// The copies of changed files outlive a run.
beforeEach(() => {
  const directory = mkdtempSync(`${tmpdir()}/copies-`);
  vi.stubEnv('TMPDIR', directory);
  return () => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  };
});

it('gets no verdict for what the check has left, and its file is named', async () => {
  const user = new InProcessUser({
    'target.yaml': `${TARGET}\nmayChange: [db.txt]`,
    'server.mjs': SERVER,
    'db.txt': '',
  });
  vi.stubEnv('XDG_CACHE_HOME', `${user.dir}/.cache`);
  const { exitCode, stderr } = await user.run('test target.yaml --on local -t 1 --no-report');
  expect(stderr).toMatch(/db\.txt.* changed during the run.*start without data.*working\s+directory/s);
  expect(exitCode).toBe(254);
});

it("stops after the first write to the user's file, but not for a log", async () => {
  const user = new InProcessUser({
    'target.yaml': TARGET,
    'server.mjs': SERVER,
    'db.txt': '',
    'db.txt.log': '',
  });
  const { exitCode, stderr } = await user.run('test target.yaml --on local -t 1 --no-report');
  expect(stderr).toMatch(/your file db\.txt has changed.*real data.*\{data\}\/db\.txt.*without data/s);
  expect(stderr).not.toContain('mayChange');
  expect([exitCode, user.read('db.txt')]).toEqual([254, expect.stringMatching(/^\d+ $/)]);
});

const RESOURCES = 'resources: { /notes: { title: a } }';
const POST = '{ request: POST /notes, json: { title: a } }';
const ADD = "{ request: POST /notes, json: { n: '{value}' } }";
it.each([
  [RESOURCES, 'left a test record', 1],
  [`${RESOURCES}\nsetUp: ${POST}`, '"setUp" wrote', 1],
  [`clients: { set: { http: { setUp: ${POST}, add: ${ADD}, read: GET /none } } }`, 'left a test record', 2],
])("stops %j if a write replaces the user's file", async (client, leftBehind, writes) => {
  const server = `
import { readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
const [file, host, port] = process.argv.slice(2);
const notes = JSON.parse(readFileSync(file, 'utf8'));
createServer(async (request, response) => {
  if (request.url === '/none') return response.end('[]');
  if (request.method !== 'POST') return response.end(JSON.stringify(notes));
  notes.push({ ...(await json(request)), id: notes.length });
  writeFileSync(file + '.new', JSON.stringify(notes));
  renameSync(file + '.new', file);
  response.end(JSON.stringify(notes.at(-1)));
}).listen(Number(port), host);`;
  const mine = { id: 0, title: 'mine' };
  const user = new InProcessUser({
    'target.yaml': TARGET.replace('db.txt', 'db.json').replace(/clients.*/, client),
    'server.mjs': server,
    'db.json': JSON.stringify([mine]),
  });
  const { exitCode, stderr } = await user.run('test target.yaml --on local -t 1 --no-report');
  expect(stderr).toContain('your file db.json has changed');
  expect(stderr).toContain(leftBehind);
  expect(stderr.includes('mayChange')).toBe(client.startsWith('resources'));
  const [first, ...added] = JSON.parse(user.read('db.json'));
  expect([exitCode, first, added.length]).toEqual([254, mine, writes]);
});

it.each([
  ['passing tests change', '', '', 'mine 7 '],
  ['failing tests change', '', 'process.exit(1);', 'mine 7 '],
  ['the start changes', "appendFileSync(file, 'start');", '', 'mine start'],
])("stops at once, and saves a copy, if %s the user's file", async (_, onStart, afterPut, content) => {
  const user = new InProcessUser({
    'target.yaml': TARGET.replace(/clients.*/, 'tests: node put.mjs http://{host}:{port}/7'),
    'put.mjs': `await fetch(process.argv[2], { method: 'PUT' });${afterPut}`,
    'server.mjs': SERVER.replace('createServer(', `${onStart}createServer(`),
    'db.txt': 'mine ',
  });
  const { exitCode, stderr } = await user.run('test target.yaml --on local --nemesis kill -t 1 --no-report');
  expect(stderr).toContain('your file db.txt has changed');
  expect([exitCode, user.read('db.txt')]).toEqual([254, content]);
  expect(readFileSync(/saved as\s+(\S+)/.exec(stderr)![1]!, 'utf8')).toBe('mine ');
});

it('saves a copy at the end if the tests change a file only after their first executions', async () => {
  const user = new InProcessUser({
    'target.yaml': TARGET.replace(/clients.*/, 'tests: sh late.sh {host}:{port}'),
    'late.sh': 'echo >> count.log; [ $(wc -l < count.log) -le 2 ] || echo wiped > db.txt',
    'server.mjs': SERVER,
    'db.txt': 'mine',
  });
  const { exitCode, stderr } = await user.run('test target.yaml --on local -t 0.5 --no-report');
  expect([exitCode, user.read('db.txt')]).toEqual([0, 'wiped\n']);
  expect(readFileSync(/saved as\s+(\S+)/.exec(stderr)![1]!, 'utf8')).toBe('mine');
});

it('saves a copy if no check precedes the load', async () => {
  const user = new InProcessUser({
    'target.yaml': TARGET.replace('{ http:', '{ check: false, http:'),
    'server.mjs': SERVER,
    'db.txt': ' ',
  });
  await user.run('test target.yaml --on local -t 0.5 --no-report');
  const { evidence, warnings } = JSON.parse(user.read('runs/latest/result.json'));
  expect(user.read('db.txt')).toMatch(/\d/);
  expect(readFileSync(`${evidence.userFileCopies}/db.txt`, 'utf8')).toBe(' ');
  expect(warnings).toContainEqual(expect.stringContaining(evidence.userFileCopies));
});

it('saves a hidden file at every command whose check changes it', async () => {
  const user = new InProcessUser({ 'target.yaml': TARGET.replace('db.txt', '.db'), 'server.mjs': SERVER });
  for (const content of ['', ' ']) {
    writeFileSync(`${user.dir}/.db`, content);
    const { stderr } = await user.run('test target.yaml --on local -t 1 --no-report');
    expect(readFileSync(/\.db is saved as\s+(\S+)/.exec(stderr)![1]!, 'utf8')).toBe(content);
  }
});

it('is not started again after an interrupt of the check', async () => {
  const user = new InProcessUser({
    'target.yaml': TARGET.replace('run: node', 'run: sh {dir}/start.sh {dir}'),
    'start.sh': 'echo started >> "$1/starts.log"; shift; exec node "$@"',
    'server.mjs': SERVER,
    'db.txt': '',
  });
  const scenario = await resolveScenario({ target: `${user.dir}/target.yaml`, on: 'local' });
  const interrupt = new AbortController();
  const onPhase = (doing: string): void => void (doing.endsWith('trying requests') && interrupt.abort());
  const { valid } = await run({ scenario, signal: interrupt.signal, onPhase });
  expect([valid, user.read('starts.log'), user.read('db.txt')]).toEqual(['unknown', 'started\n', '']);
});

it('saves and names a copy if a second interrupt ends the command', async () => {
  const interrupting = `if (method === 'PUT') {
    for (const signal of ['SIGINT', 'SIGTERM']) process.kill(process.ppid, signal);
    return;
  }`;
  const user = new User({
    'target.yaml': TARGET.replace('{ http:', '{ check: false, http:'),
    'server.mjs': SERVER.replace('response.end(', `${interrupting} response.end(`),
    'db.txt': ' ',
  });
  const { stderr } = await user.run('test target.yaml --on local -t 30 --no-report');
  const [, copy] = /exited before finishing.*saved as\s+(\S+)/s.exec(stderr) ?? [];
  expect(copy && readFileSync(copy, 'utf8'), stderr).toBe(' ');
});
