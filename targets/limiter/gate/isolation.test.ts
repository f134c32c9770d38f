import { expect, it } from 'vitest';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import limiter from '../index.ts';

it('an idle node reports its isolation for as long as it lasts, and no longer', async () => {
  const sim = new TestCluster({ ...limiter, clients: { ctl: limiter.operator } }, { workload: 'ctl' });
  const { process } = sim.cluster.faults;
  await sim.advance(2000);
  await process.kill(['n2', 'n3']);
  await sim.client('n1')('bucket', '', ['api', 100, 20]);
  await sim.advance(5000);
  expect(sim.status('n1').isAlone).toBe(true);
  await process.start(['n2', 'n3']);
  await sim.advance(5000);
  expect(sim.status('n1')).toMatchObject({ isAlone: false, coordinatorBreakerState: 0 });
});
