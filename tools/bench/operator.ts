/**
 * The duration of a rolling upgrade and its effect on clients (simulated). The operator's reaction time, and
 * the API server with many watchers and objects (real processes).
 */
import { assert, type Env } from '../../src/index.ts';
import { type ApiClient, apiClientOf } from '../../targets/operator/api/client.ts';
import { Informer } from '../../targets/operator/api/informer.ts';
import { type KubeObject, NAMESPACE, type NewObject } from '../../targets/operator/api/objects.ts';
import type { ApiResponse, Change } from '../../targets/operator/api/requests.ts';
import { GROUP, KIND } from '../../targets/operator/databases.ts';
import operator from '../../targets/operator/index.ts';
import type { Message } from '../../targets/operator/messages.ts';
import { TestKubernetes } from '../../targets/operator/testing/test-kubernetes.ts';
import { commandStep } from '../../targets/raft/index.ts';
import { type Bench, median, type Row } from './main.ts';
import { Nodes } from './shared/nodes.ts';

const POD_START_MS = 5000;
const CLIENTS = 10;
const GAP_MS = 10;
/** An operation that takes longer, retries included, has failed. */
const DEADLINE_MS = 1000;
const WATCHERS = 1000;
const OBJECTS = 10_000;
const WINDOW = 100;
const REPEATS = 30;

async function upgrade(): Promise<Row> {
  const kube = new TestKubernetes(undefined, { podStartMs: POD_START_MS });
  const { time, nodes } = kube.cluster;
  await kube.declare({ size: 5, version: '1' });
  const startNs = time.nowNs();
  const tookMs: number[] = [];
  let [begun, isOver] = [0, false];
  for (let i = 0; i < CLIENTS; i++) {
    const client = kube.cluster.client(1000 + i, nodes[i % nodes.length]!);
    const next = () => {
      const sinceNs = time.nowNs();
      const value = commandStep({ do: [{ f: 'put', key: `k${i}`, value: begun++ }] }, () => ({ type: 'ok' }));
      client.invoke({ f: 'store', value }, ({ type }) => {
        if (type === 'ok') tookMs.push((time.nowNs() - sinceNs) / 1e6);
        if (!isOver) kube.after(GAP_MS, next);
      });
    };
    next();
  }
  await kube.declare({ version: '2' });
  const seconds = (time.nowNs() - startNs) / 1e9;
  isOver = true;
  await kube.advance(2 * DEADLINE_MS);
  const failed = begun - tookMs.filter((ms) => ms <= DEADLINE_MS).length;
  const figures = {
    seconds,
    writes: begun,
    failed,
    okRatio: 1 - failed / begun,
    medianMs: median(tookMs),
    maxMs: Math.max(...tookMs),
  };
  return {
    what: `simulated: five members upgraded under load, ${POD_START_MS / 1000} s to start a pod`,
    figures,
  };
}

class User {
  readonly #env: Env<Message>;
  readonly #api: ApiClient;

  constructor(env: Env<Message>) {
    this.#env = env;
    this.#api = apiClientOf(env, 'n1');
  }

  onMessage(_: string, sent: Message): void {
    if (sent.kind === 'api' && sent.message.kind === 'result')
      this.#api.onResponse(sent.message.id, sent.message.result);
  }

  async write(kind: 'create' | 'replace', object: NewObject): Promise<void> {
    const asked: Change = { kind, object, part: 'spec' };
    const result = await new Promise<ApiResponse>((done) => this.#api.change(asked, done));
    assert(result.kind === 'object', JSON.stringify(result));
  }

  /** Resolves when all are read. */
  watch(kind: string, onObject: (object: KubeObject) => void): Promise<Informer> {
    return new Promise((resolve) => {
      const onChange = (object?: KubeObject) => (object === undefined ? resolve(informer) : onObject(object));
      const informer: Informer = new Informer({
        env: this.#env,
        api: this.#api,
        namespace: NAMESPACE,
        kinds: [kind],
        onChange,
      });
      informer.start();
    });
  }
}

const thing = (kind: string, name: string): NewObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  data: { text: 'x'.repeat(200) },
});

/** From a change until it has been `seen` the given number of times. */
async function timed(
  what: string,
  times: number,
  begin: (i: number, seen: () => void) => Promise<void>,
): Promise<Row> {
  const all: number[] = [];
  for (let i = 0; i < REPEATS; i++) {
    const startMs = performance.now();
    let left = times;
    await new Promise<void>((resolve, reject) => begin(i, () => --left === 0 && resolve()).catch(reject));
    all.push(performance.now() - startMs);
  }
  return { what, figures: { medianMs: median(all), maxMs: Math.max(...all) } };
}

async function reconciling(user: User, name: string, what: string): Promise<Row> {
  const database = (storage: number) => ({
    apiVersion: GROUP,
    kind: KIND.cluster,
    metadata: { name },
    spec: { size: 1, version: '1', storage: `${storage}Gi` },
  });
  let onSeen = () => {};
  await user.watch(KIND.cluster, ({ metadata, status }) => {
    if (
      metadata.name === name &&
      status?.readyMembers === 1 &&
      status.observedGeneration === metadata.generation
    )
      onSeen();
  });
  await user.write('create', database(1));
  await new Promise<void>((resolve) => {
    onSeen = resolve;
  });
  return timed(what, 1, (i, seen) => {
    onSeen = seen;
    return user.write('replace', database(2 + i));
  });
}

async function fanOut(user: User): Promise<Row> {
  let onSeen = () => {};
  const informers: Informer[] = [];
  for (let i = 0; i < WATCHERS; i++) informers.push(await user.watch('ConfigMap', () => onSeen()));
  const row = await timed(`a change, until ${WATCHERS} watchers have it`, WATCHERS, (i, seen) => {
    onSeen = seen;
    return user.write('create', thing('ConfigMap', `news-${i}`));
  });
  for (const informer of informers) informer.stop();
  return row;
}

/** Of a kind that the operator watches. */
async function manyObjects(user: User): Promise<Row> {
  const startMs = performance.now();
  for (let from = 0; from < OBJECTS; from += WINDOW)
    await Promise.all(
      Array.from({ length: WINDOW }, (_, i) => user.write('create', thing(KIND.service, `s${from + i}`))),
    );
  const madeMs = performance.now();
  (await user.watch(KIND.service, () => {})).stop();
  const figures = { seconds: (madeMs - startMs) / 1000, listMs: performance.now() - madeMs };
  return { what: `${OBJECTS} objects made, ${WINDOW} at a time`, figures };
}

const bench: Bench = {
  about: 'Three nodes, durable; API clients use the message protocol over one connection, not HTTP.',
  async measure() {
    const rows = [await upgrade()];
    const nodes = await Nodes.start({ target: operator, targetPath: 'dist/targets/operator/index.js' });
    try {
      await nodes.withRole('leader');
      const user = nodes.client((env) => new User(env));
      rows.push(
        await reconciling(user, 'one', 'a new spec, until the status answers it'),
        await fanOut(user),
      );
      return [
        ...rows,
        await manyObjects(user),
        await reconciling(user, 'two', 'a new spec beside all these'),
      ];
    } finally {
      await nodes.close();
    }
  },
};

export default bench;
