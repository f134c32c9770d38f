/** A backlog of small records, each of which changes a key that takes much of the cache. */
import { expect, it } from 'vitest';
import { scopedEnv } from '../../../src/index.ts';
import { scaled } from '../../../test/tiers.ts';
import { BrokerClient, Producer } from '../../log/system.ts';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import { JobClient } from '../clients/job-client.ts';
import { openTopics } from '../job-topics.ts';
import { StreamNode } from '../node.ts';
import { recordOf } from '../runtime/topics.ts';
import stream from '../system.ts';

const RECORDS = 1200;
const KEYS = 100;
const KEY_GROUPS = 3;

const pass = { onEvent: (event, context) => context.emit(event) };
const count = {
  onEvent({ key, timeMs }, context) {
    context.state = { count: (context.state?.count ?? 0) + 1, padding: 'x'.repeat(1000) };
    context.emit({ key, value: context.state.count, timeMs });
  },
};
const sources = [
  { topic: 'keys', latenessMs: 0, read: (i) => [{ key: `${i % KEYS}`, value: 0, timeMs: 0 }] },
];

class Reader extends JobClient {
  invoke(_, done) {
    this.output((value) => done({ type: 'ok', value }));
  }
}

/** Writes all records at once. */
function writer(env, node, job) {
  const link = new BrokerClient(
    scopedEnv(env, { files: '', wrap: (message) => ({ kind: 'log', message }) }),
    node,
  );
  const replicationFactor = env.settings.replicas;
  const producer = new Producer(link, {
    name: '',
    topics: { partitions: 1, replicationFactor, cleanup: 'delete' },
  });
  const write = (partitions, done) => {
    for (let i = 0; i < RECORDS; i++)
      producer.send(partitions[i % partitions.length], recordOf('', i), () => {});
    done({ type: 'ok' });
  };
  return {
    onMessage: (_, { message }) => link.onMessage(message),
    invoke: (_, done) =>
      openTopics(link, job, { replicationFactor, keyGroups: KEY_GROUPS }, ({ sources }) =>
        producer.start(() => write(sources.get('keys'), done)),
      ),
  };
}

it.each([
  ...scaled(
    [],
    [
      [1, [count]],
      [3, [count]],
    ],
  ),
  [1, [pass, count]],
])('is spread over many checkpoints, and survives a restart: %i nodes, case %#', async (nodes, stages) => {
  const job = { name: 'backlog', sources, stages };
  const clients = [writer, (...args) => new Reader(...args)];
  const target = {
    ...stream,
    program: (env) => new StreamNode(env, {}, [job]),
    clients: { test: (env, node) => clients.shift()(env, node, job) },
  };
  const settings = { keyGroups: KEY_GROUPS, stateBackend: 'disk', stateMemoryBytes: 16_000 };
  const test = new TestCluster(target, { nodes, workload: 'test', settings });
  const [write, read] = [test.client('n1'), test.client('n1')];
  const events = (await read('read')).value;
  await test.advance(3000);
  await write('write');
  while (events.length === 0) events.push(...(await read('read')).value);
  expect(events.length).toBeLessThan(RECORDS);
  await test.cluster.faults.process.kill(['n1']);
  await test.cluster.faults.process.start(['n1']);
  await test.advance(10_000);
  events.push(...(await read('read')).value);

  const expected = Array.from({ length: RECORDS }, (_, i) => `${i % KEYS}: ${Math.floor(i / KEYS) + 1}`);
  expect(events.map(({ key, value }) => `${key}: ${value}`).sort()).toEqual(expected.sort());
  const sizes = new Map();
  for (const { checkpoint } of events) sizes.set(checkpoint, (sizes.get(checkpoint) ?? 0) + 1);
  expect(Math.max(...sizes.values())).toBeLessThan(RECORDS / 4);
});
