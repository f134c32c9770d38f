import { expect, it } from 'vitest';
import { Stage } from '../../shared/testing/stage.ts';
import kv from '../index.ts';

it('hands over more hints than one step looks at, to an owner that has more keys still', async () => {
  const settings = { quorums: 'sloppy', copies: 2, compareKeys: 8 };
  const stage = new Stage(kv, { workload: 'siblings', settings });
  await stage.pass(1000);
  const ask = stage.client('n1');
  const write = async (from: number, to: number) => {
    for (let i = from; i < to; i++) expect((await ask('write', `k${i}`, { value: i })).type).toBe('ok');
  };
  await write(0, 1000);
  stage.cluster.faults.process.pause(['n3']);
  await stage.pass(1000);
  await write(1000, 1500);
  stage.cluster.faults.process.resume(['n3']);
  await stage.pass(3000);
  const copies = ['n1', 'n2', 'n3'].reduce((sum, node) => sum + Number(stage.status(node).keys), 0);
  expect(copies).toBe(2 * 1500);
}, 120_000);

it('does not say that it has what is only in its memory', async () => {
  const stage = new Stage(kv, { workload: 'siblings', settings: { backlogBytes: 1 } });
  const { process, disk } = stage.cluster.faults;
  await stage.pass(1000);
  process.kill(['n3']);
  await stage.pass(1000);
  for (const node of ['n1', 'n2']) await stage.client(node)('write', node, { value: 1 });
  await stage.pass(1000);
  process.pause(['n1', 'n2']);
  process.start(['n3']);
  await stage.pass(1000);
  // It gets both keys from n1, and is asked by n2 before the disk has them.
  disk.slow(['n3'], 60_000);
  process.resume(['n1']);
  await stage.pass(200);
  expect(stage.status('n3').keys).toBe(2);
  process.kill(['n1']);
  process.resume(['n2']);
  await stage.pass(200);
  disk.cutPower(['n3']);
  disk.unslow(['n3']);
  process.start(['n3']);
  await stage.pass(5000);
  expect(stage.status('n3').keys).toBe(2);
});
