import { expect, it } from 'vitest';
import { Stage } from '../../shared/testing/stage.ts';
import kv from '../index.ts';

it('forgets deleted keys when all have them, and not before', async () => {
  const stage = new Stage(kv, { workload: 'siblings' });
  await stage.pass(1000);
  const ask = stage.client('n1');
  for (let i = 0; i < 10; i++) {
    expect((await ask('write', `k${i}`, { value: i })).type).toBe('ok');
    await ask('read', `k${i}`, null);
  }
  await stage.pass(500);
  stage.cluster.faults.process.pause(['n3']);
  for (let i = 0; i < 10; i++) expect((await ask('remove', `k${i}`, {})).type).toBe('ok');
  await stage.pass(5000);
  expect(stage.status('n1')).toMatchObject({ keys: 10, deleted: 10 });
  stage.cluster.faults.process.resume(['n3']);
  await stage.pass(5000);
  for (const node of ['n1', 'n2', 'n3']) expect(stage.status(node)).toMatchObject({ keys: 0, deleted: 0 });
});
