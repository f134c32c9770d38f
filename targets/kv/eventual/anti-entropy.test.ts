import { expect, it } from 'vitest';
import { Reader } from '../../../src/index.ts';
import { nightly } from '../../../test/tiers.ts';
import { TestCluster } from '../../shared/testing/test-cluster.ts';
import kv from '../index.ts';
import { eachRecord } from './records.ts';

nightly(() => {
  it('hands off more hints than fit in one anti-entropy round, to an owner that has even more keys', async () => {
    const settings = { quorums: 'sloppy', replicas: 2, antiEntropyKeys: 8 };
    const sim = new TestCluster(kv, { workload: 'siblings', settings });
    await sim.advance(1000);
    const invoke = sim.client('n1');
    const write = async (from: number, to: number) => {
      for (let i = from; i < to; i++) expect((await invoke('write', `k${i}`, { value: i })).type).toBe('ok');
    };
    await write(0, 1000);
    sim.cluster.faults.process.pause(['n3']);
    await sim.advance(1000);
    await write(1000, 1500);
    sim.cluster.faults.process.resume(['n3']);
    await sim.advance(3000);
    const total = ['n1', 'n2', 'n3'].reduce((sum, node) => sum + Number(sim.status(node).keys), 0);
    expect(total).toBe(2 * 1500);
  }, 120_000);
});

it('does not report unsynced data during anti-entropy', async () => {
  const sim = new TestCluster(kv, { workload: 'siblings', settings: { backlogBytes: 1 } });
  const { process, disk } = sim.cluster.faults;
  await sim.advance(1000);
  process.kill(['n3']);
  await sim.advance(1000);
  for (const node of ['n1', 'n2']) await sim.client(node)('write', node, { value: 1 });
  await sim.advance(1000);
  process.pause(['n1', 'n2']);
  process.start(['n3']);
  await sim.advance(1000);
  // n3 receives both keys from n1. Then n2 starts anti-entropy with it before they are durable.
  disk.slow(['n3'], 60_000);
  process.resume(['n1']);
  await sim.advance(200);
  expect(sim.status('n3').keys).toBe(2);
  process.kill(['n1']);
  process.resume(['n2']);
  await sim.advance(200);
  disk.cutPower(['n3']);
  disk.unslow(['n3']);
  process.start(['n3']);
  await sim.advance(5000);
  expect(sim.status('n3').keys).toBe(2);
});

it('sends only the keys that a peer lacks, and none once it has them', async () => {
  const repaired = [];
  const program = (env) => {
    const node = kv.program(env);
    const onMessage = (from, message) => {
      for (const { kind, records } of message.kind === 'eventual' ? message.items : [])
        if (kind === 'repair-data') eachRecord(new Reader(records), (key) => repaired.push(key));
      node.onMessage(from, message);
    };
    return { onStart: () => node.onStart(), onTurnEnd: () => node.onTurnEnd(), onMessage };
  };
  const settings = { backlogBytes: 1, antiEntropyMs: 500 };
  const sim = new TestCluster({ ...kv, program, invariants: undefined }, { workload: 'siblings', settings });
  await sim.advance(1000);
  const invoke = sim.client('n1');
  for (let i = 0; i < 50; i++) await invoke('write', `k${i}`, { value: i });
  await sim.advance(2000);
  repaired.length = 0;
  sim.cluster.faults.process.kill(['n3']);
  await sim.advance(1000);
  await invoke('write', 'missed', { value: 1 });
  await sim.advance(2000);
  sim.cluster.faults.process.start(['n3']);
  await sim.advance(2000);
  expect([...new Set(repaired.splice(0))]).toEqual([expect.stringContaining('missed')]);
  await sim.advance(2000);
  expect(repaired).toEqual([]);
});
