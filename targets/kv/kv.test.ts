import { expect, it } from 'vitest';
import { resolveScenario } from '../../src/run/resolve.ts';
import { run } from '../../src/run.ts';
import { TestCluster } from '../shared/testing/test-cluster.ts';
import kv from './index.ts';

it('reports its keys, and the shards that it leads', async () => {
  const sim = new TestCluster(kv, { workload: 'siblings', settings: { shards: 2 } });
  await sim.advance(2000);
  await sim.client('n1')('write', 'k', { value: 1 });
  await sim.advance(500);
  const all = ['n1', 'n2', 'n3'].map((node) => {
    const status = sim.status(node);
    const role = sim.cluster.world.machine(node).process.handler.role();
    expect([status.keys, role, kv.isReady({ role })]).toEqual([
      1,
      status.shardsLed ? 'leader' : 'replica',
      true,
    ]);
    return status.shardsLed;
  });
  expect(all.reduce((sum, count) => sum + count)).toBe(2);
});

// The membership nemesis accepts a timeout, so a broken admin client would silently disable it.
it('completes a leave and a join once the data has moved', async () => {
  const clients = {
    ...kv.clients,
    siblings: (env, node) => (node === 'n3' ? kv.membership : kv.clients.siblings)(env, node),
  };
  const sim = new TestCluster({ ...kv, clients }, { workload: 'siblings', settings: { shards: 1 } });
  await sim.advance(2000);
  await sim.client('n1')('write', 'k', { value: 1 });
  const admin = sim.client('n3');
  expect(await admin('leave', '', 'n3')).toEqual({ type: 'ok' });
  await sim.advance(200);
  expect(sim.status('n3').keys).toBe(0);
  expect(await admin('join', '', 'n3')).toEqual({ type: 'ok' });
  expect(sim.status('n3').keys).toBe(1);
});

// Clients retry on other nodes, which hides needless failures from the checkers.
it.each([
  ['siblings', { loadFactor: 0.002, keyNames: 'twins', prefetchKeys: 0 }],
  ['causal', {}],
  ['staleness', { frontEnd: 'commands' }],
  ['staleness', { frontEnd: 'registers' }],
])('serves %s %j without a failure while there is no fault', async (workload, settings) => {
  const scenario = await resolveScenario({
    ...{ target: 'kv', workload, settings: { shards: 1, ...settings }, nemeses: [] },
    ...{ nodes: 3, rate: 50, timeLimitS: 3, recoveryS: 0, seed: 1 },
  });
  const { valid, history } = await run({ scenario });
  expect(valid).toBe(true);
  const late = [...history].filter(({ type, timeNs }) => type !== 'invoke' && timeNs > 2e9);
  expect(new Set(late.map(({ type }) => type))).toEqual(new Set(['ok']));
});
