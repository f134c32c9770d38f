/** What an operator decides from, and what it may decide. */
import type { KubeObject, NewObject } from '../api/objects.ts';
import type { Backup, Budget, DatabaseCluster, Migration } from '../databases.ts';
import type { Member } from '../members.ts';

/** A database with all that belongs to it. */
export interface Observed {
  readonly cluster: DatabaseCluster;
  /** One for each pod. */
  readonly members: readonly Member[];
  /** Who is unwell and cannot blame the others, and for how long this operator has seen that. */
  readonly ailingMs: ReadonlyMap<string, number>;
  readonly claims: readonly KubeObject[];
  readonly budget: Budget | undefined;
  readonly secret: KubeObject | undefined;
  readonly service: KubeObject | undefined;
  /** Of this database, or of an earlier one of its name; and the one that it is to begin with. */
  readonly backups: readonly Backup[];
  readonly source: Backup | undefined;
  readonly migrations: readonly Migration[];
  /** Uids of the objects that a job is at work for. */
  readonly busy: ReadonlySet<string>;
  /** So many members there can be at a time. */
  readonly places: number;
  /** Without its tag. */
  readonly image: string;
  /** One that nobody has seen yet. */
  readonly newKey: string;
  readonly nowMs: number;
}

/** For people: it becomes an event when the step is done. */
export interface News {
  readonly reason: string;
  readonly message: string;
  readonly isWarning?: boolean;
}

/** What takes long, and goes on beside other steps. */
export type Job =
  | { readonly kind: 'back-up'; readonly object: Backup }
  /** Puts a backup in place of all that is in the database. */
  | { readonly kind: 'restore'; readonly object: DatabaseCluster }
  /** Brings a migration to its next phase. */
  | { readonly kind: 'migrate'; readonly object: Migration };

export type Step = { readonly news?: News | undefined } & (
  | Job
  | { readonly kind: 'create'; readonly object: NewObject }
  | { readonly kind: 'replace'; readonly object: KubeObject; readonly part: 'spec' | 'status' }
  | { readonly kind: 'evict' | 'delete'; readonly object: KubeObject }
  /** Gives the member a vote in the database; or takes it, and then notes that. */
  | { readonly kind: 'join' | 'retire'; readonly member: string }
);

/** Null: there is nothing to do, or it has to wait for something. */
export type Found = Step | null;

/** Changes these fields of its status. */
export function noted<Status extends object>(
  object: KubeObject<object, Status>,
  change: Status,
  news?: News,
): Step {
  const changed = { ...object, status: { ...object.status, ...change } } as unknown as KubeObject;
  return { kind: 'replace', part: 'status', object: changed, news };
}
