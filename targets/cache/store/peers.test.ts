import { expect, it } from 'vitest';
import { Stage } from '../../shared/testing/stage.ts';
import cache from '../index.ts';

it('a session lasts, though its cache asks again before each answer has come', async () => {
  const stage = new Stage(cache, { workload: 'register', settings: { leaseMs: 300 } });
  stage.cluster.faults.net.shape!([{ from: 'n1', to: 'n2' }], { delayMs: 120 });
  await stage.pass(2000);
  expect(stage.status('n1').sessions).toBe(2);
  expect(stage.logs.filter((line) => line.includes('session-over'))).toEqual([]);
});
