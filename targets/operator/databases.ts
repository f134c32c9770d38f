/** Types of the objects that make up a database. `definitions.ts` documents the spec fields. */
import type { KubeObject } from './api/objects.ts';

export const DOMAIN = 'databases.faultline.dev';
export const GROUP = `${DOMAIN}/v1` as const;
/** Label on all of a database's objects. Its value is the database's name. */
export const DATABASE_LABEL = `${DOMAIN}/database` as const;
/** Keeps a deleted database until all its pods have stopped, so that its name is safe to reuse. */
export const FINALIZER = `${DOMAIN}/members` as const;

export const KIND = {
  cluster: 'DatabaseCluster',
  backup: 'DatabaseBackup',
  migration: 'SchemaMigration',
  pod: 'Pod',
  claim: 'PersistentVolumeClaim',
  budget: 'PodDisruptionBudget',
  secret: 'Secret',
  service: 'Service',
  lease: 'Lease',
  event: 'Event',
  definition: 'CustomResourceDefinition',
} as const;

export type ClusterSpec = {
  readonly size: number;
  readonly version: string;
  readonly storage: string;
  readonly secretRevision: number;
  readonly replaceAfterSeconds: number;
  readonly rollBackAfterSeconds: number;
  readonly paused?: boolean;
  readonly deletionProtection?: boolean;
  readonly restoreFrom?: string;
  readonly backups?: { readonly everySeconds: number; readonly keep: number };
  readonly migrations?: readonly ColumnChange[];
};

export type Condition = {
  readonly type: string;
  readonly status: 'True' | 'False';
  readonly reason?: string;
  readonly message?: string;
  readonly observedGeneration?: number;
  readonly lastTransitionTime?: string;
};

/** The user-facing status, and all of the operator's persistent state. */
export type ClusterStatus = {
  /** The bootstrap voters, all of which must agree to form the cluster. */
  readonly founders?: readonly string[];
  readonly isFounded?: boolean;
  /** The desired members, those leaving that may still be voters, and the lowest ordinal not yet assigned. */
  readonly members?: readonly string[];
  readonly leaving?: readonly string[];
  readonly nextOrdinal?: number;
  /** The last version on which all members were ready, and one that failed to start (empty if none). */
  readonly version?: string;
  readonly failedVersion?: string;
  /** The backup to restore from, whether the restore is done, and why it failed. */
  readonly source?: string;
  readonly isRestored?: boolean;
  readonly restoreTrouble?: string;
  readonly observedGeneration?: number;
  readonly readyMembers?: number;
  readonly conditions?: readonly Condition[];
};

export type DatabaseCluster = KubeObject<ClusterSpec, ClusterStatus>;

export type Budget = KubeObject<{
  readonly minAvailable: number;
  readonly selector: { readonly matchLabels: Readonly<Record<string, string>> };
}>;

/** A backup's location in the vault. */
export type Stored = { readonly location: string; readonly pieces: number; readonly bytes: number };

/** `Complete` once the whole backup is durable and has been read back. Until then `message` says why not. */
export type BackupStatus = Partial<Stored> & {
  readonly phase?: 'Waiting' | 'Complete';
  readonly failures?: number;
  readonly message?: string;
};

export type Backup = KubeObject<{ readonly database: string }, BackupStatus>;

/** The change from a table's previous version to this one. Without `to`, the column is dropped. */
export type ColumnChange = {
  readonly table: string;
  readonly version: number;
  readonly from: string;
  readonly to?: string;
  readonly multiplyBy: number;
  readonly backup?: string;
};

export type MigrationProgress = {
  readonly phase: 'Waiting' | 'Backfilling' | 'WaitingForReaders' | 'Contracting' | 'Complete' | 'Refused';
  readonly message: string;
};

/** `databaseUid` is recorded because a database restored from an older backup needs the migration again. */
export type MigrationStatus = Partial<MigrationProgress> & {
  readonly databaseUid?: string;
  readonly observedGeneration?: number;
};

export type Migration = KubeObject<ColumnChange & { readonly database: string }, MigrationStatus>;

export type Lease = KubeObject<{
  readonly holderIdentity: string;
  readonly leaseTransitions: number;
  readonly renewTime: string;
}>;

/** The name of the database that an object is or belongs to, or an empty string. */
export function databaseOf({ kind, metadata, spec }: KubeObject): string {
  if (kind === KIND.cluster) return metadata.name;
  const isRequest = kind === KIND.backup || kind === KIND.migration;
  return isRequest ? String(spec?.database) : (metadata.labels?.[DATABASE_LABEL] ?? '');
}

/** All members that are voters or may become voters. */
export function rosterOf({ status = {} }: DatabaseCluster): readonly string[] {
  return [...(status.members ?? []), ...(status.leaving ?? [])];
}

/** Whether it is being deleted and has no deletion protection. */
export function isBeingDeleted({ metadata, spec }: DatabaseCluster): boolean {
  return metadata.deletionTimestamp !== undefined && spec!.deletionProtection !== true;
}

/** Whether it still has to be restored from its source backup. */
export function isUnrestored({ status = {} }: DatabaseCluster): boolean {
  return status.source !== undefined && status.isRestored !== true;
}
