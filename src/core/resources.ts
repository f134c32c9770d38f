/**
 * The operations of the workload `resources`, which its generator, its clients and its checker share.
 *
 * The key of an operation is the number of a record, because the server chooses the id only later. Each write
 * puts a new mark into its fields, so a read shows which writes took effect, even if they got no response.
 */

/** A positive integer that identifies a write. A client encodes it in a value that its field accepts. */
export type Mark = number;

/** The marks that a write puts into fields, by the name of the field. */
export type WrittenFields = Readonly<Record<string, Mark>>;

/** The marked fields as they were read. A value that holds no mark is given as its JSON text. */
export type ReadFields = Readonly<Record<string, Mark | string>>;

/** The weaker promises that a description can name under `accept`. */
export const WEAKER_PROMISES = ['last-writer-wins', 'lagging-lists', 'stale-reads', 'reused-ids'] as const;

/** One of the weaker promises that a resource may make. */
export type WeakerPromise = (typeof WEAKER_PROMISES)[number];

/** An anomaly that the check of the client has seen before a run, in requests without faults. */
export interface CheckAnomaly {
  /** The checker's name for it, such as `lost-create`, or `fields-reset`. */
  readonly type: string;
  readonly message: string;
  /** The requests that show it, each with its response. */
  readonly exchanges: readonly { readonly request: string; readonly response: string }[];
}

/** What the workload needs to know about one kind of record, such as `/notes/`. */
export interface ResourceShape {
  readonly name: string;
  /** The fields that hold marks. A create writes all of them. */
  readonly fields: readonly string[];
  /** Those of `fields` that an update can change. The list is empty if the resource has no update. */
  readonly updatedFields: readonly string[];
  /** Those of `fields` in which no two records may have the same value. */
  readonly uniqueFields: readonly string[];
  /** An update can change one field. Otherwise it writes all of `updatedFields`. */
  readonly hasPartialUpdate: boolean;
  /** An update can require that the record is unchanged, as `If-Match` does. */
  readonly hasConditionalUpdate: boolean;
  /** An update of a missing record creates it, so the workload does not both update and delete a record. */
  readonly hasUpsert: boolean;
  readonly hasIdempotencyKey: boolean;
  readonly hasRead: boolean;
  readonly hasDelete: boolean;
  readonly hasList: boolean;
  readonly accept: readonly WeakerPromise[];
}

/** The value of a `delete`, and the common part of the other operations on one record. */
export interface RecordValue {
  readonly resource: string;
  /** The server's id of the record. Every `ok` completion has it. */
  readonly id?: string;
}

/** A second `create` with the same key and value is a retry with the same idempotency key. */
export interface CreateValue extends RecordValue {
  readonly fields: WrittenFields;
  /** The unique field whose mark other creates also write. The workload never updates such a record. */
  readonly contested?: string;
}

export interface ReadValue extends RecordValue {
  /** The result, which is null if the record does not exist. */
  readonly fields?: ReadFields | null;
  /** The load has ended, so the result must be up to date even if the resource accepts stale reads. */
  readonly isFinal?: true;
}

export interface UpdateValue extends RecordValue {
  readonly fields: WrittenFields;
  /** The client sends the version that the latest read of the record returned. */
  readonly isConditional?: true;
  /** In a completion: a proxy may have repeated the request, so it may have taken effect twice. */
  readonly mayRepeat?: true;
  /** In the completion of a conditional update: the version that was sent, and what that read returned. */
  readonly ifMatch?: { readonly version: string; readonly fields: ReadFields };
}

export interface ListedRecord {
  readonly id: string;
  /** A list may show only some fields of a record. */
  readonly fields: ReadFields;
}

/** A `list` has no key. Its result leaves out the records that the run did not create. */
export interface ListValue {
  readonly resource: string;
  /** The load has ended, so the client reads the pages until two passes agree. */
  readonly isFinal?: true;
  readonly records?: readonly ListedRecord[];
  /** False if a missing or repeated record proves nothing, as when records can move between pages. */
  readonly isComplete?: boolean;
  /**
   * The length of a list that the server may have cut, with the records of others. A record that this list
   * lacks proves something only if another list of the resource was longer.
   */
  readonly possibleLimit?: number;
}
