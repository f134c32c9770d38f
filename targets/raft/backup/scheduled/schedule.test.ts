import { expect, it } from 'vitest';
import { inOrder } from '../../../../src/index.ts';
import { TestCluster } from '../../../shared/testing/test-cluster.ts';
import raft from '../../index.ts';
import { RaftNode } from '../../node.ts';

const NODES = ['n1', 'n2', 'n3'];

/** Backups are taken once a second, from about 0.5 s. */
async function clusterOf(settings = {}, nodes = NODES.length) {
  const disks = {};
  const program = (env) => {
    disks[env.id] = env.disk;
    return new RaftNode(env);
  };
  const sim = new TestCluster(
    { ...raft, program, clients: { ctl: raft.operator } },
    { nodes, workload: 'ctl', settings: { backupIntervalMs: 1000, backupIncrementals: 2, ...settings } },
  );
  const ctl = async (f, ...args) => (await sim.client('n1')(f, '', args)).value;
  const names = async () => (await ctl('backups')).map(({ name }) => name.replace(/n1\/backup-|00000/g, ''));
  const count = (event) => sim.logs.filter((line) => line.startsWith('n1') && line.includes(event)).length;
  const untilTaken = async (more = 1) => {
    const goal = count('backup-taken') + more;
    for (let i = 0; i < 200 && count('backup-taken') < goal; i++) await sim.advance(50);
    await sim.advance(50);
  };
  const corrupt = (file) =>
    disks.n1.size(file, (_, bytes) => {
      disks.n1.write(file, bytes - 3, Uint8Array.of(255, 255));
      disks.n1.sync(file, () => {});
    });
  return { sim, ctl, names, count, corrupt, untilTaken, disks, faults: sim.cluster.faults };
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
  // The damage must be beyond the header, which is read before each attempt.
  await ctl('put', 'key', 'x'.repeat(1000));
  await untilTaken(4);
  const { bytes } = (await ctl('backups')).at(-1);
  disks.n1.write('backup-000002', bytes - 3, Uint8Array.of(255, 255));
  await untilTaken();
  expect([await names(), count('does not restore')]).toEqual([['1', '1-1', '1-2', '3'], 1]);
});

it('does not count a backup that was damaged while the node was down, and replaces it at once', async () => {
  const { sim, names, count, corrupt, untilTaken, faults } = await clusterOf({ backupIntervalMs: 3_600_000 });
  await untilTaken();
  await sim.advance(2000);
  corrupt('backup-000001');
  await sim.advance(100);
  await faults.process.kill(NODES);
  await faults.process.start(['n1']);
  await sim.advance(1000);
  expect([sim.status('n1').backupsDamaged, count('backup-damaged')]).toEqual([1, 1]);
  expect(sim.status('n1').backupAgeSeconds).toBeLessThanOrEqual(1);
  await faults.process.start(['n2', 'n3']);
  await untilTaken();
  expect([await names(), sim.status('n1').backupsDamaged]).toEqual([['2'], 0]);
});

it('replaces a last backup that it finds damaged long before the next is due', async () => {
  const { sim, ctl, names, corrupt, untilTaken } = await clusterOf({ backupIntervalMs: 3_600_000 });
  await untilTaken();
  corrupt('backup-000001');
  await sim.advance(100);
  expect(await ctl('backups')).toMatchObject([{ kind: 'damaged' }]);
  await sim.advance(31_000);
  expect(await names()).toEqual(['2']);
});

it('does not delete an older good chain for one that was damaged after its last use', async () => {
  const { names, corrupt, untilTaken } = await clusterOf({ backupsRetained: 2, backupIncrementals: 0 });
  await untilTaken(2);
  corrupt('backup-000002');
  await untilTaken();
  expect(await names()).toEqual(['1', '3']);
});

it('keeps the good part of a chain until it expires, and dates its last good backup by it', async () => {
  const { sim, ctl, names, corrupt, untilTaken } = await clusterOf({ backupsRetained: 2 });
  await untilTaken(6);
  corrupt('backup-000002-000001');
  await sim.advance(100);
  expect((await ctl('backups')).slice(3)).toMatchObject([
    { kind: 'full' },
    { kind: 'damaged', reason: expect.stringContaining('corrupt') },
    { kind: 'damaged', reason: 'it builds on backup-000002-000001, which is damaged' },
  ]);
  expect(sim.status('n1').backupAgeSeconds).toBeGreaterThan(2);
  await untilTaken();
  expect(await names()).toEqual(['1', '1-1', '1-2', '2', '2-1', '2-2', '3']);
  await untilTaken(3);
  expect(await names()).toEqual(['3', '3-1', '3-2', '4']);
});

it.each([
  ['missing', (disk) => disk.remove('backup-000001'), 'it builds on backup-000001, which is missing'],
  ['empty', (disk) => disk.truncate('backup-000001', 0), 'not a raft backup'],
  ['zeroed', (disk) => disk.write('backup-000001', 0, new Uint8Array(4096)), 'not a raft backup'],
  ['truncated', (disk) => disk.truncate('backup-000001', 70), 'truncated'],
  ['incremental', (disk) => disk.rename('backup-000001-000001', 'backup-000001'), 'another chain'],
])('lists a chain as damaged if its full backup is %s', async (_, damage, reason) => {
  const { ctl, untilTaken, disks } = await clusterOf();
  await untilTaken(2);
  damage(disks.n1);
  const listed = await ctl('backups');
  expect(new Set(listed.map(({ kind }) => kind))).toEqual(new Set(['damaged']));
  expect(listed[0].reason).toContain(reason);
});

it('keeps taking backups, and deletes none, if one cannot be read', async () => {
  const { names, untilTaken, disks } = await clusterOf({ backupIncrementals: 0 });
  await untilTaken();
  const readPart = disks.n1.readPart.bind(disks.n1);
  disks.n1.readPart = (file, offset, length, done) =>
    readPart(file, offset, length, (...result) =>
      file === 'backup-000001' ? done('EIO', new Uint8Array(0)) : done(...result),
    );
  await untilTaken();
  expect(await names()).toEqual(['1', '2']);
});

it('verifies a backup without changing the store', async () => {
  const { sim, ctl, corrupt, untilTaken } = await clusterOf();
  await untilTaken(2);
  await ctl('put', 'key', 'live');
  const file = await ctl('backup');
  await ctl('put', 'key', 'later');
  const { index } = (await ctl('backups'))[1];
  expect(await ctl('verify', 'n1/backup-000001-000001')).toMatchObject({ index });
  expect((await ctl('verify', file)).revision).toBe(1);
  expect(await ctl('get', 'key')).toBe('later');
  corrupt('backup-000001');
  await sim.advance(100);
  await expect(ctl('verify', 'n1/backup-000001-000001')).rejects.toThrow(/^n1\/backup-000001: .*corrupt/);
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

it('finds a damaged backup within an hour, while no backup is due', async () => {
  const { sim, ctl, corrupt, untilTaken } = await clusterOf({ backupIntervalMs: 86_400_000 }, 1);
  await untilTaken();
  await ctl('put', 'key', 1);
  corrupt('backup-000001');
  const reports = () => sim.logs.filter((line) => line.includes('backup-damaged'));
  await sim.advance(3_500_000);
  expect(reports()).toEqual([]);
  await sim.advance(100_000);
  expect(reports()).toEqual([expect.stringContaining('backup-000001')]);
});
