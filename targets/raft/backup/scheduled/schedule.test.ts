import { expect, it } from 'vitest';
import { inOrder } from '../../../../src/index.ts';
import { TestCluster } from '../../../shared/testing/test-cluster.ts';
import raft from '../../index.ts';
import { RaftNode } from '../../node.ts';

const NODES = ['n1', 'n2', 'n3'];

/** Backups are taken once a second, from about 0.5 s. */
async function clusterOf(settings = {}) {
  const disks = {};
  const program = (env) => {
    disks[env.id] = env.disk;
    return new RaftNode(env);
  };
  const sim = new TestCluster(
    { ...raft, program, clients: { ctl: raft.operator } },
    { workload: 'ctl', settings: { backupIntervalMs: 1000, backupIncrementals: 2, ...settings } },
  );
  const ctl = async (f, ...args) => (await sim.client('n1')(f, '', args)).value;
  const names = async () => (await ctl('backups')).map(({ name }) => name.replace(/n1\/backup-|00000/g, ''));
  const count = (event) => sim.logs.filter((line) => line.startsWith('n1') && line.includes(event)).length;
  const untilTaken = async (more = 1) => {
    const goal = count('backup-taken') + more;
    for (let i = 0; i < 200 && count('backup-taken') < goal; i++) await sim.advance(50);
    await sim.advance(50);
  };
  return { sim, ctl, names, count, untilTaken, disks, faults: sim.cluster.faults };
}

it('takes full and incremental backups, retains the newest chains, and restores any of them', async () => {
  const { sim, ctl, names, untilTaken } = await clusterOf({ backupsRetained: 2 });
  await untilTaken();
  for (let value = 2; value <= 8; value++) {
    await ctl('put', 'key', value);
    await untilTaken();
  }
  expect(await names()).toEqual(['2', '2-1', '2-2', '3', '3-1']);
  const listed = await ctl('backups');
  expect(listed.map(({ kind }) => kind).slice(0, 2)).toEqual(['full', 'incremental']);
  expect(sim.status('n1').backupAgeSeconds).toBeLessThan(1);
  for (const at of [2, 0]) {
    await ctl('restore', listed[at].name);
    expect(await ctl('get', 'key')).toBe(4 + at);
  }
  expect((await ctl('backups', 'n3'))[0].name).toMatch(/^n3\/backup-/);
});

it('keeps the last good backup through an outage, and its age through a restart', async () => {
  const { sim, names, untilTaken, faults } = await clusterOf({ backupsRetained: 1, backupIncrementals: 0 });
  await untilTaken(2);
  await faults.process.kill(NODES);
  await sim.advance(3000);
  await faults.process.start(['n1']);
  await sim.advance(6000);
  expect(await names()).toEqual(['2']);
  expect(sim.status('n1')).toMatchObject({ backupFailures: 3, backupIntervalSeconds: 1 });
  expect(sim.status('n1').backupAgeSeconds).toBeGreaterThan(8);
  await faults.process.start(['n2', 'n3']);
  await untilTaken();
  expect(await names()).toEqual(['3']);
});

it('replaces a chain that no longer restores, and does not count it as retained', async () => {
  const { ctl, names, count, untilTaken, disks } = await clusterOf({ backupsRetained: 2 });
  await untilTaken(4);
  const { bytes } = (await ctl('backups')).at(-1);
  disks.n1.write('backup-000002', bytes - 3, Uint8Array.of(255, 255));
  await untilTaken();
  expect([await names(), count('does not restore')]).toEqual([['1', '1-1', '1-2', '3'], 1]);
});

it('takes a full backup if the log has been compacted', async () => {
  const { ctl, names, untilTaken } = await clusterOf({ snapshotEntries: 4, trailingEntries: 0 });
  await untilTaken();
  for (let value = 0; value < 12; value++) await ctl('put', 'key', value);
  await untilTaken();
  expect(await names()).toEqual(['1', '2']);
});

it('keeps the backups of a group that has lost all its data, which restore into the new one', async () => {
  const { sim, ctl, names, untilTaken, disks, faults } = await clusterOf({ backupsRetained: 1 });
  await untilTaken();
  await ctl('put', 'key', 'old');
  await untilTaken();
  for (const disk of Object.values(disks))
    disk.list((_, files) => {
      const lost = files.filter((file) => !file.startsWith('backup'));
      inOrder(
        [...lost.map((file) => (next) => disk.remove(file, next)), (next) => disk.syncDir(next)],
        () => {},
      );
    });
  await sim.advance(100);
  await faults.process.kill(NODES);
  await faults.process.start(NODES);
  await untilTaken(4);
  expect([await names(), await ctl('get', 'key')]).toEqual([['1', '1-1', '3'], null]);
  await ctl('restore', 'n1/backup-000001-000001');
  expect(await ctl('get', 'key')).toBe('old');
});

it.each([
  [['restore', 'monday'], '"monday" is neither @FILE nor a name that "backups" lists'],
  [['restore', 'n1/log-000001.open'], 'is neither @FILE nor a name'],
  [['restore', 'n7/backup-000001'], 'n7'],
  [['restore', 'n1/backup-000009'], 'n1 has no backup-000009'],
  [['restore', 'n1/backup-000001', 'n1/backup-000001-000001'], 'restore takes files or one name'],
  [['backups', 'n3'], 'n3 did not respond within 10 s'],
])('rejects %j', async (args, message) => {
  const { ctl, faults } = await clusterOf({ backupIntervalMs: 0 });
  await faults.process.kill(['n3']);
  await expect(ctl(...args)).rejects.toThrow(message);
});
