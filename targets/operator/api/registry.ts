/**
 * The object store, with the semantics that Kubernetes guarantees to operators. It uses optimistic
 * concurrency: an update carries the resource version that was read, and is rejected if that is stale. It is
 * deterministic, with no network or clock access, so the same writes give the same objects on every replica.
 */
import { assert } from '../../../src/index.ts';
import { KIND } from '../databases.ts';
import { DEFINITIONS } from '../definitions.ts';
import { admitted } from './admission.ts';
import { AuditLog } from './audit-log.ts';
import { evictionDenial } from './eviction.ts';
import { IndexedStore } from './indexed-store.ts';
import {
  isSame,
  isTerminating,
  type KubeObject,
  type Metadata,
  NAMESPACE,
  type NewObject,
  type Ref,
  refOf,
  timeOf,
} from './objects.ts';
import {
  type ApiResponse,
  type Change,
  type EventType,
  type Fence,
  type Part,
  rejection,
} from './requests.ts';
import { resourceOf } from './resources.ts';
import { WatchCache } from './watch-cache.ts';

/** Maximum `Event` objects retained. Kubernetes expires them after an hour instead. */
const EVENTS_MAX = 1000;

/** The requester and time of a write. */
export interface Request {
  readonly by: string;
  readonly fence: Fence | null;
  readonly nowMs: number;
}

export class Registry {
  /** Indexed by kind and by owner uid. */
  readonly #objects = new IndexedStore(({ kind, metadata }) => [
    kind,
    ...(metadata.ownerReferences ?? []).map(({ uid }) => uid),
  ]);
  readonly #nodes: readonly string[];
  readonly watchCache: WatchCache;
  readonly trail: AuditLog;
  revision = 0;
  #request: Request = { by: '', fence: null, nowMs: 0 };

  /** `nodes` are those that pods can be scheduled on. */
  constructor(watchCacheSize: number, nodes: readonly string[]) {
    this.watchCache = new WatchCache(watchCacheSize);
    this.trail = new AuditLog(this.#objects);
    this.#nodes = nodes;
    for (const each of DEFINITIONS) this.#create({ ...each, metadata: { ...each.metadata, namespace: '' } });
  }

  // ---- reads ---------------------------------------------------------------------------------------

  get(ref: Ref): ApiResponse {
    const object = this.#objects.get(ref);
    return object === undefined ? missing(ref) : { kind: 'object', object };
  }

  /** All objects of the given kinds, or of every kind if the list is empty. */
  list(kinds: readonly string[]): readonly KubeObject[] {
    return kinds.length === 0 ? this.#objects.all() : kinds.flatMap((kind) => this.#objects.byIndex(kind));
  }

  // ---- writes --------------------------------------------------------------------------------------

  apply(change: Change, request: Request): ApiResponse {
    this.#request = request;
    if (request.fence !== null && !this.#holds(request.fence))
      return rejection(
        'Conflict',
        `${request.fence.holder} does not hold the lease ${request.fence.lease} any more`,
      );
    switch (change.kind) {
      case 'create':
        return this.#create(change.object);
      case 'replace':
        return this.#replace(change.object, change.part);
      case 'delete':
        return this.#withObject(change, (object) => this.#delete(object, change.now));
      case 'evict':
        return this.#withObject({ ...change, resourceVersion: '' }, (pod) => this.#evict(pod));
    }
  }

  #holds({ lease, holder, transitions }: Fence): boolean {
    const spec = this.#objects.get({ kind: KIND.lease, namespace: NAMESPACE, name: lease })?.spec;
    return spec?.holderIdentity === holder && spec.leaseTransitions === transitions;
  }

  #create(given: NewObject): ApiResponse {
    const ref = refOf(given);
    if (this.#objects.get(ref) !== undefined)
      return rejection('AlreadyExists', `${ref.kind} "${ref.name}" is there already`);
    const { status: _, ...rest } = given;
    const { deletionTimestamp: __, ...metadata } = given.metadata;
    const next = this.#admitted({
      ...rest,
      metadata: {
        ...metadata,
        namespace: ref.namespace,
        uid: uidOf(this.revision + 1),
        resourceVersion: '',
        generation: 1,
        creationTimestamp: timeOf(this.#request.nowMs),
      },
    });
    if (typeof next === 'string') return invalid(given, next);
    const object = this.#put('ADDED', next);
    if (this.#isOrphan(object)) this.#delete(object, false);
    if (object.kind === KIND.event)
      for (const old of this.list([KIND.event]).slice(0, -EVENTS_MAX)) this.#remove(old);
    return { kind: 'object', object };
  }

  #admitted(object: KubeObject): KubeObject | string {
    return admitted(object, { definitions: this.#objects.byIndex(KIND.definition), nodes: this.#nodes });
  }

  #replace(given: NewObject, part: Part): ApiResponse {
    const { uid = '', resourceVersion = '' } = given.metadata;
    return this.#withObject({ ref: refOf(given), uid, resourceVersion }, (old) => {
      const next = this.#admitted(part === 'status' ? withStatus(old, given) : withSpec(old, given));
      if (typeof next === 'string') return invalid(old, next);
      if (isSame(next, old)) return { kind: 'object', object: old };
      const generation = old.metadata.generation + Number(!isSame(next.spec, old.spec));
      const object = this.#put('MODIFIED', { ...next, metadata: { ...next.metadata, generation } });
      if (isTerminating(object) && !this.#isHeld(object)) this.#remove(object);
      return { kind: 'object', object };
    });
  }

  #withObject(
    { ref, uid, resourceVersion }: { ref: Ref; uid: string; resourceVersion: string },
    change: (object: KubeObject) => ApiResponse,
  ): ApiResponse {
    const object = this.#objects.get(ref);
    if (object === undefined) return missing(ref);
    const { metadata } = object;
    const isOther = uid !== '' && uid !== metadata.uid;
    if (isOther || (resourceVersion !== '' && resourceVersion !== metadata.resourceVersion))
      return rejection('Conflict', `${ref.kind} "${ref.name}" has changed meanwhile: read it again`);
    return change(object);
  }

  #evict(pod: KubeObject): ApiResponse {
    const problem = isTerminating(pod) ? null : evictionDenial(pod, this.list([KIND.pod, KIND.budget]));
    return problem === null ? this.#delete(pod, false) : rejection('TooManyRequests', problem);
  }

  #delete(object: KubeObject, isNow: boolean): ApiResponse {
    const defined = object.kind === KIND.definition ? this.#objects.byIndex(resourceOf(object).kind) : [];
    const held = defined.find((each) => this.#isHeld(each));
    if (held !== undefined)
      return rejection(
        'Conflict',
        `${held.kind} "${held.metadata.name}" has a finalizer: delete it before its definition`,
      );
    if (!isTerminating(object)) this.#audit(object, 'remove');
    if (isNow ? (object.metadata.finalizers ?? []).length === 0 : !this.#isHeld(object))
      return { kind: 'object', object: this.#remove(object) };
    if (isTerminating(object)) return { kind: 'object', object };
    const deletionTimestamp = timeOf(this.#request.nowMs);
    const generation = object.metadata.generation + 1;
    const terminating = { ...object, metadata: { ...object.metadata, deletionTimestamp, generation } };
    return { kind: 'object', object: this.#put('MODIFIED', terminating) };
  }

  /** Whether removal must wait, either for a finalizer or for a scheduled pod to stop. */
  #isHeld({ kind, metadata, spec }: KubeObject): boolean {
    return (kind === KIND.pod && spec?.nodeName !== undefined) || (metadata.finalizers ?? []).length > 0;
  }

  /** Removes the object and garbage collects its dependents. */
  #remove(object: KubeObject): KubeObject {
    this.#objects.remove(object);
    const removed = this.#stamped(object);
    this.watchCache.push({ type: 'DELETED', object: removed });
    // Deletion cascades, so each instance and each dependent is re-read before it is checked.
    if (object.kind === KIND.definition)
      for (const each of this.#objects.byIndex(resourceOf(object).kind))
        if (this.#objects.get(refOf(each)) !== undefined) this.#remove(each);
    for (const ref of this.#objects.byIndex(object.metadata.uid).map(refOf)) {
      const other = this.#objects.get(ref);
      if (other !== undefined && !isTerminating(other) && this.#isOrphan(other)) this.#delete(other, false);
    }
    return removed;
  }

  /** Whether it has owner references and all its owners are gone. */
  #isOrphan({ metadata }: KubeObject): boolean {
    const { ownerReferences = [], namespace } = metadata;
    return (
      ownerReferences.length > 0 &&
      !ownerReferences.some(
        ({ kind, name, uid }) => this.#objects.get({ kind, namespace, name })?.metadata.uid === uid,
      )
    );
  }

  #put(type: EventType, object: KubeObject): KubeObject {
    const before = this.#objects.get(refOf(object));
    assert((type === 'ADDED') === (before === undefined), 'an object is added once, before it is modified');
    const stamped = this.#stamped(object);
    this.#objects.put(stamped);
    this.watchCache.push({ type, object: stamped });
    if (type === 'ADDED' || stamped.kind === KIND.lease) this.#audit(stamped, 'add', before);
    return stamped;
  }

  #stamped(object: KubeObject): KubeObject {
    const resourceVersion = String(++this.revision);
    return { ...object, metadata: { ...object.metadata, resourceVersion } };
  }

  #audit(object: KubeObject, did: 'add' | 'remove', before?: KubeObject): void {
    const { by } = this.#request;
    this.trail.record({ object, did, by, before, revision: this.revision });
  }

  // ---- snapshots --------------------------------------------------------------------------------

  clear(): void {
    this.#objects.clear();
    this.revision = 0;
    this.watchCache.beginAt(0);
    this.trail.restore([]);
  }

  /** Restores the objects that `list` returned at this revision. The caller restores the trail. */
  restore(objects: readonly KubeObject[], revision: number): void {
    this.clear();
    for (const object of objects) this.#objects.put(object);
    this.revision = revision;
    this.watchCache.beginAt(revision);
  }
}

function missing({ kind, name }: Ref): ApiResponse {
  return rejection('NotFound', `there is no ${kind} "${name}"`);
}

function withStatus(old: KubeObject, { status }: NewObject): KubeObject {
  return status === undefined ? old : { ...old, status };
}

/** Applies an update, preserving the status and the server-managed metadata. */
function withSpec(old: KubeObject, given: NewObject): KubeObject {
  const { uid, namespace, creationTimestamp, deletionTimestamp, generation, resourceVersion } = old.metadata;
  const { deletionTimestamp: __, ...others } = given.metadata;
  const metadata: Metadata = {
    ...others,
    ...{ uid, namespace, creationTimestamp, resourceVersion },
    generation,
    ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
  };
  const { status: _, ...rest } = given;
  return { ...rest, metadata, ...(old.status === undefined ? {} : { status: old.status }) };
}

/** Formatted as the UUID that clients expect. */
function uidOf(revision: number): string {
  return `00000000-0000-4000-8000-${revision.toString(16).padStart(12, '0')}`;
}

function invalid({ kind, metadata }: NewObject, problem: string): ApiResponse {
  return rejection('Invalid', `${kind} "${metadata.name}" is invalid: ${problem}`);
}
