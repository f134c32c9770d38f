/** The kinds of objects that a database is made of. `definitions.ts` says what the fields of a spec mean. */
import type { KubeObject } from './api/objects.ts';

export const DOMAIN = 'databases.faultline.dev';
export const GROUP = `${DOMAIN}/v1` as const;
/** On all that belongs to a database: its name. */
export const DATABASE_LABEL = `${DOMAIN}/database` as const;
/** Holds a database that is deleted until nothing of it runs, so that its name is free for another. */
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

/** Beside what it tells people, all that an operator has to remember. */
export type ClusterStatus = {
  /** The members that it begins with: all of them have to agree that it begins. */
  readonly founders?: readonly string[];
  readonly isFounded?: boolean;
  /** Who shall be there; who shall not, and may still have a vote; and the lowest number never given. */
  readonly members?: readonly string[];
  readonly leaving?: readonly string[];
  readonly nextOrdinal?: number;
  /** The last version with which all members were ready; and one that did not start. Empty: none. */
  readonly version?: string;
  readonly failedVersion?: string;
  /** The backup that it begins with, whether it has, and why it cannot. */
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

/** Where a backup lies in the vault. */
export type Stored = { readonly location: string; readonly pieces: number; readonly bytes: number };

/** Complete when all of it is durable, and was read again. `message`: why it is not. */
export type BackupStatus = Partial<Stored> & {
  readonly phase?: 'Waiting' | 'Complete';
  readonly failures?: number;
  readonly message?: string;
};

export type Backup = KubeObject<{ readonly database: string }, BackupStatus>;

/** What makes a version of a table of the one before it. Without `to` the column is dropped. */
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

/** `databaseUid`: a database that is made from an older backup has the migration still before it. */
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

/** The database that an object is, or is about; empty: none. */
export function databaseOf({ kind, metadata, spec }: KubeObject): string {
  if (kind === KIND.cluster) return metadata.name;
  const isRequest = kind === KIND.backup || kind === KIND.migration;
  return isRequest ? String(spec?.database) : (metadata.labels?.[DATABASE_LABEL] ?? '');
}

/** All that have a vote, or may get one. */
export function rosterOf({ status = {} }: DatabaseCluster): readonly string[] {
  return [...(status.members ?? []), ...(status.leaving ?? [])];
}

/** It was deleted, and nothing protects it. */
export function isDoomed({ metadata, spec }: DatabaseCluster): boolean {
  return metadata.deletionTimestamp !== undefined && spec!.deletionProtection !== true;
}

/** It lacks the data that it is to begin with. */
export function isUnrestored({ status = {} }: DatabaseCluster): boolean {
  return status.source !== undefined && status.isRestored !== true;
}
