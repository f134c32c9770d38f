/** A resource of an application as plain data. See docs/reference/resources.md. */
import type { WeakerPromise } from '../core/resources.ts';

/** The body of a request that creates a record. */
export type ExampleRecord = Readonly<Record<string, unknown>>;

/** The steps of an operation, or `false` if the resource does not have that operation. */
type ResourceSteps<Step> = false | string | Step | readonly (string | Step)[];

/** The operations whose responses show records. */
export type ViewedOperation = 'create' | 'read' | 'list';

/** By field or id, its path in the records of one operation, or `false` if those do not show its value. */
export type RecordView = Readonly<Record<string, string | false>>;

/**
 * One kind of record. The check of the client learns the fields that are left out. In `create` and `read`,
 * `result` is the path of the record; in `list`, it is the path of the records.
 */
export interface ResourceDescription<Step> {
  readonly example: ExampleRecord;
  /**
   * The path of the id in a record. Default: `id`. A create may instead have
   * `save: { id: 'header:location' }`. A link, or a name such as `notes/7`, stands for its last segment.
   */
  readonly id?: string;
  /** The paths in `example`, and in a record that was read, of the fields that hold marks. */
  readonly fields?: readonly string[];
  /**
   * The fields that an operation does not show at their own paths, as in
   * `{ list: { title: 'heading', text: false } }`.
   */
  readonly views?: Readonly<Partial<Record<ViewedOperation, RecordView>>>;
  /** Those of `fields` that an update cannot change. */
  readonly immutable?: readonly string[];
  /** Those of `fields` in which no two records may have the same value. */
  readonly unique?: readonly string[];
  /** The header in which a create carries its idempotency key. The workload then repeats some creates. */
  readonly idempotencyKey?: string;
  /** A record that has these fields counts as deleted. The value `'*'` matches any value but null. */
  readonly deleted?: ExampleRecord;
  /** An update of a missing record creates that record. */
  readonly upsert?: boolean;
  /**
   * The number of records that a list is known to return in full. A list that has reached this length proves
   * that a record is absent only if another list of the run was longer.
   */
  readonly listLimit?: number;
  /**
   * How the application's own responses with the status 404 or 410 look: a media type, a colon, and the words
   * of the body, with `*` for any words. Such a status with another shape makes its operation `info`.
   */
  readonly notFoundShapes?: readonly string[];
  readonly accept?: WeakerPromise | readonly WeakerPromise[];
  /** The fields of existing records that a test may change as a side effect, or `true` for whole records. */
  readonly mayChange?: boolean | readonly string[];
  readonly create?: ResourceSteps<Step>;
  readonly read?: ResourceSteps<Step>;
  readonly update?: ResourceSteps<Step>;
  /** An update that requires `{version}`, which `read` saves. */
  readonly conditionalUpdate?: ResourceSteps<Step>;
  readonly delete?: ResourceSteps<Step>;
  readonly list?: ResourceSteps<Step>;
}

/** Resources by their path or name. An entry without the field `example` is itself the example. */
export type ResourceDescriptions<Step> = Readonly<Record<string, ResourceDescription<Step> | ExampleRecord>>;

/** The fields of a protocol's section for the workload `resources`. */
export interface ResourceSection<Step> {
  readonly resources?: ResourceDescriptions<Step>;
  /** The weaker promises that all resources make. */
  readonly accept?: WeakerPromise | readonly WeakerPromise[];
  /** `init` chose the examples' values, so the check sends none that may be the key of an existing record. */
  readonly guessed?: boolean;
}

/** Descriptions that leave nothing to learn, by the name of the resource. A run stores them. */
export type LearnedResources<Step = unknown> = Readonly<Record<string, ResourceDescription<Step>>>;
