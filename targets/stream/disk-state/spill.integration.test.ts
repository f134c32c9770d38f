/** One watermark fires the timers of a state that is many times its budget. */
import { afterEach, expect, it, vi } from 'vitest';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import { reduce } from '../api/operators.ts';
import { JobClient } from '../clients/job-client.ts';
import { StreamNode } from '../node.ts';
import stream from '../system.ts';
import { CachedState } from './cached-state.ts';

afterEach(() => vi.restoreAllMocks());

const KEYS = Array.from({ length: 200 }, (_, i) => `key ${i}`);

/** Each key has two timers, so the second reads what the first has spilled. The next stage adds them up. */
const job = {
  name: 'timers',
  sources: [
    {
      topic: 'times',
      latenessMs: 0,
      read: (timeMs) => (timeMs === 0 ? KEYS : ['clock']).map((key) => ({ key, value: 0, timeMs })),
    },
  ],
  stages: [
    {
      onEvent({ key }, context) {
        if (key === 'clock') return;
        context.state = { count: 0, padding: 'x'.repeat(200) };
        for (const timeMs of [1, 2]) context.at(timeMs);
      },
      onTimer(timeMs, context) {
        context.state = { ...context.state, count: context.state.count + 1 };
        context.emit({ key: context.key, value: context.state.count, timeMs });
      },
    },
    reduce(0, (sum, { value }) => sum + value),
  ],
};
const EXPECTED = KEYS.flatMap((key) => [`${key}: 1`, `${key}: 3`]).sort();

class Client extends JobClient {
  invoke({ f, value }, done) {
    const ok = (result?) => done({ type: 'ok', value: result });
    if (f === 'fill') this.put(0, 0, ok);
    else if (f === 'advance') this.putEverywhere(value, ok);
    else this.output((events) => ok(events.map(({ key, value }) => `${key}: ${value}`).sort()));
  }
}

async function filled(nodes, checkpointMs = 50) {
  const target = {
    ...stream,
    program: (env) => new StreamNode(env, {}, [job]),
    clients: { test: (env, node) => new Client(env, node, job) },
  };
  const settings = { keyGroups: 2, checkpointMs, stateBackend: 'disk', stateMemoryBytes: 8000 };
  const test = new TestCluster(target, { nodes, workload: 'test', settings });
  const invoke = test.client('n1');
  await invoke('fill');
  await test.advance(300);
  test.logs.length = 0;
  const { process } = test.cluster.faults;
  const restart = async () => {
    await process.kill(['n1']);
    await process.start(['n1']);
  };
  return { test, invoke, restart, logged: (text) => test.logs.filter((line) => line.includes(text)) };
}

it.each([1, 3])('holds few of the keys at a time, and fires each timer once: %i nodes', async (nodes) => {
  const { invoke, logged, restart, test } = await filled(nodes);
  const { set } = CachedState.prototype;
  let changedMax = 0;
  vi.spyOn(CachedState.prototype, 'set').mockImplementation(function (key, state) {
    changedMax = Math.max(changedMax, this.changedCount);
    set.call(this, key, state);
  });
  await invoke('advance', '', 5);
  expect((await invoke('read')).value).toEqual(EXPECTED);
  expect(changedMax).toBeGreaterThan(0);
  expect(changedMax).toBeLessThan(KEYS.length / 10);
  await test.advance(300);
  await restart();
  await invoke('advance', '', 6);
  expect((await invoke('read')).value).toEqual([]);
  expect(logged('state-discarded'), 'a committed spill is recovered locally').toEqual([]);
});

it('discards the stores that hold a spill of an aborted checkpoint', async () => {
  const { invoke, logged, restart, test } = await filled(1);
  test.cluster.client(9, 'n1').invoke({ f: 'advance', key: '', value: 5 }, () => {});
  while (logged('state-spilled').length < 10) await test.advance(1);
  await restart();
  await invoke('advance', '', 6);
  expect((await invoke('read')).value).toEqual(EXPECTED);
  expect(logged('may not have committed')).toHaveLength(2);
});

it.each([1, 3])('starts a checkpoint early when changes fill the cache: %i nodes', async (nodes) => {
  const { test, logged } = await filled(nodes, 2000);
  await test.advance(100);
  expect(logged('checkpointed')).toEqual([]);
  test.cluster.client(9, 'n1').invoke({ f: 'fill', key: '', value: null }, () => {});
  await test.advance(1000);
  expect(logged('checkpointed').length).toBeGreaterThan(0);
});
