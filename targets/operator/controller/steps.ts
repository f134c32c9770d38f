/** The planner's input (observed state) and output (steps). */
import type { KubeObject, NewObject } from '../api/objects.ts';
import type { Backup, Budget, DatabaseCluster, Migration } from '../databases.ts';
import type { Member } from '../members.ts';

/** A database and all its related objects. */
export interface Observed {
  readonly cluster: DatabaseCluster;
  /** One per pod. */
  readonly members: readonly Member[];
  /** How long this operator has seen each member unhealthy, for reasons other than a lost quorum. */
  readonly unhealthyMs: ReadonlyMap<string, number>;
  readonly claims: readonly KubeObject[];
  readonly budget: Budget | undefined;
  readonly secret: KubeObject | undefined;
  readonly service: KubeObject | undefined;
  /**
   * Backups of this database or of an earlier one with the same name. `source` is the one to restore from.
   */
  readonly backups: readonly Backup[];
  readonly source: Backup | undefined;
  readonly migrations: readonly Migration[];
  /** Uids of the objects that have a job in progress. */
  readonly busy: ReadonlySet<string>;
  /** Number of address slots, which limits how many members can exist at once. */
  readonly slots: number;
  /** The image name without a tag. */
  readonly image: string;
  /** A fresh random key. */
  readonly newKey: string;
  readonly nowMs: number;
}

/** Emitted as a Kubernetes event once the step has succeeded. */
export interface EventSpec {
  readonly reason: string;
  readonly message: string;
  readonly isWarning?: boolean;
}

/** A long-running operation that proceeds concurrently with other steps. */
export type Job =
  | { readonly kind: 'back-up'; readonly object: Backup }
  /** Replaces the database's contents with a backup. */
  | { readonly kind: 'restore'; readonly object: DatabaseCluster }
  /** Advances a migration to its next phase. */
  | { readonly kind: 'migrate'; readonly object: Migration };

export type Step = { readonly event?: EventSpec | undefined } & (
  | Job
  | { readonly kind: 'create'; readonly object: NewObject }
  | { readonly kind: 'replace'; readonly object: KubeObject; readonly part: 'spec' | 'status' }
  | { readonly kind: 'evict' | 'delete'; readonly object: KubeObject }
  /** `join` adds the member as a voter. `retire` removes it and then records that in the status. */
  | { readonly kind: 'join' | 'retire'; readonly member: string }
);

/** Null if there is nothing to do, or the next step has to wait. */
export type NextStep = Step | null;

/** A decision of the planner, with its input. */
export interface Plan {
  readonly seen: Observed;
  readonly step: NextStep;
}

/** A step that updates these status fields. */
export function statusUpdate<Status extends object>(
  object: KubeObject<object, Status>,
  change: Status,
  event?: EventSpec,
): Step {
  const changed = { ...object, status: { ...object.status, ...change } } as unknown as KubeObject;
  return { kind: 'replace', part: 'status', object: changed, event };
}
