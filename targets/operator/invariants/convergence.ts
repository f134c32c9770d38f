/** What the operator and the kubelets must achieve once they are left alone. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { isSame } from '../api/objects.ts';
import { FUTURE_BACKUP } from '../clients/background/vault.ts';
import { type Backup, type DatabaseCluster, databaseOf, KIND, type Migration } from '../databases.ts';
import { memberOf, type Pod } from '../members.ts';
import type { OperatorNode } from '../node.ts';
import type { Changes } from './changes.ts';
import {
  awaitsRestore,
  brokenPromise,
  currentPhase,
  isComplete,
  isDeleted,
  isFinished,
  isReversible,
  isScheduled,
  type Promises,
  predecessors,
} from './facts.ts';

type Cluster = ObservedCluster<OperatorNode>;
type Monitor = InvariantMonitor<OperatorNode>;

const TRANSIENT: readonly string[] = [
  'Deleting',
  'Scaling',
  'Upgrading',
  'MembersNotReady',
  'Restoring',
  'ChangingSecret',
];
const QUIET_MS = 1000;

/** Separate monitors, since scheduled backups may keep the goals from being met at one instant. */
export function convergence(cluster: Cluster, changes: Changes): Monitor[] {
  const goal = (invariant: string, promises: () => readonly Promises[]): Monitor => ({
    eventually() {
      const broken = promises().map(brokenPromise).find(Boolean);
      if (broken !== undefined) cluster.fail({ invariant, message: `a goal is unmet: ${broken}`, nodes: [] });
    },
  });
  const databases = () => changes.ofKind<DatabaseCluster>(KIND.cluster);
  const serving = () => databases().filter((each) => isServing(each, changes));
  return [
    goal('reconciled', () => databases().map((each) => settled(each, cluster, changes))),
    goal('reconciled', () => serving().map((each) => backedUp(each, changes))),
    goal('reconciled', () => serving().flatMap((each) => migrated(each, changes))),
    goal('reconciled', () => [orphansExplained(changes)]),
    goal('drained', () => [containersAndVolumes(cluster, changes)]),
    goal('drained', vaultCleared(cluster, changes, serving)),
    goal('drained', quiet(cluster)),
  ];
}

function partsOf<T extends Backup | Migration | Pod>(
  changes: Changes,
  kind: string,
  { metadata }: DatabaseCluster,
): T[] {
  return changes.ofKind<T>(kind).filter((each) => databaseOf(each) === metadata.name);
}

/** Faults can destroy a small database for good. Whether they may is for the workload's checkers to judge. */
function isHealthy(database: DatabaseCluster, changes: Changes): boolean {
  return partsOf<Pod>(changes, KIND.pod, database).every((pod) => memberOf(pod).isReady);
}

function isServing(database: DatabaseCluster, changes: Changes): boolean {
  const { spec, status } = database;
  const isActive = !spec!.paused && !isDeleted(database) && !awaitsRestore(database);
  return isActive && status?.version !== undefined && isHealthy(database, changes);
}

function settled(database: DatabaseCluster, { isFaultFree }: Cluster, changes: Changes): Promises {
  const { name, generation } = database.metadata;
  const { reason = '', observedGeneration } = database.status?.conditions?.[0] ?? {};
  return {
    [`the status of database ${name} must reflect its latest spec`]: observedGeneration === generation,
    [`database ${name} must leave the transient state ${reason}`]:
      !TRANSIENT.includes(reason) || !(isFaultFree || isHealthy(database, changes)),
  };
}

function backedUp(database: DatabaseCluster, changes: Changes): Promises {
  const { metadata, spec } = database;
  const backups = partsOf<Backup>(changes, KIND.backup, database);
  const { length } = backups.filter(isScheduled);
  return {
    [`every backup of database ${metadata.name} must complete`]: backups.every(isComplete),
    [`database ${metadata.name} must keep 1 to ${spec!.backups?.keep} scheduled backups, but has ${length}`]:
      spec!.backups === undefined || (length > 0 && length <= spec!.backups.keep),
  };
}

function migrated(database: DatabaseCluster, changes: Changes): Promises[] {
  const { metadata, spec } = database;
  const all = partsOf<Migration>(changes, KIND.migration, database);
  const backups = partsOf<Backup>(changes, KIND.backup, database);
  const exists = (change: object) =>
    all.some((each) => isSame(each.spec, { ...change, database: metadata.name }));
  const progress = all.map((migration): Promises => {
    const earlier = predecessors(migration, all);
    if (!earlier.every((each) => isFinished(each, database))) return {};
    const { name } = migration.metadata;
    const isWaiting = currentPhase(migration, database) === 'Waiting';
    const isDue =
      isReversible(migration, backups) && earlier.filter(isComplete).length === migration.spec!.version - 1;
    return {
      [`the migration ${name} must finish, unless it waits for a precondition`]:
        isFinished(migration, database) || (isWaiting && !isDue),
    };
  });
  return [
    {
      [`each migration in the spec of database ${metadata.name} must be created`]: (
        spec!.migrations ?? []
      ).every(exists),
    },
    ...progress,
  ];
}

function orphansExplained(changes: Changes): Promises {
  const names = changes.ofKind(KIND.cluster).map(databaseOf);
  const requests = [...changes.ofKind(KIND.backup), ...changes.ofKind(KIND.migration)];
  return {
    'a backup or migration of a missing database must get a status': requests.every(
      (each) => each.status !== undefined || names.includes(databaseOf(each)),
    ),
  };
}

/** Volumes are swept when the claims change, so a disk error can leave one behind for long. */
function containersAndVolumes({ nodes, isFaultFree }: Cluster, changes: Changes): Promises {
  // An abandoned conformance scenario can leave a pod of no database, which has no volume to start on.
  const pods = changes.ofKind<Pod>(KIND.pod).filter(({ metadata }) => metadata.labels !== undefined);
  const claims = changes.ofKind(KIND.claim).map(({ metadata }) => metadata.uid);
  const volumes = nodes
    .flatMap((node) => [...node.files().keys()])
    .filter((name) => name.startsWith('volume-'));
  return {
    'each kubelet must run exactly the pods that are bound to its node': nodes.every(
      ({ id, program }) =>
        program === null || program.status().pods === pods.filter(({ spec }) => spec?.nodeName === id).length,
    ),
    'a volume without a claim must be deleted':
      !isFaultFree || volumes.every((name) => claims.some((uid) => name.includes(uid))),
  };
}

/** The vault is swept when a backup changes, so this needs a schedule. */
function vaultCleared(
  { nodes }: Cluster,
  changes: Changes,
  serving: () => readonly DatabaseCluster[],
): () => Promises[] {
  const files = () =>
    nodes.flatMap((node) => [...node.files().keys()]).filter((name) => name.startsWith('backup-'));
  let initial: readonly string[] | undefined;
  return () => {
    initial ??= files().filter((name) => !name.startsWith(FUTURE_BACKUP));
    const locations = changes.ofKind<Backup>(KIND.backup).map(({ status }) => `${status?.location}-`);
    const left = files().find(
      (name) => initial!.includes(name) && !locations.some((each) => name.startsWith(each)),
    );
    const isSwept = serving().some(({ spec }) => spec!.backups !== undefined);
    return [
      { [`the file ${left}, which belongs to no backup, must be deleted`]: left === undefined || !isSwept },
    ];
  };
}

/** A write that is rejected or changes nothing takes a log entry, but no revision. */
function quiet(cluster: Cluster): () => Promises[] {
  let [wasted, sinceMs] = [Number.NaN, 0];
  return () => {
    const leader = cluster.nodes.find(({ program }) => program?.apiGroup.isLeader)?.program;
    if (!leader) return [];
    const now = leader.apiGroup.lastApplied - leader.registry.revision;
    if (now !== wasted) [wasted, sinceMs] = [now, cluster.timeMs];
    return [
      {
        'API writes that are rejected or change nothing must stop':
          cluster.timeMs - sinceMs >= QUIET_MS || !cluster.isFaultFree,
      },
    ];
  };
}
