/** Scenario tests on a simulated cluster of one store and three caches. */

import { expect, it } from 'vitest';
import { type Settings, scopedEnv } from '../../src/index.ts';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import cache from './index.ts';
import { VALUE_BYTES_MAX } from './requests.ts';

const CACHES = ['n2', 'n3', 'n4'];

async function clusterOf(settings: Settings = {}): Promise<TestCluster> {
  const sim = new TestCluster(cache, { nodes: 4, workload: 'register', settings });
  await sim.advance(200);
  return sim;
}

const sum = (sim: TestCluster, name: string) =>
  CACHES.reduce((total, node) => total + Number(sim.status(node)[name] ?? 0), 0);

const keys = Array.from({ length: 30 }, (_, i) => `${i}`);

it('is warm after a restart, and only revalidates its entries', async () => {
  const sim = await clusterOf();
  const invoke = sim.client('n2');
  for (const key of keys) await invoke('write', key, 'x'.repeat(1000));
  const process = sim.cluster.faults.process!;
  await process.kill(CACHES);
  await process.start(CACHES);
  await sim.advance(3000);
  expect(sum(sim, 'copies')).toBe(keys.length);
  expect(sum(sim, 'loads')).toBe(0);
  for (const key of keys) expect(await invoke('read', key, null)).toMatchObject({ value: 'x'.repeat(1000) });
  expect(sum(sim, 'loads')).toBe(keys.length);
  for (const key of keys) await invoke('read', key, null);
  expect(sum(sim, 'loads')).toBe(keys.length);
});

it('waits for leases to expire after a store restart, even if nothing was written', async () => {
  const sim = await clusterOf({ writes: 'behind' });
  const invoke = sim.client('n2');
  await invoke('read', 'key', null);
  const process = sim.cluster.faults.process!;
  await process.kill(['n1']);
  await process.start(['n1']);
  await sim.advance(1500);
  expect(sim.status('n1')).toMatchObject({ sessions: 0 });
  await sim.advance(1500);
  expect(sim.status('n1')).toMatchObject({ sessions: CACHES.length });
});

it('keeps unflushed write-behind updates when all caches crash', async () => {
  const sim = await clusterOf({ writes: 'behind', flushMs: 60_000 });
  const invoke = sim.client('n2');
  for (const key of keys) expect(await invoke('write', key, `value ${key}`)).toMatchObject({ type: 'ok' });
  expect(sum(sim, 'unflushed')).toBe(keys.length);
  expect(sim.status('n1')).toMatchObject({ keys: 0 });
  const process = sim.cluster.faults.process!;
  await process.kill(CACHES);
  await process.start(CACHES);
  await sim.advance(1000);
  expect(sum(sim, 'unflushed')).toBe(0);
  for (const key of keys) expect(await invoke('read', key, null)).toMatchObject({ value: `value ${key}` });
});

it('spreads the reads of a hot key over several caches, but not those of a cold one', async () => {
  const sim = await clusterOf({ hotPerS: 50 });
  const invoke = sim.client('n2');
  await invoke('write', 'cold', 1);
  for (let i = 0; i < 20; i++) await invoke('read', 'cold', null);
  expect(CACHES.filter((node) => Number(sim.status(node).hits) > 0)).toHaveLength(1);
  await invoke('write', 'hot', 1);
  for (let i = 0; i < 300; i++) await invoke('read', 'hot', null);
  expect(sum(sim, 'hot')).toBeGreaterThan(0);
  expect(CACHES.filter((node) => Number(sim.status(node).hits) > 20).length).toBeGreaterThan(1);
});

it('keeps two caches warm for each key with replicas=2', async () => {
  const sim = await clusterOf({ replicas: 2 });
  const invoke = sim.client('n2');
  await invoke('write', 'key', 1);
  for (let i = 0; i < 20; i++) await invoke('read', 'key', null);
  expect(CACHES.filter((node) => Number(sim.status(node).hits) > 0)).toHaveLength(2);
});

it('caches a missing key until it is created', async () => {
  const sim = await clusterOf();
  const invoke = sim.client('n2');
  for (let i = 0; i < 10; i++) expect(await invoke('read', 'key', null)).toMatchObject({ value: null });
  expect(sum(sim, 'loads')).toBe(1);
  await sim.client('n3')('write', 'key', 1);
  expect(await invoke('read', 'key', null)).toMatchObject({ value: 1 });
});

it('reloads entries when they expire, with jitter', async () => {
  const sim = await clusterOf({ ttlMs: 10_000 });
  const invoke = sim.client('n2');
  for (const key of keys) await invoke('write', key, 1);
  const loadsAfter = async (ms: number) => {
    await sim.advance(ms);
    for (const key of keys) await invoke('read', key, null);
    return sum(sim, 'loads');
  };
  expect(await loadsAfter(8800)).toBe(0);
  const some = await loadsAfter(600);
  expect(some).toBeGreaterThan(0);
  expect(some).toBeLessThan(keys.length);
  expect(await loadsAfter(700)).toBe(keys.length);
});

it('rejects an oversized value and keeps the old one', async () => {
  const sim = await clusterOf();
  const invoke = sim.client('n2');
  await invoke('write', 'key', 'small');
  const rejection = { type: 'fail', error: 'malformed-request' };
  expect(await invoke('write', 'key', 'x'.repeat(VALUE_BYTES_MAX + 1))).toMatchObject(rejection);
  expect(await invoke('read', 'key', null)).toMatchObject({ value: 'small' });
});

it('reports an error if all nodes are stores', () => {
  const sim = new TestCluster(cache, { nodes: 2, workload: 'register', settings: { stores: 2 } });
  const message = 'no node left for a cache: 2 in all, 2 of them stores; give it more nodes';
  expect(() => sim.client('n1')).toThrow(message);
});

it('routes around a cache that is down, and to it again after its restart', async () => {
  const sim = await clusterOf();
  const invoke = sim.client('n2');
  const readAll = async () => {
    for (const key of keys) expect((await invoke('read', key, null)).type).toBe('ok');
  };
  sim.cluster.faults.process.kill(['n4']);
  await sim.advance(1500);
  expect(sim.status('n2').members).toBe(2);
  await readAll();
  const startNs = sim.cluster.time.nowNs();
  await readAll();
  // In virtual time, and shorter than a single timeout of a read.
  expect(sim.cluster.time.nowNs() - startNs).toBeLessThan(200e6);
  sim.cluster.faults.process.start(['n4']);
  await sim.advance(1000);
  await readAll();
  expect(sim.status('n4').misses).toBeGreaterThan(0);
});

it('flushes a write-behind update after flushMs, and writes through once its share of memory is full', async () => {
  const sim = await clusterOf({ writes: 'behind', flushMs: 1000, memoryBytes: 4096 });
  const invoke = sim.client('n2');
  for (const key of keys) await invoke('write', key, 1);
  expect(sum(sim, 'unflushed')).toBeGreaterThan(0);
  expect(sim.status('n1').keys).toBeGreaterThanOrEqual(keys.length - 4 * CACHES.length);
  await sim.advance(1100);
  expect([sum(sim, 'unflushed'), sim.status('n1').keys]).toEqual([0, keys.length]);
});

it('retransmits a lost load and a lost invalidation, well within the lease', async () => {
  const sim = await clusterOf({ replicas: 3, leaseMs: 10_000 });
  const { net } = sim.cluster.faults;
  for (const [process, f] of ['read', 'write'].entries()) {
    const outcomes = [];
    net.cut(CACHES.map((to) => ({ from: 'n1', to })));
    sim.cluster.client(process, 'n2').invoke({ f, key: 'key', value: 1 }, ({ type }) => outcomes.push(type));
    await sim.advance(20);
    expect(outcomes).toEqual([]);
    net.heal();
    await sim.advance(500);
    expect([outcomes, sum(sim, 'misses')]).toEqual([['ok'], 1]);
  }
});

it('opens its breaker while the store is silent, serves what it has, and flushes its backlog gradually', async () => {
  /** The flushes in each message to the store. */
  const batches = [];
  const program = (env) => {
    const send = (to, message) => {
      const flushes = message.kind === 'to-store' ? message.items.filter(({ kind }) => kind === 'flush') : [];
      if (flushes.length > 0) batches.push(flushes.length);
      env.send(to, message);
    };
    return cache.program({ ...scopedEnv(env, { files: '' }), send });
  };
  const settings = { writes: 'behind', flushMs: 60_000, leaseMs: 10_000 };
  const sim = new TestCluster({ ...cache, program }, { nodes: 2, workload: 'register', settings });
  await sim.advance(200);
  const invoke = sim.client('n2');
  await invoke('read', 'cached', null);
  for (let key = 0; key < 60; key++) await invoke('write', `${key}`, key);
  sim.cluster.faults.net.cut([{ from: 'n2', to: 'n1' }]);
  await invoke('read', 'other', null);
  await sim.advance(3000);
  batches.length = 0;
  const { loads } = sim.status('n2');
  expect((await invoke('read', 'cached', null)).type).toBe('ok');
  expect((await invoke('read', 'other', null)).type).toBe('fail');
  expect(sim.status('n2')).toMatchObject({ storeBreakerState: 2, loads, unflushed: 60 });
  expect(Math.max(...batches.splice(0))).toBe(1);
  sim.cluster.faults.net.heal();
  await sim.advance(1000);
  expect(batches.filter((size) => size > 1).slice(0, 2)).toEqual([16, 32]);
  expect(sim.status('n2')).toMatchObject({ storeBreakerState: 0, unflushed: 0 });
  expect(sim.status('n1').keys).toBe(60);
});

it('rejects a write-behind to a key that it does not own once its breaker is open', async () => {
  const settings = { writes: 'behind', leaseMs: 10_000 };
  const sim = new TestCluster(cache, { nodes: 2, workload: 'register', settings });
  await sim.advance(200);
  const invoke = sim.client('n2');
  const write = async (key) => {
    const startNs = sim.cluster.time.nowNs();
    const { type } = await invoke('write', key, 1);
    return { type, virtualMs: (sim.cluster.time.nowNs() - startNs) / 1e6 };
  };
  await write('owned');
  sim.cluster.faults.net.cut([{ from: 'n2', to: 'n1' }]);
  const [waiting, late, owned] = [await write('waiting'), await write('late'), await write('owned')];
  expect([waiting.type, late.type, owned.type]).toEqual(['fail', 'fail', 'ok']);
  expect(waiting.virtualMs).toBeLessThan(1000);
  expect(late.virtualMs).toBeLessThan(250);
  sim.cluster.faults.net.heal();
  await sim.advance(1000);
  expect(await invoke('read', 'waiting', null)).toMatchObject({ type: 'ok', value: null });
});

it('keeps its breaker closed while a read waits for a key whose owner is down', async () => {
  const sim = await clusterOf({ writes: 'behind', flushMs: 60_000, leaseMs: 10_000 });
  const invoke = sim.client('n2');
  await invoke('write', 'key', 1);
  await sim.cluster.faults.process.kill(CACHES.filter((node) => sim.status(node).unflushed > 0));
  expect((await invoke('read', 'key', null)).type).toBe('fail');
  expect(sum(sim, 'loads')).toBeGreaterThan(5);
  expect(sim.logs.filter((line) => line.includes('breaker-open'))).toEqual([]);
});

// Clients fail over, which hides needless rejections from the checkers.
it.each([
  ['register', { backgroundKeys: 600, memoryBytes: 4096, diskBytes: 8192 }],
  ['table', { frontEnd: 'commands' }],
])('serves %s %j without a timeout or rejection while there is no fault', async (workload, settings) => {
  const scenario = await resolveScenario({
    ...{ target: 'cache', workload, settings: { stores: 1, ...settings }, nemeses: [] },
    ...{ nodes: 3, rate: 100, timeLimitS: 2, recoveryS: 0, seed: 1 },
  });
  const { valid, history } = await run({ scenario });
  expect(valid).toBe(true);
  expect([...history].filter(({ type, error }) => type === 'info' || error === 'unavailable')).toEqual([]);
});
