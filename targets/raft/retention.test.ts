import { expect, it } from 'vitest';
import { SimGroup } from './testing/sim-group.ts';

const WRITES = 500;
const TRAILING = 10;
const SNAPSHOT = 50;

it('bounds the log in memory and on disk, and retains the trailing entries', async () => {
  const group = new SimGroup(1, {
    snapshotEntries: SNAPSHOT,
    trailingEntries: TRAILING,
    segmentBytes: 2000,
    retainedRevisions: 1,
  });
  const machines = ['n1', 'n2', 'n3'].map((id) => group.cluster.world.machine(id));
  const segmentsOf = ({ storage }) =>
    [...storage.sizes().keys()].flatMap((name) => /^log-(\d+)/.exec(name)?.[1] ?? []).map(Number);
  const write = async (count) => {
    for (let value = 0; value < count; value++)
      await group.write({ f: 'put', key: 'k', value: `${value}`.padEnd(300) });
  };
  await write(100);
  const early = machines.map((machine) => Math.max(...segmentsOf(machine)));
  await write(WRITES - 100);
  for (const [i, machine] of machines.entries()) {
    const member = machine.process.handler.group;
    const { snapshotIndex } = member.status();
    expect(snapshotIndex).toBeGreaterThan(WRITES / 2);
    expect(member.log.baseIndex).toBe(snapshotIndex - TRAILING);
    expect(Math.min(...segmentsOf(machine))).toBeGreaterThan(early[i]);
  }
});

it('takes the snapshots of its nodes in turns', async () => {
  const group = new SimGroup(1, { snapshotEntries: SNAPSHOT, retainedRevisions: 1 });
  const taken = { n1: new Set(), n2: new Set(), n3: new Set() };
  for (let i = 0; i < 250; i++) {
    await group.write({ f: 'put', key: 'k', value: 'x'.repeat(3000) });
    for (const [id, indexes] of Object.entries(taken))
      indexes.add(group.cluster.world.machine(id).process.handler.group.status().snapshotIndex);
  }
  const [, ...all] = [...new Set(Object.values(taken).flatMap((each) => [...each]))].sort((a, b) => a - b);
  // 0 is no snapshot. No index occurs twice, and every node has one per 1.5 intervals.
  expect(all.length).toBe(Object.values(taken).reduce((sum, { size }) => sum + size - 1, 0));
  for (const { size } of Object.values(taken)) expect(size - 1).toBeGreaterThanOrEqual(3);
  for (const [i, index] of all.slice(1).entries()) expect(index - all[i]).toBeGreaterThanOrEqual(8);
});
