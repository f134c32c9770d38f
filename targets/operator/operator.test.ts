/** The operator's behaviour as its users see it, including invalid specs. */
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { scaled } from '../../test/tiers.ts';
import { type DatabaseCluster, KIND } from './databases.ts';
import { keysIn } from './keys.ts';
import { leaderOf, votersOf } from './members.ts';
import { keysOfTable } from './schema/tables.ts';
import { FAST, TestKubernetes } from './testing/test-kubernetes.ts';

/** Divides the default size of a backup's files, and the size of the values that fill them. */
const SHRINK = scaled(16, 1);

let kube: TestKubernetes;

const rows = () => kube.transact([{ f: 'range', prefix: 'rows/' }]);
const versions = async () => (await kube.members()).map(({ version }) => version);
const chunksOn = (node: string) =>
  kube.cluster.world
    .machine(node)
    .storage!.list()
    .filter((file) => file.startsWith('backup-'));

beforeEach(async () => {
  kube = new TestKubernetes(undefined, { ...FAST, backupChunkBytes: (1 << 20) / SHRINK });
  await kube.declare({ size: 3, version: '2', replaceAfterSeconds: 2, rollBackAfterSeconds: 1 });
  await kube.transact([{ f: 'put', key: 'rows/bills/0', value: { euros: 3 } }]);
});

afterEach(async () => expect(await kube.violations()).toEqual([]));

describe('versions', () => {
  it('roll out one member at a time, with the leader last', async () => {
    const { name } = leaderOf(await kube.members())!;
    await kube.declare({ version: '3' });
    const stops = (await kube.events()).filter((event) => event.includes('is stopped'));
    expect(stops).toHaveLength(3);
    expect(stops[2]).toBe(`${name} is stopped: it is to have version 3`);
  });

  it('that fail to start affect one member, and are rolled back', async () => {
    expect(await kube.declare({ version: '3-broken' }, 'RolledBack')).toContain('3-broken does not start');
    expect(await versions()).toEqual(['2', '2', '2']);
    expect((await kube.events()).filter((event) => event.endsWith('pod with version 3-broken'))).toHaveLength(
      1,
    );
    await kube.declare({ version: '3' });
  });

  it('cannot be downgraded', async () => {
    expect(await kube.declare({ version: '1.9' }, 'DowngradeRefused')).toContain('cannot read the data');
    expect(await versions()).toEqual(['2', '2', '2']);
  });
});

describe('members', () => {
  it('on nodes that never come back are replaced', async () => {
    kube.cluster.faults.process.kill(['n2', 'n4']);
    await kube.until<DatabaseCluster>(KIND.cluster, 'db', (db) => db!.status!.members!.includes('db-4'));
    await kube.declare({ version: '3' });
    expect(votersOf(await kube.members())).toEqual(['db-0', 'db-2', 'db-4']);
    expect(await kube.events()).toContain('db-1 has not been ready for 2 s, and is replaced');
    expect(await rows()).toEqual([{ euros: 3 }]);
  });

  it('are not replaced for downtime during a loss of quorum', async () => {
    kube.cluster.faults.process.kill(['n2', 'n3']);
    await kube.advance(8000);
    kube.cluster.faults.process.start(['n2', 'n3']);
    await kube.declare({});
    expect(votersOf(await kube.members())).toEqual(['db-0', 'db-1', 'db-2']);
  });

  it('of an even number cause a warning, and too many are rejected', async () => {
    expect(await kube.declare({ size: 2 })).toContain('1 would survive as many failures');
    expect(await kube.declare({ size: 7 }, 'TooLarge')).toBe('at most 5 members fit: lower spec.size');
  });

  it('get a new secret without an election', async () => {
    const keys = async () => keysIn(await kube.get(KIND.secret, 'db-keys'))!;
    const [old, { term }] = [await keys(), leaderOf(await kube.members())!];
    await kube.declare({ secretRevision: 2 });
    await kube.advance(2000);
    expect((await keys()).accepted).not.toContain(old.shown);
    expect(leaderOf(await kube.members())!.term).toBe(term);
  });
});

it('a paused database is not reconciled, and a protected one survives deletion', async () => {
  await kube.declare({ paused: true, version: '3', deletionProtection: true }, 'Paused');
  await kube.advance(2000);
  expect(await versions()).toEqual(['2', '2', '2']);
  await kube.delete(KIND.definition, 'databaseclusters.databases.faultline.dev');
  await kube.delete(KIND.cluster, 'db');
  await kube.declare({ paused: false }, 'DeletionBlocked');
  await kube.advance(2000);
  expect(await rows()).toEqual([{ euros: 3 }]);
  await kube.apply(KIND.cluster, 'db', { deletionProtection: false });
  await kube.until(KIND.cluster, 'db', (db) => db === undefined);
  for (const kind of [KIND.pod, KIND.claim, KIND.secret, KIND.service, KIND.budget])
    expect(await kube.list(kind)).toEqual([]);
});

describe('backups', () => {
  it('are taken on schedule, and old ones are pruned with their files', async () => {
    await kube.declare({ backups: { everySeconds: 1, keep: 2 } });
    await kube.advance(5000);
    await kube.declare({ backups: { everySeconds: 1_000_000, keep: 2 } });
    await kube.advance(1000);
    expect((await kube.events()).filter((event) => event.endsWith('bytes')).length).toBeGreaterThan(4);
    expect(await kube.list(KIND.backup)).toHaveLength(2);
    expect(chunksOn('n1')).toHaveLength(2);
  });

  it.each([
    [4, 'AsWanted', 'have version 2'],
    [5, 'RestoreFailed', 'monday: piece 2 of 3 is missing or damaged; delete this database'],
  ])('with %i of 5 replicas corrupted: %s', async (corrupted, reason, message) => {
    for (let i = 0; i < 25; i++)
      await kube.transact([{ f: 'put', key: `big/${i}`, value: 'x'.repeat(100_000 / SHRINK) }]);
    await kube.request(KIND.backup, { name: 'monday' });
    await kube.destroy();
    for (const node of kube.cluster.nodes.slice(0, corrupted))
      kube.cluster.world.machine(node).storage!.file(chunksOn(node)[1]!)!.write(500, Uint8Array.of(0), true);
    expect(await kube.declare({ size: 1, version: '2', restoreFrom: 'monday' }, reason)).toContain(message);
    if (reason === 'AsWanted') expect(await rows()).toEqual([{ euros: 3 }]);
  });

  it('cannot be restored into an existing database, or taken of a missing one', async () => {
    await kube.declare({ restoreFrom: 'monday' }, 'RestoreRefused');
    expect(await kube.request(KIND.backup, { name: 'x', database: 'bd' }, 'Waiting')).toContain(
      'there is no database bd',
    );
  });
});

describe('a migration', () => {
  const CHANGE = { table: 'bills', version: 1, from: 'euros', to: 'cents', multiplyBy: 100 };
  const CENTS = { name: 'cents', ...CHANGE };

  it('serves both versions for as long as the old one has a reader', async () => {
    const key = `${keysOfTable('bills').readers(0)}shop`;
    const keys = [key, ...Array.from({ length: 250 }, (_, i) => `rows/bills/${i}`)];
    await kube.transact(keys.map((each) => ({ f: 'put', key: each, value: { euros: 3 } })));
    await kube.request(KIND.migration, CENTS, 'WaitingForReaders');
    await kube.advance(2000);
    expect(await rows()).toEqual(Array(250).fill({ euros: 3, cents: 300 }));
    await kube.transact([{ f: 'delete', key }]);
    await kube.request(KIND.migration, CENTS);
    expect(await rows()).toEqual(Array(250).fill({ cents: 300 }));
  });

  it('that is irreversible waits for a backup', async () => {
    const drop = { name: 'drop', table: 'bills', version: 1, from: 'euros' };
    expect(await kube.request(KIND.migration, drop, 'Waiting')).toContain('dropping euros is irreversible');
    expect(await rows()).toEqual([{ euros: 3 }]);
    await kube.request(KIND.backup, { name: 'before' });
    await kube.request(KIND.migration, { ...drop, backup: 'before' });
    expect(await rows()).toEqual([{}]);
  });

  it('skips no version, and applies none twice', async () => {
    const later = { name: 'later', table: 'bills', version: 2, from: 'cents', to: 'amount' };
    expect(await kube.request(KIND.migration, later, 'Waiting')).toBe('bills has to come to version 1 first');
    await kube.declare({ migrations: [CHANGE, { ...CHANGE, backup: 'twice' }] });
    await kube.request(KIND.migration, later);
    await kube.request(KIND.migration, { ...CENTS, multiplyBy: 10 }, 'Refused');
    expect(await rows()).toEqual([{ amount: 300 }]);
  });
});
