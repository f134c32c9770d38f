/** The ways to name manifests, and the forms in which users and tools write them. */
import path from 'node:path';
import { Readable } from 'node:stream';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { User } from '../../test/cli/user.ts';
import { Catalog } from '../catalog.ts';
import { MANIFESTS_BYTES_MAX } from '../core/limits.ts';
import { maskOf } from '../run/mask.ts';
import { isManifestsDirectory, isManifestsFile } from './manifests-files.ts';
import { parseManifests } from './manifests-yaml.ts';

const pod = (name, ports = []) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name } },
  spec: {
    containers: [{ name: 'main', image: 'app:1', ports: ports.map((containerPort) => ({ containerPort })) }],
  },
});
const service = (name, app) => ({
  ...{ apiVersion: 'v1', kind: 'Service', metadata: { name } },
  spec: { selector: { app }, ports: [{ port: 80, targetPort: 8080 }] },
});
const json = (value) => JSON.stringify(value, null, '\t');
const yaml = (name) =>
  `apiVersion: v1\nkind: Pod\nmetadata:\n  name: ${name}\nspec:\n  containers: [{ name: main }]\n`;
const list = (...items) => json({ apiVersion: 'v1', kind: 'List', items });
const CLIENTS = "clients: { counter: { http: { add: 'POST /{value}', read: GET / } } }";

async function load(files, target, stdin) {
  const { dir } = new User(files);
  const name = target === '-' ? target : target.replace(/[^:]+/g, (each) => path.join(dir, each));
  return (await new Catalog([], stdin).target(name)).plugin;
}

const piped = (text) => {
  const stream = Readable.from([Buffer.from(text)]);
  return () => stream;
};
const nodesOf = ({ layout }) => layout.map(({ id }) => id).join();

it('names the limit that a file of manifests exceeds', async () => {
  const text = yaml('a').padEnd(MANIFESTS_BYTES_MAX + 1, '\n');
  await expect(load({ 'big.yaml': text }, 'big.yaml')).rejects.toMatchObject({ code: 'too-large' });
});

it.each([
  [
    'Helm',
    `Pulled: x\nDigest: y\n---\n# Source: a\n${yaml('a')}---\n# empty\n---\n\n${yaml('b')}  volumes:\n---\n`,
  ],
  ['a List', list(pod('a'), pod('b'))],
  [
    'a typed list',
    json({ apiVersion: 'v1', kind: 'PodList', items: [{ ...pod('a'), kind: undefined }, pod('b')] }),
  ],
  ['jq', `${json(pod('a'))}\n${JSON.stringify(pod('b'))}\n`],
  ['PowerShell', Buffer.from(`\uFEFF${yaml('a')}---\n${yaml('b')}`.replaceAll('\n', '\r\n'), 'utf16le')],
  ['an indented paste', `${yaml('a')}---\n${yaml('b')}`.replace(/^(?!---)/gm, '  ')],
])('reads what %s gives, from a file and from standard input', async (_, text) => {
  expect(nodesOf(await load({ 'app.yaml': text }, 'app.yaml'))).toBe('a,b');
  expect(nodesOf(await load({}, '-', piped(text)))).toBe('a,b');
});

it('reads scalars as Kubernetes does', async () => {
  const text =
    'a: [0644, 0o644, 0x10, 1_000, 089, 1.5, yes, Off, 12:30, 2024-01-01, 1Gi, "0644"]\nb: 1\nb: 2\n';
  const [{ object }] = await parseManifests('f', `${text}c: &c { d: , e: "{{ x }}" }\ndata: { <<: *c }`);
  expect(object).toEqual({
    a: [420, 420, 16, 1000, 89, 1.5, true, false, '12:30', '2024-01-01', '1Gi', '0644'],
    ...{ b: 2, c: { e: '{{ x }}' }, data: { d: '', e: '{{ x }}' } },
  });
});

it('reads lists of files, and directories recursively', async () => {
  const files = {
    'k8s/a.yml': yaml('a'),
    'k8s/compose-post/b.json': json(pod('b')),
    'k8s/values.yaml': 'tag: 1',
    'k8s/target.yaml': 'manifests: .',
    'k8s/.old/c.yaml': yaml('c'),
  };
  for (const target of ['k8s', 'k8s/a.yml:k8s/compose-post/b.json', 'k8s/target.yaml'])
    expect(nodesOf(await load(files, target))).toBe('a,b');
  expect((await load(files, 'k8s')).application.notes).toEqual([
    expect.stringMatching(/manifests: [^,]*values.yaml$/),
  ]);
});

it('leaves Compose projects to Compose', () => {
  const compose = 'services: {}\nconfigs:\n  c:\n    content: |\n      apiVersion: 1\n';
  const files = {
    'a/compose.yaml': compose,
    'a/k8s/p.yaml': yaml('p'),
    'b/.env': 'COMPOSE_FILE=x',
    'b/p.yaml': yaml('p'),
  };
  const at = path.join.bind(path, new User(files).dir);
  expect([
    isManifestsFile(at('a/compose.yaml')),
    ...['a', 'b', 'a/k8s'].map((each) => isManifestsDirectory(at(each))),
  ]).toEqual([...[false, false, false, true]]);
});

it.each([
  [{ 'c/Chart.yaml': 'name: c' }, 'c', /run: helm template \S*c \| faultline test -/],
  [{ 'c/base/kustomization.yaml': '' }, 'c', /run: kubectl kustomize \S*base \| faultline test -/],
  [{ 'a.yaml': yaml('{{ .Release.Name }}') }, 'a.yaml', /line 4: "\{\{" starts a template/],
  [{ 'a.yaml': yaml('"{{ .Release.Name }}-a"') }, 'a.yaml', /line 4: "\{\{" starts a template/],
  [
    { 'a.yaml': `{{- if .Values.on }}\n${yaml('a')}{{- end }}` },
    'a.yaml',
    /line 1: "\{\{" starts a template/,
  ],
  [
    { 'a.yaml': `${yaml('a')}---\n${yaml('b')}  hostPID: true` },
    'a.yaml',
    /a.yaml, line 14: Pod\/b has hostPID/,
  ],
  [
    { 'a.yaml': 'kind: Secret\nstringData:\n  a: *k4J8s' },
    'a.yaml',
    /line 3: a Secret is not valid YAML here; [a-z ,]+$/,
  ],
  [{ 't.yaml': 'manifests: -' }, 't.yaml', /quote the dash/],
  [{ 't.yaml': 'manifests: gone' }, 't.yaml', /there is no file or directory .*gone/],
  [{ 't.yaml': 'manifests: a.yaml\nomitt: []' }, 't.yaml', /line 2: .*did you mean "omit"/],
  [
    { 't.yaml': 'manifests: a.yaml\nclientService: apy', 'a.yaml': yaml('api') },
    't.yaml',
    /line 2: .*mean "api"/,
  ],
])('rejects case %#', async (files, target, message) => {
  await expect(load(files, target)).rejects.toThrow(message);
});

it('rejects a terminal and empty input, and reads the input once for all catalogs', async () => {
  await expect(load({}, '-', () => ({ isTTY: true }))).rejects.toThrow('which is a terminal; pipe them in');
  await expect(load({}, '-', piped(' \n'))).rejects.toThrow('which is empty');
  await expect(load({}, '-', piped('---\n# none\n'))).rejects.toThrow(
    'no Kubernetes object in standard input',
  );
  const stdin = piped(yaml('a'));
  const files = { 't.yaml': "manifests: ['-', b.yaml]", 'b.yaml': yaml('b') };
  expect([await load({}, '-', stdin), await load(files, 't.yaml', stdin)].map(nodesOf)).toEqual(['a', 'a,b']);
});

describe('clients', () => {
  const [api, db] = [pod('api', [9090]), pod('db', [5432])];
  const target = (objects, fields) =>
    load({ 'a.json': list(...objects), 't.yaml': `manifests: a.json\n${fields}` }, 't.yaml');

  it.each([
    [[service('front', 'api')], CLIENTS, ['front', 'api']],
    [[service('front', 'api')], '', [undefined, undefined]],
    [[service('front', 'api'), service('db', 'api')], `clientService: db\n${CLIENTS}`, ['db', 'api']],
    [[service('front', 'api')], `clientService: db\n${CLIENTS}`, [undefined, 'db']],
  ])('connect to the right Service and role in case %#', async (services, fields, expected) => {
    const { application, clientRole } = await target([api, db, ...services], fields);
    expect([application.clientService?.name, clientRole]).toEqual(expected);
  });

  it.each([
    ['pods', { leader: 'true' }],
    ['endpoints', undefined],
  ])('connect to a Service for which the application changes %s', async (resource, selector) => {
    const leader = (name) => ({ ...service(name, 'db'), spec: { selector, ports: [{ port: 5432 }] } });
    const rules = [{ resources: [resource], verbs: ['patch'] }];
    const role = {
      apiVersion: 'rbac.authorization.k8s.io/v1',
      kind: 'Role',
      metadata: { name: 'elect' },
      rules,
    };
    const objects = [api, db, role, leader('db'), service('front', 'api')];
    const { application, clientRole } = await target(objects, `clientService: db\n${CLIENTS}`);
    expect([application.clientService, clientRole]).toMatchObject([{ name: 'db', isDynamic: true }, 'db']);
    expect((await target(objects, CLIENTS)).application.clientService.name).toBe('front');
    await expect(target([db, leader('active')], 'clientService: active')).rejects.toThrow('selects no pod');
  });

  it("use the container's port behind the Service, and must say where to connect", async () => {
    const fields = `${CLIENTS}\nstartTimeoutS: 5m\nwaitForSetup: true`;
    const { clients, settings } = await target([api, service('front', 'api')], fields);
    expect(Object.keys(clients)).toEqual(['counter', 'test-commands']);
    expect(clients.counter.described.open({}).mapping.portsOf({ role: 'api' })).toEqual([8080, 9090]);
    expect([settings.startTimeoutS.default, settings.waitForSetup.default]).toEqual([300, 'yes']);
    await expect(target([api, db], CLIENTS)).rejects.toThrow(/line 2: .*set clientService to one of api, db/);
  });
});

it('masks Secrets and passwords, but not ordinary words and names', async () => {
  const stringData = {
    password: 'changeme',
    user: 'admin',
    'root-password': 'postgres',
    dsn: 'app:Zq7-x9@tcp(db.default.svc:3306)/app',
    'app.conf': 'port 6379\nrequirepass h4J8s\n',
  };
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 's' },
    stringData,
    data: { k: btoa('Tq2mm/w9k\n') },
  };
  const app = pod('postgres');
  Object.assign(app.spec.containers[0], {
    env: [{ name: 'API_TOKEN', value: 'x9-Tq' }],
    args: ['--auth-token=y8-Rs'],
  });
  const mask = maskOf(await load({}, '-', piped(list(app, secret))), 'test-commands');
  const hidden = ['changeme', btoa('changeme'), 'Tq2mm/w9k', btoa('Tq2mm/w9k\n'), 'h4J8s', 'x9-Tq', 'y8-Rs'];
  expect(hidden.map((each) => mask.text(each))).toEqual(hidden.map(() => '***'));
  expect(mask.text('app:Zq7-x9@tcp(db.faultline-1.svc:3306)/app')).not.toContain('Zq7');
  expect(mask.text('admin postgres 6379')).toBe('admin postgres 6379');
  expect(mask.messages({ output: ['changeme'], detail: 'Tq2mm/w9k' })).toEqual({
    output: ['***'],
    detail: '***',
  });
});

it.each([
  ['redis/target.yaml', 'redis-0', 'set'],
  ['redis/lossy.yaml', 'redis-0', 'set'],
  ['etcd/target.yaml', 'etcd-0,etcd-1,etcd-2', 'register'],
  ['etcd/serializable.yaml', 'etcd-0,etcd-1,etcd-2', 'register'],
])('loads the example %s', async (file, nodes, workload) => {
  const { plugin } = await new Catalog().target(
    fileURLToPath(new URL(`../../examples/kubernetes/${file}`, import.meta.url)),
  );
  expect([nodesOf(plugin), Object.keys(plugin.clients)[0]]).toEqual([nodes, workload]);
});
