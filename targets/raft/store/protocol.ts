/**
 * The store's API as client-side types. `requests.ts` encodes requests, `responses.ts` decodes responses, and
 * `operations.ts` executes the encoded form directly. Keys are strings, ordered by their UTF-8 bytes. Values
 * are JSON.
 */

/** The keys in [from, to), or those with the given prefix. Defaults to all keys. */
export interface KeyRange {
  readonly from?: string;
  readonly to?: string;
  readonly prefix?: string;
  /** With `prefix`: continues after this key, which must have the prefix. */
  readonly after?: string | undefined;
}

/**
 * Reads at `revision` if given. Otherwise reads the current state, including the transaction's own writes.
 */
export type ReadOperation =
  | { readonly f: 'get'; readonly key: string; readonly revision?: number }
  | ({ readonly f: 'range'; readonly limit?: number; readonly revision?: number } & KeyRange)
  | ({ readonly f: 'count'; readonly revision?: number } & KeyRange);

export type WriteOperation =
  | { readonly f: 'put'; readonly key: string; readonly value: unknown; readonly lease?: LeaseName }
  | { readonly f: 'delete'; readonly key: string }
  /** Deletes a bounded number of keys from the start of the range; `more` is set if some may remain. */
  | ({ readonly f: 'delete-range' } & KeyRange)
  /** Appends to a list. A missing key counts as an empty list. */
  | { readonly f: 'append'; readonly key: string; readonly element: unknown }
  /** Adds to a number and returns the sum. A missing key counts as 0. */
  | { readonly f: 'add'; readonly key: string; readonly amount: number }
  /** Grants a lease, at most one per transaction. Attached keys are deleted with it. */
  | { readonly f: 'grant'; readonly ttlMs: number }
  /** Deletes a bounded number of the lease's keys, and the lease itself once none remains. */
  | { readonly f: 'revoke'; readonly lease: number };

export type Operation = ReadOperation | WriteOperation;

/** A lease id is the revision that granted it. `granted` refers to this transaction's lease. */
export type LeaseName = number | 'granted';

/** For a missing key, the value is `undefined` and all other fields are 0. */
export interface Comparison {
  readonly key: string;
  /** See `Item`. */
  readonly what: 'value' | 'count' | 'created' | 'modified' | 'lease';
  /** `<` and `>` hold only between two numbers or two strings. */
  readonly is: '=' | '!=' | '<' | '>';
  readonly to: unknown;
}

/** Atomically executes `do` if all comparisons hold, and `else` otherwise. */
export interface Transaction {
  readonly if?: readonly Comparison[];
  readonly do: readonly Operation[];
  readonly else?: readonly Operation[];
}

/** A key with its version. */
export interface Item {
  readonly key: string;
  readonly value: unknown;
  /** The revisions that created the key and that wrote this version (etcd's create and mod revisions). */
  readonly created: number;
  readonly modified: number;
  /** The number of revisions that wrote the key since its creation, starting at 1 (etcd's version). */
  readonly count: number;
  /** 0 if the key has no lease. */
  readonly lease: number;
}

/** The result of one operation. */
export interface Result {
  readonly items: readonly Item[];
  /**
   * The number of keys found, written or deleted. For `grant`, the lease id; for `append`, the list length.
   */
  readonly count: number;
  /** The range has more keys. */
  readonly more: boolean;
}

/**
 * Any status other than `ok` means that nothing changed. `compacted`: the revision is no longer retained.
 * `future`: the revision does not exist yet.
 */
export type Status = 'ok' | 'malformed' | 'compacted' | 'future' | 'no-lease' | 'not-a-list' | 'not-a-number';

export interface StoreResponse {
  readonly status: Status;
  /** The current revision or, if `status` is `compacted`, the oldest readable one. */
  readonly revision: number;
  /** All comparisons held. */
  readonly succeeded: boolean;
  readonly results: readonly Result[];
}

/** A change to one key. */
export interface Event {
  readonly revision: number;
  readonly key: string;
  /** The new version, or null for a delete. */
  readonly item: Item | null;
}

export const REQUEST = { transaction: 0, compact: 1, changes: 2, keepAlive: 3, batch: 4 } as const;

export const OPERATION = {
  get: 0,
  range: 1,
  count: 2,
  put: 3,
  delete: 4,
  'delete-range': 5,
  append: 6,
  add: 7,
  grant: 8,
  revoke: 9,
} as const satisfies Readonly<Record<Operation['f'], number>>;

export const WHAT = ['value', 'count', 'created', 'modified', 'lease'] as const;
export const IS = ['=', '!=', '<', '>'] as const;
export const STATUSES: readonly Status[] = [
  'ok',
  'malformed',
  'compacted',
  'future',
  'no-lease',
  'not-a-list',
  'not-a-number',
];

/** Aborts a transaction. The store rolls back its changes and responds with `status`. */
export class TransactionAborted extends Error {
  override readonly name = 'TransactionAborted';
  readonly status: Exclude<Status, 'ok'>;

  constructor(status: Exclude<Status, 'ok'>) {
    super(status);
    this.status = status;
  }

  /** Instances are shared, because capturing a stack trace costs more than a whole transaction. */
  static of(status: Exclude<Status, 'ok'>): TransactionAborted {
    return ABORTS.get(status)!;
  }
}

const ABORTS: ReadonlyMap<Status, TransactionAborted> = new Map(
  STATUSES.filter((status) => status !== 'ok').map((status) => [status, new TransactionAborted(status)]),
);
