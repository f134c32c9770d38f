/** The preconditions of each kind of reconcile step, and the situations that call for a step. */
import type { KubeObject } from '../api/objects.ts';
import type { NextStep, Observed, Step } from '../controller/steps.ts';
import { type Backup, type DatabaseCluster, FINALIZER, KIND, rosterOf } from '../databases.ts';
import { keysIn } from '../keys.ts';
import { type Member, memberOf, memberOfClaim, type Pod, slotOf } from '../members.ts';
import {
  awaitsRestore,
  hasQuorum,
  isComplete,
  isDeleted,
  isFinished,
  isReversible,
  isScheduled,
  type Promises,
  predecessors,
  reportedVoters,
  targetVersion,
} from './facts.ts';

export function stepPromises(seen: Observed, step: NextStep): Promises {
  const { cluster, members } = seen;
  const object = step !== null && 'object' in step ? (step.object as KubeObject) : undefined;
  const isOwnUpdate = step?.kind === 'replace' && object!.kind === KIND.cluster;
  const isReport = step === null || (isOwnUpdate && step.part === 'status');
  const isHeld = ({ metadata }: KubeObject) => metadata.finalizers?.includes(FINALIZER) === true;
  if (cluster.spec!.paused) return { 'a paused database is left alone': isReport };
  if (isDeleted(cluster) && !cluster.spec!.deletionProtection)
    return {
      'a deleted database is released once its pods are gone':
        isReport || (step.kind === 'delete' ? !isDeleted(object!) : members.length === 0 && !isHeld(object!)),
    };
  if (!isHeld(cluster) && !isDeleted(cluster))
    return { 'the finalizer comes first': isOwnUpdate && isHeld(object!) };
  if (step === null) return whenIdle(seen);
  if (isOwnUpdate)
    return step.part === 'status'
      ? statusChange(seen, object as DatabaseCluster)
      : { 'the finalizer of a live or protected database stays': false };
  return 'member' in step ? voteChange(seen, step.kind, step.member) : objectStep(seen, step);
}

function isUnhealthyFor({ unhealthyMs }: Observed, name: string, seconds: number): boolean {
  return (unhealthyMs.get(name) ?? 0) >= 1000 * seconds;
}

/** A member that fails on an unproven version is not dead: its replacement would fail too. */
function deadMembers(seen: Observed): readonly string[] {
  const { spec, status = {} } = seen.cluster;
  if (!hasQuorum(seen.members) || (status.leaving ?? []).length > 0) return [];
  return seen.members
    .filter(({ isFailing, version }) => !isFailing || version === status.version)
    .map(({ name }) => name)
    .filter(
      (name) => status.members!.includes(name) && isUnhealthyFor(seen, name, spec!.replaceAfterSeconds),
    );
}

function isRollbackDue(seen: Observed): boolean {
  const { spec, status = {} } = seen.cluster;
  const hasFailed = ({ name, version, isFailing }: Member) =>
    isFailing && version === spec!.version && isUnhealthyFor(seen, name, spec!.rollBackAfterSeconds);
  return ![undefined, spec!.version].includes(status.version) && seen.members.some(hasFailed);
}

function isUseless({ cluster }: Observed, { name, pod, version, isFailing }: Member): boolean {
  const hasExited = ['Failed', 'Succeeded'].includes(pod.status?.phase ?? '');
  const isOutdated = isFailing && version !== targetVersion(cluster);
  return !isDeleted(pod) && (hasExited || isOutdated || !rosterOf(cluster).includes(name));
}

function whenIdle(seen: Observed): Promises {
  const { cluster, members, secret, service, budget } = seen;
  const { spec, status = {} } = cluster;
  return {
    'a database has its secret, service and budget': ![secret, service, budget].includes(undefined),
    'a dead member is replaced': !status.isFounded || deadMembers(seen).length === 0,
    'a version that does not start is rolled back':
      !isRollbackDue(seen) || status.failedVersion === spec!.version,
    'a failed version is forgotten with its spec': [undefined, '', spec!.version].includes(
      status.failedVersion,
    ),
    'a useless pod is deleted': !members.some((each) => isUseless(seen, each)),
  };
}

function statusChange(seen: Observed, { status: next = {} }: DatabaseCluster): Promises {
  const { cluster, members, slots } = seen;
  const { spec, status: old = {} } = cluster;
  if (old.members === undefined)
    return { 'the founders fit the spec': next.founders?.length === Math.min(spec!.size, slots) };
  const desired = old.members;
  const added = next.members!.find((each) => !desired.includes(each));
  const removed = desired.find((each) => !next.members!.includes(each));
  const unready = desired.filter((name) => !members.some((each) => each.name === name && each.isReady));
  const inUse = [...rosterOf(cluster), ...members.map(({ name }) => name)];
  const ordinal = Number(added?.split('-').at(-1));
  return {
    'a database is founded once it has a leader':
      next.isFounded === old.isFounded || reportedVoters(members).length > 0,
    'the founders stay until it is founded': old.isFounded === true || (added ?? removed) === undefined,
    'a member is added only if one is missing': added === undefined || desired.length < spec!.size,
    'a new member has a new name and a free slot':
      added === undefined ||
      (ordinal >= old.nextOrdinal! &&
        ordinal < next.nextOrdinal! &&
        inUse.every((each) => slotOf(each, slots) !== ordinal % slots)),
    'a member leaves only if it is surplus or dead, an unready one first':
      removed === undefined ||
      (desired.length > spec!.size
        ? removed === (unready.at(-1) ?? desired.at(-1))
        : deadMembers(seen).includes(removed)),
    'only a version that does not start is rolled back':
      !next.failedVersion || next.failedVersion === old.failedVersion || isRollbackDue(seen),
    'a failed version is remembered while the spec has it':
      old.failedVersion !== spec!.version || next.failedVersion === old.failedVersion,
  };
}

function voteChange({ cluster, members }: Observed, kind: 'join' | 'retire', name: string): Promises {
  const voters = reportedVoters(members);
  const member = members.find((each) => each.name === name);
  const others = voters.filter((each) => each !== name);
  return {
    'votes change only with a quorum': hasQuorum(members),
    'desired members join, and only others retire':
      cluster.status!.members!.includes(name) === (kind === 'join'),
    'a member joins once, when it runs':
      kind !== 'join' || (!voters.includes(name) && member?.hasReported === true && !member.isTerminating),
    'a retirement leaves a quorum': kind !== 'retire' || hasQuorum(members, others),
  };
}

function objectStep(seen: Observed, step: Step & { readonly object: unknown }): Promises {
  const { cluster, members, claims, backups, migrations, busy } = seen;
  const object = step.object as KubeObject;
  const job = {
    'a job runs once at a time, with a quorum': !busy.has(object.metadata.uid) && hasQuorum(members),
    'a restore comes before all other jobs': awaitsRestore(cluster) === (step.kind === 'restore'),
  };
  if (step.kind === 'restore') return { ...job, 'its source is complete': isComplete(seen.source) };
  if (step.kind === 'back-up') return { ...job, 'a backup is written once': !isComplete(step.object) };
  if (step.kind === 'migrate')
    return {
      ...job,
      'a migration is reversible': isReversible(step.object, backups),
      'migrations run once, in order':
        !isFinished(step.object, cluster) &&
        predecessors(step.object, migrations).every((each) => isFinished(each, cluster)),
    };
  if (object.kind === KIND.pod) return podStep(seen, step.kind, memberOf(object as Pod));
  if (object.kind === KIND.secret) return keyStep(seen, step, object);
  if (object.kind === KIND.backup) return scheduleStep(seen, step.kind, object as Backup);
  if (object.kind !== KIND.claim) return {};
  const name = memberOfClaim(object);
  const isUsed = rosterOf(cluster).includes(name) || members.some((each) => each.name === name);
  return {
    'a volume lives as long as its member':
      step.kind === 'create' ? isUsed && !claims.some((each) => memberOfClaim(each) === name) : !isUsed,
  };
}

function podStep(seen: Observed, kind: Step['kind'], member: Member): Promises {
  const { cluster, members, claims, budget } = seen;
  const roster = rosterOf(cluster);
  const version = targetVersion(cluster);
  if (kind === 'delete') return { 'only a useless pod bypasses the budget': isUseless(seen, member) };
  if (kind === 'create')
    return {
      'a pod has the target version': member.version === version,
      'a pod has a volume': claims.some((each) => memberOfClaim(each) === member.name),
    };
  // Without a budget for a majority, the rollout checker judges the eviction.
  if (2 * budget!.spec!.minAvailable <= roster.length) return {};
  const others = members.filter(({ name }) => name !== member.name && roster.includes(name));
  return {
    'an upgrade restarts only outdated members': member.version !== version && !member.isTerminating,
    'an upgrade waits for all other members':
      others.every(({ isReady }) => isReady) && others.length + 1 === cluster.status!.members!.length,
    'the leader is upgraded last':
      !member.isReady || others.every((each) => each.version === version || each.term >= member.term),
  };
}

function keyStep({ cluster, members, secret }: Observed, step: Step, object: KubeObject): Promises {
  const [old, next] = [keysIn(secret), keysIn(object)];
  if (step.kind === 'delete') return { 'only a malformed secret is deleted': old === undefined };
  const open = { 'a database is open once it is restored': next!.isOpen !== awaitsRestore(cluster) };
  if (old === undefined) return open;
  const hasLoaded = (name: string) => members.some((each) => each.name === name && each.stage === old.stage);
  return {
    'the stage of the keys increases': next!.stage > old.stage,
    'no member is shown a key that it rejects':
      old.accepted.includes(next!.shown) && next!.accepted.includes(old.shown),
    'each phase of a rotation waits for all members':
      next!.isOpen !== old.isOpen || rosterOf(cluster).every(hasLoaded),
    'a rotation begins only on request':
      next!.accepted.length <= old.accepted.length || old.revision !== cluster.spec!.secretRevision,
    'a rotation is reported when it ends':
      next!.accepted.length >= old.accepted.length || step.event !== undefined,
    'a rotation is not reported before it ends': next!.accepted.length === 1 || step.event === undefined,
  };
}

function scheduleStep({ cluster, backups, nowMs }: Observed, kind: Step['kind'], backup: Backup): Promises {
  const { everySeconds = 0, keep = Infinity } = cluster.spec!.backups ?? {};
  const { name, resourceVersion } = backup.metadata;
  const newer = backups.filter(({ metadata }) => Number(metadata.resourceVersion) > Number(resourceVersion));
  if (kind === 'delete')
    return {
      'only surplus scheduled backups are pruned':
        isScheduled(backup) && newer.filter(isScheduled).filter(isComplete).length >= keep,
    };
  return {
    'there is one backup per period':
      Math.abs(nowMs / 1000 - Number(name.split('-').at(-1))) <= everySeconds &&
      !backups.some(({ metadata }) => metadata.name === name),
  };
}
