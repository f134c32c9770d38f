import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { scratchDirectory } from '../../test/setup/scratch.ts';
import { Catalog } from '../catalog.ts';
import { resolveScenario } from '../run/resolve.ts';

const directory = scratchDirectory('faultline-target-file-');
const file = path.join(directory, 'target.yaml');
const NODE = 'run: server\nports: [80]\n';
const COUNTER = `${NODE}clients:
  counter:
    http:
      add: { request: 'POST /{key}', json: '{value}' }
      read: GET /{key}
`;
const SQL = `${NODE}clients:
  set:
    postgres:
      add: INSERT INTO t VALUES ({value})
      read: SELECT n FROM t
`;

async function load(text) {
  writeFileSync(file, text);
  return (await new Catalog().target(file)).plugin;
}

it.each([
  ['in the style of JSON', JSON.stringify(parse(COUNTER), null, 2)],
  ['that is indented as a whole', COUNTER.replace(/^/gm, '  ')],
  ['in UTF-16', Buffer.from(`\uFEFF${COUNTER}`, 'utf16le')],
])('a target file %s is not taken for a Compose file', async (_, text) => {
  expect(await load(text)).toMatchObject({ kind: 'server', ports: [80] });
});

it('passes variables and arguments as they are typed', async () => {
  const node = 'run: [server, 1.10]\nenvironment: { A: 0022, B: 12345678901234567890, C: 12e3456, D: True }';
  const target = await load(COUNTER.replace('run: server', node));
  expect(await target.command({ id: 'n1', host: 'h', nodes: [], settings: {} })).toMatchObject({
    run: ['server', '1.10'],
    environment: { A: '0022', B: '12345678901234567890', C: '12e3456', D: 'True' },
  });
});

describe('commands that differ by start', () => {
  const STARTS = `count: 3
versions: [1.9, 1.10]
lists: { peers: { each: '{id}' } }
starts:
  boot: { default: '', first: --bootstrap }
  state: { default: new, rejoin: 'existing:{peers}' }
${COUNTER.replace('run: server', 'run: server-{version} {boot} {state}')}`;
  const nodes = ['n1', 'n2', 'n3'].map((id) => ({ id, host: id }));

  it.each([
    [{ id: 'n1' }, ['server-1.10', '--bootstrap', 'new']],
    [{ id: 'n2', version: '1.9' }, ['server-1.9', 'new']],
    [{ id: 'n1', rejoin: { absent: ['n3'] } }, ['server-1.10', 'existing:n1,n2']],
  ])('%j', async (node, run) => {
    const target = await load(STARTS);
    expect(target.versions).toEqual(['1.9', '1.10']);
    expect(target.command({ version: '1.10', nodes, settings: {}, ...node }).run).toEqual(run);
  });

  it('a list may still have the name "version"', async () => {
    const text = COUNTER.replace(
      'run: server',
      "run: server {version}\nlists: { version: { each: '{id}' } }",
    );
    expect((await load(text)).command({ id: 'n1', nodes, settings: {} }).run).toEqual(['server', 'n1,n2,n3']);
  });

  it.each([
    ['boot:', 'peers:', /line 5: starts.peers has the name of another placeholder/],
    [':{peers}', ':{boot}', /line 6: starts.state has an unknown placeholder "boot"/],
    ['1.9,', '1.10,', /line 2: versions must be a list of different names/],
    ['versions: [1.9, 1.10]', '', /line 7: run has an unknown placeholder "version"/],
  ])('rejects %s as %s', async (right, wrong, message) => {
    await expect(load(STARTS.replace(right, wrong))).rejects.toThrow(message);
  });
});

describe('a mistake is reported with its line', () => {
  it.each([
    [COUNTER, '      read: GET /{key}\n', '', /line 5: clients.counter.http lacks the operation "read"/],
    [COUNTER, 'read:', 'raed:', /line 7: .*unknown field "raed"; did you mean "read"/],
    [COUNTER, 'http:', 'htp:', /line 5: .*did you mean "http"/],
    [COUNTER, 'counter:', 'countr:', /line 4: .*did you mean "counter"/],
    [COUNTER, 'json:', 'jsn:', /line 6: .*did you mean "json"/],
    [COUNTER, "'{value}'", "'{valeu}'", /line 6: .*placeholder "valeu"; did you mean "value"/],
    [COUNTER, "'{value}'", "'{value|bas64}'", /line 6: .*did you mean "base64"/],
    [COUNTER, "'{value}'", '{ n: {value} }', /line 6: .*\{value\} without quotes/],
    [COUNTER, "'{value}'", '1', /line 6: .*add must use \{value\}/],
    [COUNTER, 'GET /{key}', 'GET /', /line 7: .*read must use \{key\}/],
    [COUNTER, 'GET /{key}', 'GET http://host/{key}', /line 7: .*must be a method and a path/],
    [COUNTER, 'json:', 'unavailable: [429, 503], json:', /line 6: .*5xx under "unavailable"/],
    [COUNTER, 'json:', 'conflict: { status: 500 }, json:', /line 6: .*5xx under "conflict"/],
    [COUNTER, 'json:', 'ok: { stauts: 409 }, json:', /line 6: .*did you mean "status"/],
    [COUNTER, 'ports: [80]', 'count: 1', /line 5: .*needs "port"/],
    [COUNTER, 'run: server', 'run: {dir}/server {port}', /line 1: quote the value/],
    [COUNTER, 'ports:', 'count: 100000\nports:', /line 2: count gives the target 100000 nodes; .* 99/],
    [
      COUNTER,
      NODE,
      'roles:\n  a: { run: a, count: 40 }\n  b: { run: b, count: 60, ports: [80] }\n',
      /line 3: roles.b.count gives the target 100 nodes/,
    ],
    [COUNTER, 'json:', 'within: 5s, json:', /line 6: .*only for a step with "until"/],
    [COUNTER, 'json:', 'nextLink: next, json:', /line 6: .*only for reads of a list/],
    [COUNTER, 'json:', "save: { a: { pattern: '(' } }, json:", /line 6: .*bad "pattern"/],
    [COUNTER, "request: 'POST /{key}', ", '', /line 6: .*needs "request" or "graphql"/],
    [COUNTER, "json: '{value}'", "graphql: 'mutation { add(n: {value}) }'", /line 6: .*use "variables"/],
    [COUNTER, 'ports:', 'prots:', /line 2: .*did you mean "ports"/],
    [COUNTER, 'run: server', 'run: server {hots}', /line 1: .*did you mean "host"/],
    [COUNTER, 'run: server', 'run: server > log', /line 1: run is not run by a shell/],
    [COUNTER, 'run: server', 'run: server\nfiles: { ../x: y }', /line 2: files must stay inside/],
    [
      COUNTER,
      NODE,
      'roles: { a: { run: a, ports: [1] }, b: { run: b, ports: [2] } }\n',
      /line 4: .*set clientRole to one of a, b/,
    ],
    [SQL, '({value})', "('n{value}')", /line 6: .*placeholder inside quotes/],
    [SQL, 'INTO t', 'INTO t{key}', /line 6: .*placeholder inside a name/],
    [SQL, '({value})', '({value}); COMMIT', /line 6: .*several statements/],
    [
      SQL,
      'SELECT n FROM t',
      '\n        - SELECT 1\n        - commit',
      /line 9: .*must not begin or end a transaction/,
    ],
    [SQL, '      add', '      isolation: serialisable\n      add', /line 6: .*did you mean "serializable"/],
  ])('%#: %2$s', async (target, old, wrong, message) => {
    expect(target).toContain(old);
    await expect(load(target.replace(old, wrong))).rejects.toThrow(message);
  });
});

it('fills the placeholders of a command', async () => {
  const target = await load(`
settings: { sync: 'on' }
lists: { peers: { each: '{id}={host}:{port}', role: db, others: true, join: ' ' } }
roles:
  db:
    run: db --id {index} "--peers={peers}" --sync {settings.sync} {dir}/db.conf
    count: 3
    ports: [7000]
    files: { 'db.sh': 'echo \${host} {{host}} { {host} }' }
  worker: { run: [worker, 1], environment: { DB: '{db.host}:{db.port}', LAST: '{db-3.host}' } }
clients: { set: { redis: { add: 'SADD s {value}', read: SMEMBERS s } } }`);
  const nodes = ['db-1', 'db-2', 'db-3', 'worker-1'].map((id, i) => ({
    id,
    role: id.slice(0, -2),
    host: `h${i + 1}`,
  }));
  const commandOf = (i) =>
    target.command({ ...nodes[i], nodes, settings: { sync: 'a b' }, installFolder: '/i' });
  expect(commandOf(1)).toEqual({
    run: ['db', '--id', '2', '--peers=db-1=h1:7000 db-3=h3:7000', '--sync', 'a b', '/i/db.conf'],
    files: { 'db.sh': `echo \${host} {host} { h2 }` },
  });
  expect(commandOf(3)).toEqual({ run: ['worker', '1'], environment: { DB: 'h1:7000', LAST: 'h3' } });
  expect(target).toMatchObject({
    kind: 'server',
    nodeCount: 4,
    clientRole: 'db',
    install: { from: directory },
  });
});

it('a client that is a program can name the directory of the file', async () => {
  const { clients } = await load(`${NODE}clients: { lock: { command: [python3, '{dir}/client.py'] } }`);
  expect(clients.lock).toEqual({ command: ['python3', `${directory}/client.py`] });
});

it('a description sets the number of keys, and whether a queue may deliver twice', async () => {
  await load(`${SQL}  queue: { mqtt: {} }\n`);
  expect(await resolveScenario({ target: file })).toMatchObject({ keyCount: 1 });
  await expect(resolveScenario({ target: file, keyCount: 2 })).rejects.toThrow('have no {key}');
  const optionsOf = async (checkerOptions) =>
    (await resolveScenario({ target: file, workload: 'queue', checkerOptions })).checkerOptions;
  expect([await optionsOf(), await optionsOf({ duplicates: false })]).toEqual([
    { duplicates: true },
    { duplicates: false },
  ]);
});

it('loads every example of the reference', async () => {
  const page = ['client-descriptions', 'http-clients', 'target-files']
    .map((name) => readFileSync(new URL(`../../docs/reference/${name}.md`, import.meta.url), 'utf8'))
    .join('\n');
  const examples = [...page.matchAll(/```yaml\n(.*?)```/gs)]
    .map(([, text]) => text)
    .filter((text) => /^clients:/m.test(text));
  expect(examples.length).toBeGreaterThan(5);
  const roles = 'roles: { api: { run: api, ports: [80] }, db: { run: db } }\n';
  for (const text of examples) await load(text.startsWith('clients:') ? roles + text : text);
});
