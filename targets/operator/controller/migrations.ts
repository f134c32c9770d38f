/** Selects the next migration. Progress is stored in the database itself: see `../schema/migrator.ts`. */
import { isSame } from '../api/objects.ts';
import { type DatabaseCluster, GROUP, KIND, type Migration, type MigrationProgress } from '../databases.ts';
import { type NextStep, type Observed, statusUpdate } from './steps.ts';

export function nextMigration(seen: Observed): NextStep {
  const { cluster, migrations, busy } = seen;
  const open = migrations.filter((each) => !isOver(each, cluster));
  for (const object of open) {
    const { table, version } = object.spec!;
    if (
      busy.has(object.metadata.uid) ||
      open.some(({ spec }) => spec!.table === table && spec!.version < version)
    )
      continue;
    const obstacle = whyIrreversible(object, seen);
    const step: NextStep =
      obstacle === null
        ? { kind: 'migrate', object }
        : progressNote(object, cluster, { phase: 'Waiting', message: obstacle });
    if (step !== null) return step;
  }
  return listed(seen);
}

function isOver({ metadata, status = {} }: Migration, cluster: DatabaseCluster): boolean {
  const isCurrent =
    status.databaseUid === cluster.metadata.uid && status.observedGeneration === metadata.generation;
  return isCurrent && (status.phase === 'Complete' || status.phase === 'Refused');
}

/** Why the migration would be irreversible, or null. A dropped column can be recovered only from a backup. */
function whyIrreversible({ spec }: Migration, { backups }: Observed): string | null {
  const { from, to, multiplyBy, backup } = spec!;
  if (to === from) return `changing ${from} in place is irreversible: give spec.to another name`;
  if (multiplyBy === 0) return 'multiplying by 0 is irreversible: change spec.multiplyBy';
  const isSaved = backups.some(
    ({ metadata, status }) => metadata.name === backup && status?.phase === 'Complete',
  );
  if (to !== undefined || isSaved) return null;
  return `dropping ${from} is irreversible: name a complete backup of the database in spec.backup`;
}

/** Returns null if the status is already up to date. */
export function progressNote(
  migration: Migration,
  cluster: DatabaseCluster,
  progress: MigrationProgress,
): NextStep {
  const status = {
    ...progress,
    databaseUid: cluster.metadata.uid,
    observedGeneration: migration.metadata.generation,
  };
  const event = progress.phase === 'Complete' ? { reason: 'Migrated', message: progress.message } : undefined;
  return isSame(status, migration.status) ? null : statusUpdate(migration, status, event);
}

/** Creates or updates a SchemaMigration for each entry in the database's spec. */
function listed({ cluster, migrations }: Observed): NextStep {
  const { name: database, namespace } = cluster.metadata;
  // Of two entries for one version the last wins; otherwise they would overwrite each other forever.
  const byName = new Map(
    cluster.spec!.migrations?.map((each) => [`${database}.${each.table}.${each.version}`, each]),
  );
  for (const [name, change] of byName) {
    const spec = { database, ...change };
    const old = migrations.find(({ metadata }) => metadata.name === name);
    if (old === undefined)
      return {
        kind: 'create',
        object: { apiVersion: GROUP, kind: KIND.migration, metadata: { name, namespace }, spec },
      };
    if (!isSame(old.spec, spec)) return { kind: 'replace', part: 'spec', object: { ...old, spec } };
  }
  return null;
}
