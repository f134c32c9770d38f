/** Scenario tests on a simulated cluster of one store and three caches. */
import { expect, it } from 'vitest';
import type { Settings } from '../../src/index.ts';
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
