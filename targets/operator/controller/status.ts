/** Computes a database's status. Users and automation that waits on it rely on it, so it must be accurate. */
import { isTerminating, timeOf } from '../api/objects.ts';
import { type ClusterStatus, isBeingDeleted, isUnrestored, rosterOf } from '../databases.ts';
import type { Member } from '../members.ts';
import { areKeysSettled } from './rotation.ts';
import type { Observed } from './steps.ts';
import { isDowngrade, isRolledBack, versionFor } from './versions.ts';

type ConditionReason = readonly [reason: string, message: string];

export function statusOf(seen: Observed): ClusterStatus {
  const { cluster, nowMs } = seen;
  const {
    status: old = {},
    metadata: { generation: observedGeneration },
  } = cluster;
  // A removed member's pod can stay terminating for as long as its node is lost.
  const members = seen.members.filter(
    ({ name, isTerminating }) => !isTerminating || rosterOf(cluster).includes(name),
  );
  const inProgress = memberObstacle(seen, members);
  const obstacle = clusterObstacle(seen) ?? inProgress ?? dataObstacle(seen) ?? specObstacle(seen);
  const [reason, message] = obstacle ?? converged(seen);
  const status = obstacle === null ? 'True' : 'False';
  const [before] = old.conditions ?? [];
  const lastTransitionTime = before?.status === status ? before.lastTransitionTime! : timeOf(nowMs);
  return {
    ...old,
    ...(inProgress === null && { version: versionFor(cluster) }),
    observedGeneration,
    readyMembers: members.filter(({ isReady }) => isReady).length,
    conditions: [{ type: 'Ready', status, reason, message, observedGeneration, lastTransitionTime }],
  };
}

function clusterObstacle({ cluster, slots }: Observed): ConditionReason | null {
  const { paused, size } = cluster.spec!;
  if (paused) return ['Paused', 'reconciliation is suspended until spec.paused is unset'];
  if (isBeingDeleted(cluster)) return ['Deleting', 'its members are ending'];
  if (isTerminating(cluster))
    return ['DeletionBlocked', 'deletion is pending until spec.deletionProtection is unset'];
  return size > slots ? ['TooLarge', `at most ${slots} members fit: lower spec.size`] : null;
}

function memberObstacle({ cluster }: Observed, members: readonly Member[]): ConditionReason | null {
  const { size } = cluster.spec!;
  const version = versionFor(cluster);
  const failing = members.find(({ isFailing }) => isFailing);
  const unready = members.filter(({ isReady }) => !isReady).map(({ name }) => name);
  const count = members.filter((each) => each.version === version).length;
  if (failing !== undefined)
    return ['MemberFailing', `${failing.name} does not start with version ${failing.version}: see its pod`];
  if (members.length !== size)
    return ['Scaling', `${members.length} members are there, and ${size} are wanted`];
  if (
    !members.every(({ name }) => cluster.status?.members?.includes(name)) ||
    rosterOf(cluster).length !== size
  )
    return ['Scaling', 'members are coming and leaving'];
  if (count < size) return ['Upgrading', `${count} of ${size} members have version ${version}`];
  return unready.length > 0 ? ['MembersNotReady', `not ready: ${unready.join(', ')}`] : null;
}

function dataObstacle(seen: Observed): ConditionReason | null {
  const { source, restoreTrouble } = seen.cluster.status ?? {};
  if (restoreTrouble !== undefined)
    return [
      'RestoreFailed',
      `${source}: ${restoreTrouble}; delete this database, and make it from another backup`,
    ];
  if (!isUnrestored(seen.cluster))
    return areKeysSettled(seen) ? null : ['ChangingSecret', 'not all members have the latest keys'];
  if (seen.source?.status?.phase !== 'Complete')
    return ['WaitingForBackup', `there is no complete backup ${source}`];
  return ['Restoring', `the backup ${source} is being restored`];
}

/** The database is healthy, but part of the spec was refused or rolled back. */
function specObstacle({ cluster }: Observed): ConditionReason | null {
  const { version, restoreFrom } = cluster.spec!;
  const kept = `all members have ${versionFor(cluster)}`;
  if (isRolledBack(cluster))
    return ['RolledBack', `version ${version} does not start, so ${kept}: change spec.version`];
  if (isDowngrade(cluster))
    return ['DowngradeRefused', `version ${version} cannot read the data, so ${kept}: change spec.version`];
  if (restoreFrom === undefined || restoreFrom === cluster.status?.source) return null;
  return [
    'RestoreRefused',
    'spec.restoreFrom applies only at creation: create a new database from the backup',
  ];
}

function converged({ cluster }: Observed): ConditionReason {
  const { size, version } = cluster.spec!;
  const advice =
    size % 2 === 0 ? `; ${size - 1} would survive as many failures, as a majority is needed` : '';
  return ['AsWanted', `${size} of ${size} members have version ${version}${advice}`];
}
