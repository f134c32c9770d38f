/** The API server's requests and responses. */
import { type Codec, MalformedError, wire } from '../../../src/index.ts';
import { isFields, type KubeObject, type NewObject, type Ref } from './objects.ts';

const { flag, list, oneOf, orNull, record, text, uint, union } = wire;

/** Fencing token: a write is accepted only while this holder and term have the lease. See `Registry`. */
export interface Fence {
  readonly lease: string;
  readonly holder: string;
  readonly transitions: number;
}

/** A write. `uid` and `resourceVersion` are preconditions; an empty one matches any value. */
export type Change =
  | { readonly kind: 'create'; readonly object: NewObject }
  /** Updates either the status or everything else. A resource version, if given, must be current. */
  | { readonly kind: 'replace'; readonly object: NewObject; readonly part: Part }
  /** `now` skips the wait for a pod to stop. The kubelet uses it to confirm that the pod has stopped. */
  | {
      readonly kind: 'delete';
      readonly ref: Ref;
      readonly uid: string;
      readonly resourceVersion: string;
      readonly now: boolean;
    }
  /** Deletes a pod if its disruption budget allows it. */
  | { readonly kind: 'evict'; readonly ref: Ref; readonly uid: string };

export type Part = 'spec' | 'status';

export type Query =
  | { readonly kind: 'get'; readonly ref: Ref }
  | { readonly kind: 'list'; readonly kinds: readonly string[] }
  /** Long poll for the events after revision `from`. */
  | { readonly kind: 'watch'; readonly kinds: readonly string[]; readonly from: number }
  /** The audit log of database membership changes. */
  | { readonly kind: 'trail' };

/** `by` identifies the caller in the audit log. */
export type Call =
  | { readonly kind: 'query'; readonly by: string; readonly query: Query }
  | { readonly kind: 'change'; readonly by: string; readonly change: Change; readonly fence: Fence | null };

/** Kubernetes status reasons, plus `Lost`: there was no response, so the outcome is unknown. */
export const REASONS = [
  'NotFound',
  'AlreadyExists',
  'Conflict',
  'Invalid',
  'TooManyRequests',
  'Expired',
  'ServiceUnavailable',
  'Lost',
] as const;
export type Reason = (typeof REASONS)[number];

export interface Rejection {
  readonly kind: 'rejection';
  readonly reason: Reason;
  readonly message: string;
  /** Leader hint, or empty if no leader is known. */
  readonly leader: string;
}

export type EventType = 'ADDED' | 'MODIFIED' | 'DELETED';

export interface WatchEvent {
  readonly type: EventType;
  readonly object: KubeObject;
}

const AUDIT_ACTIONS = [
  'add',
  'remove',
  'add-volume',
  'remove-volume',
  'say-added',
  'say-removed',
  'lead',
] as const;

/**
 * An audit log entry: a member's pod or volume was added or removed, an event reported that, or the operator
 * leader changed. `ready` lists the other members that were ready, and `voters` is the configuration that the
 * database last reported.
 */
export interface AuditEntry {
  readonly revision: number;
  readonly by: string;
  readonly did: (typeof AUDIT_ACTIONS)[number];
  readonly database: string;
  readonly member: string;
  readonly ready: readonly string[];
  readonly voters: readonly string[];
  /** The member had already left the database. */
  readonly isRetired: boolean;
  /** The member's container was failing to start. */
  readonly isFailing: boolean;
}

export type ApiResponse =
  | { readonly kind: 'object'; readonly object: KubeObject }
  | { readonly kind: 'objects'; readonly revision: number; readonly objects: readonly KubeObject[] }
  /** `next` is the revision up to which all events have been delivered. */
  | { readonly kind: 'events'; readonly next: number; readonly events: readonly WatchEvent[] }
  | { readonly kind: 'trail'; readonly steps: readonly AuditEntry[] }
  | Rejection;

export type OnResponse = (result: ApiResponse) => void;

/**
 * The part of the Kubernetes API that the operator needs. `ApiClient` implements it over messages, and
 * `KubernetesApi` over HTTP for any cluster. Each call completes exactly once, asynchronously.
 */
export interface Api {
  query(query: Query, done: OnResponse): void;
  change(change: Change, done: OnResponse, fence?: Fence | null): void;
}

export function isRejected(result: ApiResponse, ...reasons: readonly Reason[]): boolean {
  return result.kind === 'rejection' && reasons.includes(result.reason);
}

export function rejection(reason: Reason, message: string, leader = ''): Rejection {
  return { kind: 'rejection', reason, message, leader };
}

// ---- codecs --------------------------------------------------------------------------------------

/** Objects are encoded as JSON, as in the Kubernetes API. */
function jsonObject<T extends NewObject>(): Codec<T> {
  return {
    encode: (object, to) => void to.string(JSON.stringify(object)),
    decode: (from) => parsed(from.string()) as T,
  };
}

function parsed(json: string): NewObject {
  const value = parsedObject(json);
  if (JSON.stringify(value) !== json) throw new MalformedError('an object is not in canonical JSON form');
  return value;
}

/** Throws `MalformedError` if the text is not a valid object. */
export function parsedObject(json: string): NewObject {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch {
    throw new MalformedError('an object is not valid JSON');
  }
  if (!isObject(value)) throw new MalformedError('an object needs kind, apiVersion and metadata.name');
  return value;
}

/** Checks that the identifying fields are present and that the common fields have the right types. */
function isObject(value: unknown): value is NewObject {
  if (!isFields(value) || typeof value.kind !== 'string' || typeof value.apiVersion !== 'string')
    return false;
  const { metadata, spec = {}, status = {} } = value;
  if (!isFields(metadata) || typeof metadata.name !== 'string' || !isFields(spec) || !isFields(status))
    return false;
  const { finalizers = [], ownerReferences = [], labels = {}, annotations = {} } = metadata;
  const texts = ['namespace', 'uid', 'resourceVersion', 'deletionTimestamp'];
  return (
    texts.every((name) => ['string', 'undefined'].includes(typeof metadata[name])) &&
    Array.isArray(finalizers) &&
    Array.isArray(ownerReferences) &&
    ownerReferences.every(isFields) &&
    isFields(labels) &&
    isFields(annotations)
  );
}

const ref: Codec<Ref> = record<Ref>({ kind: text, namespace: text, name: text });
const part = oneOf<Part>(['spec', 'status']);

const change: Codec<Change> = union<Change>({
  create: record({ object: jsonObject() }),
  replace: record({ object: jsonObject(), part }),
  delete: record({ ref, uid: text, resourceVersion: text, now: flag }),
  evict: record({ ref, uid: text }),
});

const query: Codec<Query> = union<Query>({
  get: record({ ref }),
  list: record({ kinds: list(text) }),
  watch: record({ kinds: list(text), from: uint }),
  trail: record({}),
});

const fence: Codec<Fence> = record<Fence>({ lease: text, holder: text, transitions: uint });

export const call: Codec<Call> = union<Call>({
  query: record({ by: text, query }),
  change: record({ by: text, change, fence: orNull(fence) }),
});

const eventType = oneOf<EventType>(['ADDED', 'MODIFIED', 'DELETED']);

export const auditEntry: Codec<AuditEntry> = record<AuditEntry>({
  revision: uint,
  by: text,
  did: oneOf(AUDIT_ACTIONS),
  database: text,
  member: text,
  ready: list(text),
  voters: list(text),
  isRetired: flag,
  isFailing: flag,
});

export const kubeObject: Codec<KubeObject> = jsonObject<KubeObject>();

export const result: Codec<ApiResponse> = union<ApiResponse>({
  object: record({ object: kubeObject }),
  objects: record({ revision: uint, objects: list(kubeObject) }),
  events: record({
    next: uint,
    events: list(record<WatchEvent>({ type: eventType, object: kubeObject })),
  }),
  trail: record({ steps: list(auditEntry) }),
  rejection: record({ reason: oneOf<Reason>(REASONS), message: text, leader: text }),
});
