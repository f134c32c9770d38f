/** The state of all databases, as numbers that alerts can watch. */
import { isTerminating, type KubeObject, ofKind } from './api/objects.ts';
import { type Backup, type DatabaseCluster, KIND } from './databases.ts';

export function databaseMetrics(objects: readonly KubeObject[], nowMs: number): Record<string, number> {
  const live = objects.filter((object) => !isTerminating(object));
  const clusters = ofKind<DatabaseCluster>(live, KIND.cluster);
  const backups = ofKind<Backup>(live, KIND.backup).filter(({ status }) => status?.phase === 'Complete');
  return {
    unreadyDatabases: clusters.filter(({ status }) => status?.conditions?.[0]?.status !== 'True').length,
    backupOverdueSeconds: Math.max(0, ...clusters.map((each) => overdueSeconds(each, backups, nowMs))),
  };
}

/** How long ago the next scheduled backup should have been complete; not positive if none is due. */
function overdueSeconds(cluster: DatabaseCluster, complete: readonly Backup[], nowMs: number): number {
  const { metadata, spec } = cluster;
  if (spec?.backups === undefined) return 0;
  const own = complete.filter(
    (each) => each.spec?.database === metadata.name && each.metadata.namespace === metadata.namespace,
  );
  const createdMs = (object: KubeObject) => new Date(object.metadata.creationTimestamp).getTime();
  const latestMs = Math.max(createdMs(cluster), ...own.map(createdMs));
  return Math.floor((nowMs - latestMs) / 1000) - spec.backups.everySeconds;
}
