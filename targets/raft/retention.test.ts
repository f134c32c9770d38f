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
