/** Properties that the workloads do not check: accuracy, fairness, input validation and memory use. */

import { expect, it } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { scaled } from '../../test/tiers.ts';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import { Budgets } from './budget/budgets.ts';
import { Coordinator } from './budget/coordinator.ts';
import limiter from './index.ts';
import { requestError } from './requests.ts';

const BUCKET = { ratePerS: 200, burst: 20 };

async function startCluster(): Promise<TestCluster> {
  const sim = new TestCluster(limiter, { workload: 'permits', settings: { hotPerS: 50 } });
  await sim.advance(3000);
  return sim;
}

/** Each call of the result requests one permit from a node, and returns the total granted so far. */
function requester({ cluster }: TestCluster, process: number): () => number {
  const client = cluster.client(process, cluster.nodes[process]!);
  let granted = 0;
  return () => {
    client.invoke({ f: 'take', key: 'k', value: { permits: 1, ...BUCKET } }, ({ value }) => {
      granted += Number(value);
    });
    return granted;
  };
}

it('grants 99.9% of an ideal bucket, and a busy node does not starve the others', async () => {
  const sim = await startCluster();
  const requesters = [0, 1, 2].map((process) => requester(sim, process));
  const seconds = scaled(11, 200);
  let granted: number[] = [];
  const total = () => granted.reduce((sum, each) => sum + each);
  let inFirstSecond = 0;
  for (let round = 0; round < seconds * 100; round++) {
    requesters[0]!();
    granted = requesters.map((request) => request());
    await sim.advance(10);
    if (round === 99) inFirstSecond = total();
  }
  const ideal = BUCKET.burst + BUCKET.ratePerS * seconds;
  const all = total();
  expect(all).toBeLessThanOrEqual(ideal);
  // The few permits that the nodes hold are a constant shortfall, which the rate after the start excludes.
  expect(ideal - all).toBeLessThan(2 * BUCKET.burst);
  expect((all - inFirstSecond) / (BUCKET.ratePerS * (seconds - 1))).toBeGreaterThan(0.999);
  expect(Math.min(...granted) / ideal).toBeGreaterThan(0.1);
});

it.each([
  [{ ...BUCKET, permits: -1 }, 'the cost must be a positive integer, not -1'],
  [{ ...BUCKET, permits: 21 }, 'the cost of 21 exceeds the capacity of k: 20'],
  [{ limit: 0, windowMs: 100, permits: 1 }, 'the limit k: limit must be a positive integer, not 0'],
  [{ ...BUCKET, ratePerS: 0, permits: 1 }, 'the limit k: ratePerS must be a positive number, not 0'],
])('rejects %j without charging it', async (value, message) => {
  const request = (await startCluster()).client('n1');
  await expect(request('take', 'k', value)).rejects.toThrow(message);
  expect(await request('take', 'k', { ...BUCKET, permits: BUCKET.burst })).toMatchObject({
    value: BUCKET.burst,
  });
});

it('evicts idle keys as fast as new ones arrive', () => {
  const budgets = new Budgets({ emptyAtMs: -1000, driftRatio: 0, windowBuckets: 0 });
  for (let nowMs = 0; nowMs < 1000; nowMs += 50) {
    for (let i = 0; i < 5000; i++)
      budgets.of(`${nowMs} ${i}`, { kind: 'bucket', ...BUCKET }, nowMs).take(1, nowMs);
    budgets.sweep(nowMs);
  }
  expect(budgets.size).toBeLessThanOrEqual(15_000);
});

it('reclaims returned permits once if a report is duplicated', () => {
  const coordinator = new Coordinator({ leaseMs: 500, driftRatio: 0, windowBuckets: 0 }, 0);
  const claim = { key: 'k', limit: { kind: 'bucket', ...BUCKET } } as const;
  const report = (number: number, use: { returned: number; wanted: number }) =>
    coordinator.lease('n2', { session: 1, number, uses: [{ ...claim, spent: 0, ...use }] }, 1000);
  expect(report(1, { returned: 0, wanted: 20 })).toMatchObject({ granted: [20] });
  for (let i = 0; i < 2; i++) report(2, { returned: 5, wanted: 0 });
  const request = { id: 1, cost: 5, claims: [claim], mayShare: false };
  expect([1, 2].map(() => coordinator.decide(request, 1000).outcome)).toEqual(['granted', 'denied']);
});

it('drops its record of a query whose response never arrives', async () => {
  const sim = new TestCluster(limiter, { workload: 'goodput' });
  sim.cluster.faults.process.kill(['n1']);
  expect(await sim.client('n2')('query', '', { priority: 0, patienceMs: 100 })).toMatchObject({
    type: 'info',
  });
  expect(sim.status('n2').pendingQueries).toBe(1);
  await sim.advance(1100);
  expect(sim.status('n2').pendingQueries).toBe(0);
});

it('keeps a session when the first report of the previous one is settled after it', () => {
  const coordinator = new Coordinator({ leaseMs: 200, driftRatio: 0, windowBuckets: 0 }, -1000);
  const uses = [
    { key: 'k', limit: { kind: 'bucket', ...BUCKET } as const, spent: 0, returned: 0, wanted: 5 },
  ];
  expect(coordinator.lease('n2', { session: 8, number: 8, uses }, 200)?.granted).toEqual([5]);
  expect(coordinator.lease('n2', { session: 7, number: 7, uses }, 0)).toBeNull();
  expect(coordinator.lease('n2', { session: 7, number: 7, uses }, 200)).toBeNull();
  expect(coordinator.lease('n2', { session: 8, number: 9, uses }, 250)).not.toBeNull();
});

it('a changed limit grants nothing during the grace period of a new coordinator', () => {
  const budgets = new Budgets({ emptyAtMs: 500, driftRatio: 0, windowBuckets: 0 });
  budgets.of('k', { kind: 'bucket', ratePerS: 100, burst: 8 }, 0);
  const changed = budgets.of('k', { kind: 'bucket', ratePerS: 100, burst: 9 }, 10);
  expect(changed.available(499)).toBeLessThan(0);
  expect(changed.available(520)).toBeCloseTo(2);
});

const claimOf = (limit) => ({ key: 'k', limit });
const CLAIM = claimOf({ kind: 'bucket', ...BUCKET });

it.each([
  [1.5, [CLAIM], /cost must be/],
  [1, [], /at least one/],
  [1, [CLAIM, CLAIM], /twice/],
  [1, [claimOf({ kind: 'bucket', ratePerS: 1, burst: 0 })], /burst must be/],
  [1, [claimOf({ kind: 'window', limit: 1, windowMs: Number.POSITIVE_INFINITY })], /windowMs must be/],
])('a cost of %d under %j is invalid', (cost, claims, reason) => {
  expect(requestError({ cost, claims })).toMatch(reason);
});

// A timeout would hide a reply that a node or a client drops.
it.each(['usage', 'goodput'])('%s has no timeout while there is no fault', async (workload) => {
  const scenario = await resolveScenario({
    ...{ target: 'limiter', workload, settings: { background: 'requests' }, nemeses: [] },
    ...{ nodes: 3, rate: 30, timeLimitS: 3, recoveryS: 0, seed: 1 },
  });
  const { valid, history } = await run({ scenario });
  expect(valid).toBe(true);
  expect([...history].filter(({ type, timeNs }) => type === 'info' && timeNs > 1e9)).toEqual([]);
});
