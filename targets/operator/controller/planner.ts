/**
 * Plans the next reconcile step for a database from the observed state alone. It is stateless, so it does not
 * matter where a previous operator stopped, and each step is a value that can be tested in isolation. The
 * order of the calls in `next` sets the priority. A member is never evicted unless the others are a majority.
 * The cache may be stale, so the API server enforces this through the disruption budget.
 */
import { majorityOf } from '../../../src/index.ts';
import { isSame, isTerminating, type NewObject } from '../api/objects.ts';
import { type DatabaseCluster, FINALIZER, isBeingDeleted, isUnrestored, rosterOf } from '../databases.ts';
import { type Member, memberNames, memberOfClaim, votersOf } from '../members.ts';
import { budgetFor, claimFor, podFor, serviceFor } from './manifests.ts';
import { nextMigration } from './migrations.ts';
import { isMajorityReady, rosterChange } from './roster.ts';
import { keyChange } from './rotation.ts';
import { nextBackup } from './schedule.ts';
import { statusOf } from './status.ts';
import { type NextStep, type Observed, type Step, statusUpdate } from './steps.ts';
import { rollback, versionFor } from './versions.ts';

export class Planner {
  next(seen: Observed): NextStep {
    if (seen.cluster.spec!.paused) return this.updateStatus(seen);
    if (isBeingDeleted(seen.cluster)) return this.updateStatus(seen) ?? this.finalize(seen);
    return (
      this.initialize(seen) ??
      this.retractStatus(seen) ??
      keyChange(seen) ??
      rollback(seen) ??
      rosterChange(seen) ??
      this.ensureBudget(seen) ??
      this.addVolume(seen) ??
      this.addMember(seen) ??
      this.deletePod(seen) ??
      this.deleteVolume(seen) ??
      this.nextDataJob(seen) ??
      this.updateStatus(seen) ??
      this.shrink(seen) ??
      this.grow(seen) ??
      this.upgrade(seen)
    );
  }

  /** Records the bootstrap voters before any member runs, because all of them must agree on that set. */
  protected initialize({ cluster, members, slots, service }: Observed): NextStep {
    const { status = {}, spec, metadata } = cluster;
    const { finalizers = [] } = metadata;
    if (!finalizers.includes(FINALIZER) && !isTerminating(cluster))
      return withFinalizers(cluster, [...finalizers, FINALIZER]);
    if (status.founders === undefined) {
      const founders = memberNames(metadata.name, Math.min(spec!.size, slots));
      const source = spec!.restoreFrom === undefined ? {} : { source: spec!.restoreFrom };
      return statusUpdate(cluster, { founders, members: founders, nextOrdinal: founders.length, ...source });
    }
    if (service === undefined) return { kind: 'create', object: serviceFor(cluster) };
    return status.isFounded !== true && votersOf(members).length > 0
      ? statusUpdate(cluster, { isFounded: true })
      : null;
  }

  /**
   * Finalizes a deleted database: stops its pods. Its other objects are garbage collected after it is gone.
   */
  protected finalize({ cluster, members }: Observed): NextStep {
    const { finalizers = [] } = cluster.metadata;
    const left = members.find((each) => !each.isTerminating);
    if (left !== undefined) return stopped('delete', left, 'the database is deleted');
    if (members.length > 0 || !finalizers.includes(FINALIZER)) return null;
    return withFinalizers(
      cluster,
      finalizers.filter((each) => each !== FINALIZER),
    );
  }

  /** Retracts a status that claims convergence before acting on any difference from the spec. */
  protected retractStatus(seen: Observed): NextStep {
    const [condition] = seen.cluster.status?.conditions ?? [];
    return condition?.status === 'True' || condition?.reason === 'RolledBack'
      ? this.updateStatus(seen)
      : null;
  }

  protected updateStatus(seen: Observed): NextStep {
    const status = statusOf(seen);
    return isSame(status, seen.cluster.status) ? null : statusUpdate(seen.cluster, status);
  }

  protected ensureBudget(seen: Observed): NextStep {
    const { cluster, budget } = seen;
    const minAvailable = this.readyMin(seen);
    if (budget === undefined) return { kind: 'create', object: budgetFor(cluster, minAvailable) };
    if (budget.spec!.minAvailable === minAvailable) return null;
    return { kind: 'replace', part: 'spec', object: { ...budget, spec: { ...budget.spec, minAvailable } } };
  }

  /**
   * How many other members must be ready when one restarts. With one or two members they cannot be a
   * majority.
   */
  protected readyMin({ cluster }: Observed): number {
    const { length } = rosterOf(cluster);
    return Math.min(majorityOf(length), cluster.spec!.size <= 2 ? length - 1 : length);
  }

  protected addVolume({ cluster, claims }: Observed): NextStep {
    const member = rosterOf(cluster).find((each) => !claims.some((claim) => memberOfClaim(claim) === each));
    return member === undefined ? null : { kind: 'create', object: claimFor(cluster, member) };
  }

  protected addMember(seen: Observed): NextStep {
    const name = rosterOf(seen.cluster).find((each) => !seen.members.some((member) => member.name === each));
    if (name === undefined) return null;
    const message = `${name} has a new pod with version ${versionFor(seen.cluster)}`;
    return { kind: 'create', object: this.pod(seen, name), event: { reason: 'MemberStarted', message } };
  }

  protected pod(seen: Observed, name: string): NewObject {
    return podFor(seen, { name, version: versionFor(seen.cluster) });
  }

  /**
   * Deletes pods that have left or are not running. This bypasses the budget, since they add no availability.
   */
  protected deletePod({ cluster, members }: Observed): NextStep {
    for (const member of members.filter((each) => !each.isTerminating)) {
      const { name, pod, version, isFailing } = member;
      if (!rosterOf(cluster).includes(name)) return stopped('delete', member, 'it has left the database');
      if (isFailing && version !== versionFor(cluster))
        return stopped('delete', member, `version ${version} does not start`);
      if (pod.status?.phase === 'Failed' || pod.status?.phase === 'Succeeded')
        return stopped('delete', member, 'its node has given it up');
    }
    return null;
  }

  /** Deletes a volume claim once its member has left for good and its pod is gone. */
  protected deleteVolume({ cluster, members, claims }: Observed): NextStep {
    const used = [...rosterOf(cluster), ...members.map(({ name }) => name)];
    const object = claims.find((claim) => !used.includes(memberOfClaim(claim)) && !isTerminating(claim));
    return object === undefined ? null : { kind: 'delete', object };
  }

  protected nextDataJob(seen: Observed): NextStep {
    const { cluster, members, source, busy } = seen;
    if (!isMajorityReady(members)) return null;
    if (!isUnrestored(cluster)) return nextBackup(seen) ?? nextMigration(seen);
    const isPossible = source?.status?.phase === 'Complete' && cluster.status!.restoreTrouble === undefined;
    return isPossible && !busy.has(cluster.metadata.uid) ? { kind: 'restore', object: cluster } : null;
  }

  /** Removes a leaving voter if the others keep a quorum. Also removes a voter added by a delayed request. */
  protected shrink({ cluster, members }: Observed): NextStep {
    const voters = votersOf(members);
    const strays = voters.filter((each) => !rosterOf(cluster).includes(each));
    const isRemovable = (name: string) =>
      isMajorityReady(
        members,
        voters.filter((each) => each !== name),
      );
    const member = [...(cluster.status!.leaving ?? []), ...strays].find(isRemovable);
    return member === undefined || !isMajorityReady(members) ? null : { kind: 'retire', member };
  }

  protected grow({ cluster, members }: Observed): NextStep {
    const voters = votersOf(members);
    const running = members
      .filter((each) => each.hasReported && !each.isTerminating && !each.isFailing)
      .map(({ name }) => name);
    const member = cluster.status!.members!.find((each) => running.includes(each) && !voters.includes(each));
    return member === undefined || !isMajorityReady(members) ? null : { kind: 'join', member };
  }

  /** Rolling update: one member at a time with the leader last, so that leadership moves only once. */
  protected upgrade({ cluster, members: all }: Observed): NextStep {
    const version = versionFor(cluster);
    const members = all.filter(({ name }) => rosterOf(cluster).includes(name));
    const old = members.filter((each) => each.version !== version);
    const unready = members.filter(({ isReady }) => !isReady);
    const isStable =
      members.length === cluster.status!.members!.length && !members.some((each) => each.isTerminating);
    if (!isStable || old.length === 0 || unready.length > 1 || unready.some((each) => !old.includes(each)))
      return null;
    const next = unready[0] ?? old.sort((a, b) => a.term - b.term)[0]!;
    return stopped('evict', next, `it is to have version ${version}`);
  }
}

function stopped(kind: 'evict' | 'delete', { name, pod }: Member, why: string): Step {
  return { kind, object: pod, event: { reason: 'MemberStopped', message: `${name} is stopped: ${why}` } };
}

function withFinalizers(cluster: DatabaseCluster, finalizers: readonly string[]): Step {
  return {
    kind: 'replace',
    part: 'spec',
    object: { ...cluster, metadata: { ...cluster.metadata, finalizers } },
  };
}
