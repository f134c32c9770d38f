import { expect, it } from 'vitest';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import cache from '../index.ts';

it('a session survives when renewals overlap because replies are slow', async () => {
  const sim = new TestCluster(cache, { workload: 'register', settings: { leaseMs: 300 } });
  sim.cluster.faults.net.shape!([{ from: 'n1', to: 'n2' }], { delayMs: 120 });
  await sim.advance(2000);
  expect(sim.status('n1').sessions).toBe(2);
  expect(sim.logs.filter((line) => line.includes('session-over'))).toEqual([]);
});
