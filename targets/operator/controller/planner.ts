/**
 * What an operator does next for a database: one step, decided from nothing but what is there. It has no
 * memory, so it does not matter where an earlier operator stopped; and as each step is a value, every one can
 * be tried out by itself. In which order things are done is the order of the questions in `next`.
 *
 * Members are never taken away while the others are no majority: the API server has the last word in that, by
 * the disruption budget, as what is seen here may be outdated.
 */
import { majorityOf } from '../../../src/index.ts';
import { isGoing, isSame, type NewObject } from '../api/objects.ts';
import { type DatabaseCluster, FINALIZER, isDoomed, isUnrestored, rosterOf } from '../databases.ts';
import { type Member, memberNames, memberOfClaim, votersOf } from '../members.ts';
import { nextMigration } from './migrations.ts';
import { budgetFor, claimFor, podFor, serviceFor } from './parts.ts';
import { isMajorityReady, rosterChange } from './roster.ts';
import { keyChange } from './rotation.ts';
import { nextBackup } from './schedule.ts';
import { statusOf } from './status.ts';
import { type Found, noted, type Observed, type Step } from './steps.ts';
import { rollback, versionFor } from './versions.ts';

export class Planner {
  next(seen: Observed): Found {
    if (seen.cluster.spec!.paused) return this.tell(seen);
    if (isDoomed(seen.cluster)) return this.tell(seen) ?? this.end(seen);
    return (
      this.begin(seen) ??
      this.takeBack(seen) ??
      keyChange(seen) ??
      rollback(seen) ??
      rosterChange(seen) ??
      this.protect(seen) ??
      this.addVolume(seen) ??
      this.addMember(seen) ??
      this.clearPod(seen) ??
      this.clearVolume(seen) ??
      this.careForData(seen) ??
      this.tell(seen) ??
      this.shrink(seen) ??
      this.grow(seen) ??
      this.upgrade(seen)
    );
  }

  /** Who the first members are is written down before any of them runs: all of them must agree on it. */
  protected begin({ cluster, members, places, service }: Observed): Found {
    const { status = {}, spec, metadata } = cluster;
    const { finalizers = [] } = metadata;
    if (!finalizers.includes(FINALIZER) && !isGoing(cluster))
      return withFinalizers(cluster, [...finalizers, FINALIZER]);
    if (status.founders === undefined) {
      const founders = memberNames(metadata.name, Math.min(spec!.size, places));
      const source = spec!.restoreFrom === undefined ? {} : { source: spec!.restoreFrom };
      return noted(cluster, { founders, members: founders, nextOrdinal: founders.length, ...source });
    }
    if (service === undefined) return { kind: 'create', object: serviceFor(cluster) };
    return status.isFounded !== true && votersOf(members).length > 0
      ? noted(cluster, { isFounded: true })
      : null;
  }

  /** Its other parts go by themselves when it has gone. */
  protected end({ cluster, members }: Observed): Found {
    const { finalizers = [] } = cluster.metadata;
    const left = members.find((each) => !each.isGoing);
    if (left !== undefined) return stopped('delete', left, 'the database is deleted');
    if (members.length > 0 || !finalizers.includes(FINALIZER)) return null;
    return withFinalizers(
      cluster,
      finalizers.filter((each) => each !== FINALIZER),
    );
  }

  /** That all is as wanted is taken back before anything is done about it. */
  protected takeBack(seen: Observed): Found {
    const [said] = seen.cluster.status?.conditions ?? [];
    return said?.status === 'True' || said?.reason === 'RolledBack' ? this.tell(seen) : null;
  }

  protected tell(seen: Observed): Found {
    const status = statusOf(seen);
    return isSame(status, seen.cluster.status) ? null : noted(seen.cluster, status);
  }

  protected protect(seen: Observed): Found {
    const { cluster, budget } = seen;
    const minAvailable = this.readyMin(seen);
    if (budget === undefined) return { kind: 'create', object: budgetFor(cluster, minAvailable) };
    if (budget.spec!.minAvailable === minAvailable) return null;
    return { kind: 'replace', part: 'spec', object: { ...budget, spec: { ...budget.spec, minAvailable } } };
  }

  /**
   * So many of the others must be ready when a member is restarted. Of one or two they never are a majority.
   */
  protected readyMin({ cluster }: Observed): number {
    const { length } = rosterOf(cluster);
    return Math.min(majorityOf(length), cluster.spec!.size <= 2 ? length - 1 : length);
  }

  protected addVolume({ cluster, claims }: Observed): Found {
    const member = rosterOf(cluster).find((each) => !claims.some((claim) => memberOfClaim(claim) === each));
    return member === undefined ? null : { kind: 'create', object: claimFor(cluster, member) };
  }

  protected addMember(seen: Observed): Found {
    const name = rosterOf(seen.cluster).find((each) => !seen.members.some((member) => member.name === each));
    if (name === undefined) return null;
    const message = `${name} has a new pod with version ${versionFor(seen.cluster)}`;
    return { kind: 'create', object: this.pod(seen, name), news: { reason: 'MemberStarted', message } };
  }

  protected pod(seen: Observed, name: string): NewObject {
    return podFor(seen, { name, version: versionFor(seen.cluster) });
  }

  /** No matter for the budget: who has left, or does not run, is missed by nobody. */
  protected clearPod({ cluster, members }: Observed): Found {
    for (const member of members.filter((each) => !each.isGoing)) {
      const { name, pod, version, isFailing } = member;
      if (!rosterOf(cluster).includes(name)) return stopped('delete', member, 'it has left the database');
      if (isFailing && version !== versionFor(cluster))
        return stopped('delete', member, `version ${version} does not start`);
      if (pod.status?.phase === 'Failed' || pod.status?.phase === 'Succeeded')
        return stopped('delete', member, 'its node has given it up');
    }
    return null;
  }

  /** What a member had goes when it has left for good. */
  protected clearVolume({ cluster, members, claims }: Observed): Found {
    const used = [...rosterOf(cluster), ...members.map(({ name }) => name)];
    const object = claims.find((claim) => !used.includes(memberOfClaim(claim)) && !isGoing(claim));
    return object === undefined ? null : { kind: 'delete', object };
  }

  protected careForData(seen: Observed): Found {
    const { cluster, members, source, busy } = seen;
    if (!isMajorityReady(members)) return null;
    if (!isUnrestored(cluster)) return nextBackup(seen) ?? nextMigration(seen);
    const isPossible = source?.status?.phase === 'Complete' && cluster.status!.restoreTrouble === undefined;
    return isPossible && !busy.has(cluster.metadata.uid) ? { kind: 'restore', object: cluster } : null;
  }

  /**
   * Who shall leave gives back the vote where the others can do without; also who got one by a late request.
   */
  protected shrink({ cluster, members }: Observed): Found {
    const voters = votersOf(members);
    const strays = voters.filter((each) => !rosterOf(cluster).includes(each));
    const isSpare = (name: string) =>
      isMajorityReady(
        members,
        voters.filter((each) => each !== name),
      );
    const member = [...(cluster.status!.leaving ?? []), ...strays].find(isSpare);
    return member === undefined || !isMajorityReady(members) ? null : { kind: 'retire', member };
  }

  protected grow({ cluster, members }: Observed): Found {
    const voters = votersOf(members);
    const running = members
      .filter((each) => each.hasReported && !each.isGoing && !each.isFailing)
      .map(({ name }) => name);
    const member = cluster.status!.members!.find((each) => running.includes(each) && !voters.includes(each));
    return member === undefined || !isMajorityReady(members) ? null : { kind: 'join', member };
  }

  /** One at a time, and who leads comes last: so the office changes hands once. */
  protected upgrade({ cluster, members: all }: Observed): Found {
    const version = versionFor(cluster);
    const members = all.filter(({ name }) => rosterOf(cluster).includes(name));
    const old = members.filter((each) => each.version !== version);
    const unready = members.filter(({ isReady }) => !isReady);
    const isCalm =
      members.length === cluster.status!.members!.length && !members.some((each) => each.isGoing);
    if (!isCalm || old.length === 0 || unready.length > 1 || unready.some((each) => !old.includes(each)))
      return null;
    const next = unready[0] ?? old.sort((a, b) => a.term - b.term)[0]!;
    return stopped('evict', next, `it is to have version ${version}`);
  }
}

function stopped(kind: 'evict' | 'delete', { name, pod }: Member, why: string): Step {
  return { kind, object: pod, news: { reason: 'MemberStopped', message: `${name} is stopped: ${why}` } };
}

function withFinalizers(cluster: DatabaseCluster, finalizers: readonly string[]): Step {
  return {
    kind: 'replace',
    part: 'spec',
    object: { ...cluster, metadata: { ...cluster.metadata, finalizers } },
  };
}
