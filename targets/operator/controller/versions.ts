/** Selects the version to run: the one in the spec, unless it is a downgrade or was rolled back. */
import type { DatabaseCluster } from '../databases.ts';
import { type NextStep, type Observed, statusUpdate } from './steps.ts';

/** An older major version cannot read the data written by a newer one. */
export function isDowngrade({ spec, status }: DatabaseCluster): boolean {
  return Number.parseInt(spec!.version, 10) < Number.parseInt(status?.version ?? '0', 10);
}

export function isRolledBack({ spec, status }: DatabaseCluster): boolean {
  return spec!.version === status?.failedVersion;
}

export function versionFor(cluster: DatabaseCluster): string {
  return isDowngrade(cluster) || isRolledBack(cluster) ? cluster.status!.version! : cluster.spec!.version;
}

/** Only a failure to start triggers a rollback: a member that is merely unready may be partitioned. */
export function rollback({ cluster, members, unhealthyMs }: Observed): NextStep {
  const { version: wanted, rollBackAfterSeconds } = cluster.spec!;
  const { version: proven = wanted, failedVersion = '' } = cluster.status!;
  if (failedVersion !== '')
    return failedVersion === wanted ? null : statusUpdate(cluster, { failedVersion: '' });
  const failed = members.find(
    ({ name, version, isFailing }) =>
      version === wanted && isFailing && (unhealthyMs.get(name) ?? 0) >= 1000 * rollBackAfterSeconds,
  );
  if (failed === undefined || proven === wanted) return null;
  const message = `${failed.name} does not start with version ${wanted}: back to ${proven}`;
  return statusUpdate(
    cluster,
    { failedVersion: wanted },
    { reason: 'RollingBack', message, isWarning: true },
  );
}
