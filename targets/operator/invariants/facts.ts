/** What the monitors need to know about a database, derived independently of the planner. */
import type { KubeObject } from '../api/objects.ts';
import type { Backup, DatabaseCluster, Migration } from '../databases.ts';
import type { Member } from '../members.ts';

/** Promises by their wording, and whether each is kept. */
export type Promises = Readonly<Record<string, boolean>>;

export function brokenPromise(promises: Promises): string | undefined {
  return Object.keys(promises).find((each) => !promises[each]);
}

export function isDeleted({ metadata }: KubeObject<object, object>): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** The voters according to the leader of the highest term. */
export function reportedVoters(members: readonly Member[]): readonly string[] {
  return members.toSorted((a, b) => b.term - a.term)[0]?.voters ?? [];
}

export function hasQuorum(members: readonly Member[], voters = reportedVoters(members)): boolean {
  return 2 * members.filter(({ name, isReady }) => isReady && voters.includes(name)).length > voters.length;
}

export function awaitsRestore({ status }: DatabaseCluster): boolean {
  return status?.source !== undefined && !status.isRestored;
}

export function isComplete(request: Backup | Migration | undefined): boolean {
  return request?.status?.phase === 'Complete';
}

export function isScheduled({ metadata }: Backup): boolean {
  return Object.keys(metadata.labels ?? {}).some((label) => label.endsWith('/scheduled'));
}

/** Undefined unless the status is about this spec and this database. */
export function currentPhase({ metadata, status }: Migration, cluster: DatabaseCluster): string | undefined {
  const isCurrent = status?.observedGeneration === metadata.generation;
  return isCurrent && status.databaseUid === cluster.metadata.uid ? status.phase : undefined;
}

export function isFinished(migration: Migration, cluster: DatabaseCluster): boolean {
  return ['Complete', 'Refused'].includes(currentPhase(migration, cluster) ?? '');
}

export function predecessors({ spec }: Migration, all: readonly Migration[]): readonly Migration[] {
  return all.filter((each) => each.spec!.table === spec!.table && each.spec!.version < spec!.version);
}

export function isReversible({ spec }: Migration, backups: readonly Backup[]): boolean {
  const { from, to, multiplyBy, backup } = spec!;
  const isSaved = isComplete(backups.find(({ metadata }) => metadata.name === backup));
  return to !== from && multiplyBy !== 0 && (to !== undefined || isSaved);
}
