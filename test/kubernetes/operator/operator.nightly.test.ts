/**
 * The operator and its members in real pods, from the manifests in docker/kubernetes and the image `control`.
 * The tests are the consecutive steps of one database's life.
 */
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { ResultPromise } from 'execa';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { checkLinearizable, type TimedOperation } from '../../../src/api/checkers.ts';
import { DATABASE_LABEL, type DatabaseCluster, GROUP } from '../../../targets/operator/databases.ts';
import { leaderOf, memberOf } from '../../../targets/operator/members.ts';
import { loadControlImage } from '../cluster/images.ts';
import { CAN_RUN, type ConfinedCluster, titled, useCluster } from '../cluster/index.ts';
import { Load, snapshot } from './load.ts';

const MANIFESTS = 'docker/kubernetes/operator';
const IMAGE = 'local.invalid/faultline';
const STEP_MS = 900_000;
const EVENTUALLY = { timeout: 420_000, interval: 2000 };
/** A line for each change of a pod: its name, its restarts, and how its container has ended. */
const POD_LINE = '{.metadata.name} {.status..restartCount} {.status..terminated.reason}{"\\n"}';
/** Enough for a verdict. With the default, the checker would spend minutes on a smaller witness. */
const STEPS_MAX = 200_000;
const namespace = `operator-${randomUUID().slice(0, 8)}`;

describe.runIf(CAN_RUN)(titled('the operator on a real kubelet'), { timeout: STEP_MS }, () => {
  let cluster: ConfinedCluster;
  let load: Load;
  let podWatch: ResultPromise | undefined;
  const rows: Record<string, Record<string, number>> = {};

  const kubectl = (args: string, input?: string | object) =>
    cluster.kubectl(`-n ${namespace} ${args}`, input);
  const apply = (kind: string, name: string, spec: object) =>
    kubectl('apply -f -', { apiVersion: GROUP, kind, metadata: { name }, spec });
  const patch = (spec: object) => kubectl(`patch db db --type=merge -p ${JSON.stringify({ spec })}`);
  const members = async () =>
    JSON.parse(await kubectl(`get pods -l ${DATABASE_LABEL} -o json`)).items.map(memberOf);
  const deleteOperator = () => kubectl('delete pod -l app=database-operator');
  const verdictOf = (history: TimedOperation[]) => checkLinearizable('kv', history, { stepsMax: STEPS_MAX });

  const untilPhase = (object: string, phase: string) =>
    expect
      .poll(() => kubectl(`get ${object} -o jsonpath={.status}`), EVENTUALLY)
      .toContain(`"phase":"${phase}"`);

  const untilReason = (reason: string) =>
    vi.waitFor(async () => {
      const { metadata, status } = JSON.parse(await kubectl('get db db -o json')) as DatabaseCluster;
      expect(status?.conditions).toMatchObject([{ reason, observedGeneration: metadata.generation }]);
    }, EVENTUALLY);

  async function deleteLeader(): Promise<void> {
    const name = await vi.waitUntil(async () => leaderOf(await members())?.name, EVENTUALLY);
    await kubectl(`delete pod ${name}`);
  }

  /** Beside the registers, one client adds rows, none of which may be lost. */
  async function underLoad(action: () => Promise<unknown>): Promise<void> {
    await load.during(action, async () => {
      const euros = Object.keys(rows).length;
      await load.call('rows', { f: 'put', key: `rows/bills/${euros}`, value: { euros } });
      rows[`rows/bills/${euros}`] = { euros };
    });
    expect(await load.list('rows/')).toEqual(rows);
    expect(verdictOf(load.history)).toMatchObject({ valid: true });
  }

  async function startClients(): Promise<Load> {
    await kubectl(`run clients --image=${IMAGE}:1 --overrides={"spec":{"terminationGracePeriodSeconds":0}}`);
    await kubectl('wait --for=condition=Ready --timeout=5m pod/clients');
    const source = readFileSync(new URL('./clients.mjs', import.meta.url), 'utf8');
    const command = ['node', '--input-type=module', '--eval', source];
    return new Load(cluster.spawnKubectl(['-n', namespace, 'exec', '-i', 'clients', '--', ...command]));
  }

  beforeAll(async () => {
    cluster = await useCluster();
    await loadControlImage(cluster.images, [`${IMAGE}:1`, `${IMAGE}:2`]);
    await kubectl(`create namespace ${namespace}`);
    await kubectl(`label namespace ${namespace} pod-security.kubernetes.io/enforce=baseline`);
    podWatch = cluster.spawnKubectl(['-n', namespace, 'get', 'pods', '--watch', `-o=jsonpath=${POD_LINE}`]);
    await kubectl(`apply --validate=strict -f ${MANIFESTS}/definitions.yaml`);
    await kubectl(`wait --for=condition=Established --timeout=2m -f ${MANIFESTS}/definitions.yaml`);
    const manifests = readFileSync(`${MANIFESTS}/operator.yaml`, 'utf8');
    await kubectl('apply --validate=strict -f -', manifests.replaceAll(/(?<=image[:,] )faultline/g, IMAGE));
    load = await startClients();
  }, STEP_MS);

  afterAll(async () => {
    podWatch?.kill();
    await load?.close();
    await kubectl('delete db --all --timeout=2m');
    await kubectl(`delete namespace ${namespace}`);
  }, STEP_MS);

  it("accepts the suite's Job, and rejects an invalid database", async () => {
    await kubectl('create --validate=strict --dry-run=server -f docker/kubernetes/night.yaml');
    await expect(apply('DatabaseCluster', 'db', { size: 0, version: '1' })).rejects.toThrow('spec.size');
  });

  it('creates a database, and scales it up', async () => {
    await apply('DatabaseCluster', 'db', { size: 1, version: '1', rollBackAfterSeconds: 3 });
    await untilReason('AsWanted');
    await underLoad(async () => {
      await kubectl('scale db db --replicas=3');
      await untilReason('AsWanted');
    });
    expect(await kubectl('get db db --no-headers')).toMatch(/^db +3 +3 +1 +AsWanted/);
  });

  it('upgrades it, although its own pod and that of the leader are deleted midway', async () => {
    const versions = async () => (await members()).map(({ version }) => version);
    await underLoad(async () => {
      await patch({ version: '2' });
      await expect.poll(versions, { ...EVENTUALLY, interval: 500 }).toContain('2');
      await deleteOperator();
      expect(await versions()).toContain('1');
      await deleteLeader();
      await untilReason('AsWanted');
    });
    expect(await versions()).toEqual(['2', '2', '2']);
  });

  it('rolls back a version that cannot be pulled, and rotates the secret', async () => {
    const keys = async () => JSON.parse(atob(await kubectl('get secret db-keys -o jsonpath={.data.keys}')));
    const before = await keys();
    await underLoad(async () => {
      await patch({ version: '3-missing' });
      await untilReason('RolledBack');
      await patch({ version: '2', secretRevision: 2 });
      await untilReason('AsWanted');
    });
    expect((await keys()).accepted).not.toContain(before.shown);
  });

  it('migrates a table', async () => {
    const change = { table: 'bills', version: 1, from: 'euros', to: 'cents', multiplyBy: 100 };
    await apply('SchemaMigration', 'cents', { database: 'db', ...change });
    await untilPhase('schemamigration/cents', 'Complete');
    for (const [key, { euros }] of Object.entries(rows)) rows[key] = { cents: 100 * euros! };
    expect(await load.list('rows/')).toEqual(rows);
  });

  const backup = { start: 0, end: 0, before: {}, after: {} };

  it('backs it up under load, while pods are deleted', async () => {
    backup.before = await load.registers();
    await load.during(async () => {
      await load.untilWritten(20);
      backup.start = performance.now();
      const request = apply('DatabaseBackup', 'monday', { database: 'db' });
      await Promise.all([request, deleteOperator(), deleteLeader()]);
      await untilPhase('databasebackup/monday', 'Complete');
      backup.end = performance.now();
      await load.untilWritten(20);
      await untilReason('AsWanted');
    });
    backup.after = await load.registers();
    expect(verdictOf(load.history)).toMatchObject({ valid: true });
  });

  it('deletes it with all its objects', async () => {
    await kubectl('delete db db');
    const owned = `get pods,pvc,secrets,services,pdb -l ${DATABASE_LABEL} -o name`;
    await expect.poll(() => kubectl(owned), EVENTUALLY).toBe('');
  });

  it('restores a state that it had during the backup, while pods are deleted', async () => {
    await apply('DatabaseCluster', 'db', { size: 3, version: '2', restoreFrom: 'monday' });
    await expect.poll(members, EVENTUALLY).toHaveLength(3);
    // The next operator has only what the backups' volume holds.
    await Promise.all([deleteOperator(), deleteLeader()]);
    await untilReason('AsWanted');
    expect(await load.list('rows/')).toEqual(rows);

    const restored = await load.registers();
    const asBackup = (state: object) =>
      verdictOf([...load.history, snapshot(state, backup.start, backup.end)]);
    expect(asBackup(restored)).toMatchObject({ valid: true });
    // The same check rejects an earlier state and a later one.
    expect([backup.before, backup.after].map((state) => asBackup(state).valid)).toEqual([false, false]);

    const now = performance.now();
    const initial = Object.entries(restored).map((value) => ({ f: 'put', value, start: now, end: now }));
    load.history.splice(0, Infinity, ...initial);
    await load.during(async () => {
      await deleteLeader();
      await load.untilWritten(20);
    });
    expect(verdictOf(load.history)).toMatchObject({ valid: true });
  });

  it('made no forbidden or invalid request, and no container crashed or had to be killed', async () => {
    for (const account of ['database-operator', 'database-member']) {
      const requests = cluster.requestsOf(namespace, account);
      expect(requests).not.toEqual([]);
      expect(requests.filter((each) => [400, 401, 403, 422].includes(each.responseStatus!.code))).toEqual([]);
    }
    podWatch!.kill();
    const lines = String((await podWatch!).stdout).split('\n');
    expect(lines).toContain('db-0 0 Completed');
    expect(lines.filter((line) => / [1-9]|Error/.test(line))).toEqual([]);
  });
});
