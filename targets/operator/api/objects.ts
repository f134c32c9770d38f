/**
 * Kubernetes objects: `kind` is the type, `spec` the desired state and `status` the observed state. Objects
 * are immutable, so the components of a node can share them.
 */
import { isRecord } from '../../../src/index.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** An object is garbage collected once all its owners are gone. */
export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean;
}

export interface Metadata {
  readonly name: string;
  readonly namespace: string;
  /** Unique among all objects, past and present. */
  readonly uid: string;
  /** Revision of its last change, from a counter shared by all objects. */
  readonly resourceVersion: string;
  /** Incremented when `spec` changes and when deletion is requested. */
  readonly generation: number;
  readonly creationTimestamp: string;
  /**
   * Set while terminating. The object is removed once it has no finalizers and its containers have stopped.
   */
  readonly deletionTimestamp?: string;
  readonly finalizers?: readonly string[];
  readonly ownerReferences?: readonly OwnerReference[];
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}

export interface KubeObject<Spec = Fields, Status = Fields> {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Metadata;
  readonly spec?: Spec;
  readonly status?: Status;
  /** Used by Secrets and ConfigMaps. */
  readonly data?: Readonly<Record<string, string>>;
}

/** Identifies an object. */
export interface Ref {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** An object as a client submits it. The server fills in the remaining metadata. */
export type NewObject = Omit<KubeObject, 'metadata'> & {
  readonly metadata: Partial<Metadata> & Pick<Metadata, 'name'>;
};

export const NAMESPACE = 'default';

export function refOf({ kind, metadata }: NewObject): Ref {
  return { kind, namespace: metadata.namespace ?? NAMESPACE, name: metadata.name };
}

export function keyOf({ kind, namespace, name }: Ref): string {
  return `${kind}/${namespace}/${name}`;
}

export function revisionOf({ metadata }: KubeObject): number {
  return Number(metadata.resourceVersion);
}

export function ownedBy({ apiVersion, kind, metadata }: KubeObject): OwnerReference {
  return { apiVersion, kind, name: metadata.name, uid: metadata.uid, controller: true };
}

export function isOwnedBy(object: KubeObject, { metadata }: KubeObject): boolean {
  return object.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) ?? false;
}

/** Filters objects by kind. */
export function ofKind<T extends KubeObject>(objects: readonly KubeObject[], kind: string): readonly T[] {
  return objects.filter((object): object is T => object.kind === kind);
}

export function isTerminating({ metadata }: KubeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

export function isFields(value: unknown): value is Fields {
  return isRecord(value);
}

/** Deep equality, ignoring property order. */
export function isSame(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== 'object' || typeof b !== 'object' || a === null || b === null) return false;
  const [own, other] = [Object.entries(a), b as Readonly<Record<string, unknown>>];
  return (
    Array.isArray(a) === Array.isArray(b) &&
    own.length === Object.keys(b).length &&
    own.every(([name, value]) => Object.hasOwn(other, name) && isSame(value, other[name]))
  );
}

export function timeOf(nowMs: number): string {
  return new Date(Math.round(nowMs)).toISOString();
}
