/** A database's status must name the first obstacle that exists, and say `Ready` only if there is none. */
import { statusOf } from '../controller/status.ts';
import type { Observed } from '../controller/steps.ts';
import { rosterOf } from '../databases.ts';
import { keysIn } from '../keys.ts';
import {
  awaitsRestore,
  hasQuorum,
  isComplete,
  isDeleted,
  isOlderMajor,
  type Promises,
  targetVersion,
} from './facts.ts';

export function statusPromises(seen: Observed): Promises {
  const { cluster, unhealthyMs } = seen;
  const { spec, status: old = {}, metadata } = cluster;
  const roster = rosterOf(cluster);
  const members = seen.members.filter(({ name, pod }) => roster.includes(name) || !isDeleted(pod));
  const keys = keysIn(seen.secret);
  const rollout = {
    MemberFailing: members.some(({ isFailing }) => isFailing),
    Scaling:
      [members, roster].some(({ length }) => length !== spec!.size) ||
      members.some(({ name }) => !old.members?.includes(name)),
    Upgrading: members.some(({ version }) => version !== targetVersion(cluster)),
    MembersNotReady: members.some(({ isReady }) => !isReady),
  };
  const obstacles = {
    Paused: spec!.paused,
    Deleting: isDeleted(cluster) && !spec!.deletionProtection,
    DeletionBlocked: isDeleted(cluster),
    TooLarge: spec!.size > seen.slots,
    ...rollout,
    RestoreFailed: old.restoreTrouble !== undefined,
    WaitingForBackup: awaitsRestore(cluster) && !isComplete(seen.source),
    Restoring: awaitsRestore(cluster),
    ChangingSecret:
      keys?.revision !== spec!.secretRevision ||
      !keys.isOpen ||
      keys.accepted.join() !== keys.shown ||
      roster.some((name) => !members.some((each) => each.name === name && each.stage === keys.stage)),
    RolledBack: old.failedVersion === spec!.version,
    DowngradeRefused: isOlderMajor(cluster),
    RestoreRefused: ![undefined, old.source].includes(spec!.restoreFrom),
  };
  const [reason] = Object.entries(obstacles).find(([, exists]) => exists) ?? ['AsWanted'];
  const status = statusOf(seen);
  const [before, now] = [old.conditions?.[0], status.conditions![0]!];
  const isRolledOut = !Object.values(rollout).includes(true);
  const isTimed = hasQuorum(seen.members);
  return {
    [`the reason is ${reason}, not ${now.reason}`]: now.reason === reason,
    'it is ready unless there is an obstacle': (now.status === 'True') === (reason === 'AsWanted'),
    'an even size is advised against':
      reason !== 'AsWanted' || now.message!.includes(`; ${spec!.size - 1} would`) === (spec!.size % 2 === 0),
    'it is about the current spec': now.observedGeneration === metadata.generation,
    'the ready members are counted': status.readyMembers === members.filter(({ isReady }) => isReady).length,
    'a version is proven once all members are ready on it':
      status.version === (isRolledOut ? targetVersion(cluster) : old.version),
    'the transition time is that of the last transition':
      before?.status === now.status
        ? now.lastTransitionTime === before.lastTransitionTime
        : Math.abs(new Date(now.lastTransitionTime!).getTime() - seen.nowMs) <= 1,
    'a member is unhealthy if it fails, or is not ready despite a quorum': seen.members.every(
      ({ name, isReady, isFailing }, _, all) =>
        unhealthyMs.has(name) === (!isReady && (isTimed || isFailing)) ||
        all.filter((each) => each.name === name).length > 1,
    ),
  };
}
