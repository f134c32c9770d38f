/**
 * An operator session end to end. Nodes are local processes, and the gateway serves the Kubernetes API to
 * `kubectl`, if installed, and to plain HTTP clients. The operator is the one built for a real cluster: a
 * separate process with a kubeconfig and the official client.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { execa, execaSync } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { RealEnv } from '../../src/env/real/real-env.ts';
import { type Completion, type Invocation, settingsInForce } from '../../src/index.ts';
import { RolloutClient } from '../../targets/operator/clients/rollout.ts';
import operator from '../../targets/operator/index.ts';
import type { Message } from '../../targets/operator/messages.ts';
import raft from '../../targets/raft/index.ts';
import { freePorts } from '../../tools/bench/shared/free-ports.ts';
import { nightly } from '../tiers.ts';
import { titled } from '../titled.ts';
import { type LocalNodes, startNodes } from './local-nodes.ts';

const GATEWAY = path.resolve('dist/src/host/gateway.js');
const OPERATOR = path.resolve('dist/targets/operator/kubernetes/operator-process.js');
const GROUP = 'databases.faultline.dev/v1';
const DATABASES = `/apis/${GROUP}/namespaces/default/databaseclusters`;
const WAIT = { timeout: 120_000, interval: 200 };

let nodes: LocalNodes;
let gateway: ChildProcess;
let outsider: ChildProcess;
let address: string;

/** The operator's configuration for the API server at this address. */
async function wordsFor(server: string): Promise<string[]> {
  const [file, backups] = [
    path.join(nodes.directory, `kubeconfig-${new URL(server).port}`),
    path.join(nodes.directory, 'backups'),
  ];
  const clusters = [{ name: 'c', cluster: { server, 'insecure-skip-tls-verify': true } }];
  const contexts = [{ name: 'c', context: { cluster: 'c' } }];
  await writeFile(file, JSON.stringify({ clusters, contexts, 'current-context': 'c' }));
  await mkdir(backups, { recursive: true });
  return [OPERATOR, '--backups', backups, '--bundled', nodes.clusterFile, '--kubeconfig', file];
}

beforeAll(async () => {
  const settings = { ...settingsInForce(operator.settings), operators: 'off', podStartMs: 200 };
  nodes = await startNodes({ target: 'operator', nodes: ['n1', 'n2', 'n3'], settings });
  const [port] = await freePorts(1);
  address = `http://127.0.0.1:${port}`;
  gateway = spawn(process.execPath, [GATEWAY, nodes.clusterFile, String(port)], { stdio: 'inherit' });
  const isThere = () =>
    fetch(address + DATABASES).then(
      ({ ok }) => ok,
      () => false,
    );
  await vi.waitUntil(isThere, WAIT);
  outsider = spawn(process.execPath, await wordsFor(address), { stdio: ['ignore', 'ignore', 'inherit'] });
});

afterAll(async () => {
  outsider.kill('SIGKILL');
  gateway.kill();
  await nodes.stop();
});

async function ask(method: string, url: string, body?: object, type = 'application/json') {
  const options = body === undefined ? {} : { body: JSON.stringify(body), headers: { 'content-type': type } };
  const response = await fetch(address + url, { method, ...options });
  return { status: response.status, body: (await response.json()) as Record<string, unknown> };
}

function databaseOf(name: string, spec: object) {
  return { apiVersion: GROUP, kind: 'DatabaseCluster', metadata: { name }, spec };
}

it('serves HTTP requests', async () => {
  const created = await ask('POST', DATABASES, databaseOf('web', { size: 1, version: '1' }));
  expect(created).toMatchObject({ status: 201, body: { metadata: { name: 'web', generation: 1 } } });
  const again = await ask('POST', DATABASES, databaseOf('web', { size: 1, version: '1' }));
  expect(again).toMatchObject({ status: 409, body: { kind: 'Status', reason: 'AlreadyExists' } });
  const stale = await ask('PUT', `${DATABASES}/web`, {
    ...created.body,
    metadata: { resourceVersion: '1', name: 'web' },
  });
  expect(stale).toMatchObject({ status: 409, body: { reason: 'Conflict' } });
  const merge = 'application/merge-patch+json';
  const wrong = await ask('PATCH', `${DATABASES}/web`, { spec: { size: 'three' } }, merge);
  expect(wrong.status).toBe(422);
  expect(wrong.body.message).toBe(
    'DatabaseCluster "web" is invalid: spec.size: must be an integer, not "three"',
  );
  const watch = await fetch(`${address}${DATABASES}?watch=true&timeoutSeconds=1`);
  expect((await watch.text()).split('\n')[0]).toContain('"type":"ADDED"');
  expect(await ask('DELETE', `${DATABASES}/web`)).toMatchObject({ status: 200 });
  await vi.waitUntil(async () => (await ask('GET', `${DATABASES}/web`)).status === 404, WAIT);
});

it('accepts definitions of other kinds, and sends bookmarks on an idle watch', async () => {
  const spec = { type: 'object', properties: { legs: { type: 'integer', maximum: 8, default: 4 } } };
  const schema = { openAPIV3Schema: { type: 'object', properties: { spec } } };
  const definitions = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
  const pets = '/apis/zoo.test/v1/namespaces/default/pets';
  const pet = (given: object) => ({
    apiVersion: 'zoo.test/v1',
    kind: 'Pet',
    metadata: { name: 'rex', labels: { is: 'dog' } },
    spec: given,
  });
  const watch = await fetch(
    `${address}/api/v1/configmaps?watch=1&resourceVersion=1&allowWatchBookmarks=true&timeoutSeconds=1`,
  );
  await ask('POST', definitions, {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'pets.zoo.test' },
    spec: {
      group: 'zoo.test',
      scope: 'Namespaced',
      names: { kind: 'Pet', plural: 'pets' },
      versions: [{ name: 'v1', schema }],
    },
  });
  expect((await ask('POST', pets, pet({ legs: 9 }))).body.message).toContain('spec.legs: must be at most 8');
  expect((await ask('POST', pets, pet({}))).body.spec).toEqual({ legs: 4 });
  expect((await ask('GET', `${pets}?labelSelector=is in (cat,dog)`)).body.items).toHaveLength(1);
  expect((await ask('GET', `${pets}?labelSelector=is notin (cat,dog)`)).body.items).toHaveLength(0);
  await ask('DELETE', `${definitions}/pets.zoo.test`);
  expect((await ask('GET', pets)).status).toBe(404);
  expect(await watch.text()).toContain('"type":"BOOKMARK"');
});

nightly(() => {
  it('reports an unreachable or invalid kubeconfig', async () => {
    const words = await wordsFor(`http://127.0.0.1:${(await freePorts(1))[0]}`);
    const stderrOf = async (given: string[]) =>
      (await execa(process.execPath, given, { reject: false })).stderr;
    expect(await stderrOf(words)).toMatch(
      /^the API server at http:..127.0.0.1:\d+ lists no databases .*a running cluster$/,
    );
    expect(await stderrOf(words.with(-1, 'none.yaml'))).toMatch(
      /^the kubeconfig none.yaml cannot be used .*ENOENT.*$/,
    );
  });
});

/** Writes to the database `db` continuously, and reports the outcomes. */
class Load {
  readonly #client: RolloutClient;
  readonly #env: RealEnv<Message>;
  readonly ended: Completion[] = [];
  isOver = false;

  constructor() {
    this.#env = new RealEnv<Message>({
      ...nodes.cluster,
      id: `load${process.pid}`,
      protocol: operator.protocol,
      addressOf: (id) => nodes.cluster.addresses[id],
      onLog: () => {},
      onCrash: (error) => {
        throw error;
      },
    });
    this.#client = new RolloutClient(this.#env, 'n1', raft.clients.effects!);
    this.#env.attach(this.#client);
  }

  ask(op: Invocation): Promise<Completion> {
    return new Promise((resolve) => this.#env.enter(() => this.#client.invoke(op, resolve)));
  }

  async run(): Promise<void> {
    while (!this.isOver) this.ended.push(await this.ask({ f: 'submit', value: this.ended.length }));
  }

  async stop(): Promise<void> {
    await this.#env.stop();
  }
}

nightly(() => {
  const hasKubectl = execaSync('kubectl', ['version', '--client'], { reject: false }).exitCode === 0;
  describe.runIf(hasKubectl)(titled('kubectl', hasKubectl ? undefined : 'it is not installed'), () => {
    const kubectl = async (words: string, input?: object) => {
      const all = ['--kubeconfig=/dev/null', '-s', address, ...words.split(' ')];
      const { stdout, stderr } = await execa('kubectl', all, {
        reject: false,
        ...(input === undefined ? {} : { input: JSON.stringify(input) }),
      });
      return `${stdout}${stderr}`;
    };
    const isReady = () => kubectl('wait --for=condition=Ready databasecluster/db --timeout=120s');

    it('creates, upgrades, backs up, destroys and restores a database', { timeout: 600_000 }, async () => {
      expect(await kubectl('apply -f -', databaseOf('db', { size: 1, version: '1' }))).toContain('created');
      expect(await kubectl('scale db db --replicas=3')).toContain('scaled');
      expect(await isReady()).toContain('condition met');
      const load = new Load();
      const running = load.run();
      expect(await kubectl('patch db db --type=merge -p {"spec":{"version":"2"}}')).toContain('patched');
      expect(await isReady()).toContain('condition met');
      expect(await kubectl('get db db --no-headers')).toMatch(/^db +3 +3 +2 +AsWanted/);
      expect(await kubectl('describe db db')).toContain('db-1 is stopped: it is to have version 2');
      await vi.waitUntil(() => load.ended.length > 10, WAIT);
      load.isOver = true;
      await running;
      expect(load.ended.filter(({ type }) => type !== 'ok')).toEqual([]);

      const backup = { ...databaseOf('monday', { database: 'db' }), kind: 'DatabaseBackup' };
      expect(await kubectl('apply -f -', backup)).toContain('created');
      expect(
        await kubectl('wait --for=jsonpath={.status.phase}=Complete databasebackup/monday --timeout=120s'),
      ).toContain('met');
      expect(await kubectl('delete db db')).toContain('deleted');
      const restored = databaseOf('db', { size: 3, version: '2', restoreFrom: 'monday' });
      expect(await kubectl('apply -f -', restored)).toContain('created');
      expect(await isReady()).toContain('condition met');
      const { value } = await load.ask({ f: 'effects' });
      expect((value as readonly unknown[]).length).toBe(load.ended.length);
      await load.stop();
    });
  });
});
