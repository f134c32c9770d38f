/** What can be asked of the API server, and what it answers. */
import { type Codec, MalformedError, wire } from '../../../src/index.ts';
import { isFields, type KubeObject, type NewObject, type Ref } from './objects.ts';

const { flag, list, oneOf, orNull, record, text, uint, union } = wire;

/** A change counts only as long as this is who holds the lease: see `Registry`. */
export interface Fence {
  readonly lease: string;
  readonly holder: string;
  readonly transitions: number;
}

/** `uid` and `resourceVersion` must be those of the object; where they are empty they may be any. */
export type Change =
  | { readonly kind: 'create'; readonly object: NewObject }
  /**
   * In place of what is there: all but its status, or only that. With a resource version it must be that
   * one.
   */
  | { readonly kind: 'replace'; readonly object: NewObject; readonly part: Part }
  /** `now`: does not wait for what runs to end; whoever has ended it says so. */
  | {
      readonly kind: 'delete';
      readonly ref: Ref;
      readonly uid: string;
      readonly resourceVersion: string;
      readonly now: boolean;
    }
  /** Deletes a pod where its disruption budget allows that. */
  | { readonly kind: 'evict'; readonly ref: Ref; readonly uid: string };

export type Part = 'spec' | 'status';

export type Question =
  | { readonly kind: 'get'; readonly ref: Ref }
  | { readonly kind: 'list'; readonly kinds: readonly string[] }
  /** Waits for changes behind the revision. */
  | { readonly kind: 'watch'; readonly kinds: readonly string[]; readonly from: number }
  /** What was done to the members of databases, and by whom. */
  | { readonly kind: 'trail' };

/** `by`: who asks, for the trail. */
export type Call =
  | { readonly kind: 'ask'; readonly by: string; readonly question: Question }
  | { readonly kind: 'change'; readonly by: string; readonly change: Change; readonly fence: Fence | null };

/** The reasons are those of Kubernetes; `Lost`: nobody answered, and nobody knows whether it was done. */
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

export interface Refusal {
  readonly kind: 'refusal';
  readonly reason: Reason;
  readonly message: string;
  /** Who should be asked instead; empty where nobody is known to lead. */
  readonly leader: string;
}

export type EventType = 'ADDED' | 'MODIFIED' | 'DELETED';

export interface WatchEvent {
  readonly type: EventType;
  readonly object: KubeObject;
}

const DEEDS = ['add', 'remove', 'add-volume', 'remove-volume', 'say-added', 'say-removed', 'lead'] as const;

/**
 * A member of a database came, went, or lost its volume; an event says so; or somebody else leads the
 * operators. `ready`: the other members that were. `voters`: the members as the database itself had told
 * last.
 */
export interface TrailStep {
  readonly revision: number;
  readonly by: string;
  readonly did: (typeof DEEDS)[number];
  readonly database: string;
  readonly member: string;
  readonly ready: readonly string[];
  readonly voters: readonly string[];
  /** The member had left the database before. */
  readonly isRetired: boolean;
  /** Its program did not start. */
  readonly isFailing: boolean;
}

export type Answer =
  | { readonly kind: 'object'; readonly object: KubeObject }
  | { readonly kind: 'objects'; readonly revision: number; readonly objects: readonly KubeObject[] }
  /** `next`: all changes up to this revision were given. */
  | { readonly kind: 'events'; readonly next: number; readonly events: readonly WatchEvent[] }
  | { readonly kind: 'trail'; readonly steps: readonly TrailStep[] }
  | Refusal;

export type Answered = (answer: Answer) => void;

/**
 * All that an operator needs of Kubernetes. `ApiClient` does it by messages, `KubernetesApi` over HTTP with
 * any cluster. Each call is answered once, and later.
 */
export interface Api {
  ask(question: Question, done: Answered): void;
  change(change: Change, done: Answered, fence?: Fence | null): void;
}

export function isRefused(answer: Answer, ...reasons: readonly Reason[]): boolean {
  return answer.kind === 'refusal' && reasons.includes(answer.reason);
}

export function refusal(reason: Reason, message: string, leader = ''): Refusal {
  return { kind: 'refusal', reason, message, leader };
}

// ---- as bytes -----------------------------------------------------------------------------------

/** Objects travel as JSON, as they do everywhere in Kubernetes. */
function jsonObject<T extends NewObject>(): Codec<T> {
  return {
    encode: (object, to) => void to.string(JSON.stringify(object)),
    decode: (from) => parsed(from.string()) as T,
  };
}

function parsed(json: string): NewObject {
  const value = parsedObject(json);
  if (JSON.stringify(value) !== json) throw new MalformedError('an object is not written as it would be');
  return value;
}

/** Throws `MalformedError` where the text is no object. */
export function parsedObject(json: string): NewObject {
  let value: unknown;
  try {
    value = JSON.parse(json);
  } catch {
    throw new MalformedError('an object is no JSON');
  }
  if (!isObject(value)) throw new MalformedError('an object lacks its kind, its apiVersion or its name');
  return value;
}

/** Whether it can be told from others, and has nothing where something else belongs. */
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

const question: Codec<Question> = union<Question>({
  get: record({ ref }),
  list: record({ kinds: list(text) }),
  watch: record({ kinds: list(text), from: uint }),
  trail: record({}),
});

const fence: Codec<Fence> = record<Fence>({ lease: text, holder: text, transitions: uint });

export const call: Codec<Call> = union<Call>({
  ask: record({ by: text, question }),
  change: record({ by: text, change, fence: orNull(fence) }),
});

const eventType = oneOf<EventType>(['ADDED', 'MODIFIED', 'DELETED']);

export const trailStep: Codec<TrailStep> = record<TrailStep>({
  revision: uint,
  by: text,
  did: oneOf(DEEDS),
  database: text,
  member: text,
  ready: list(text),
  voters: list(text),
  isRetired: flag,
  isFailing: flag,
});

export const kubeObject: Codec<KubeObject> = jsonObject<KubeObject>();

export const answer: Codec<Answer> = union<Answer>({
  object: record({ object: kubeObject }),
  objects: record({ revision: uint, objects: list(kubeObject) }),
  events: record({
    next: uint,
    events: list(record<WatchEvent>({ type: eventType, object: kubeObject })),
  }),
  trail: record({ steps: list(trailStep) }),
  refusal: record({ reason: oneOf<Reason>(REASONS), message: text, leader: text }),
});
