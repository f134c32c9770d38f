/**
 * Objects as Kubernetes has them: what they are is in the kind, what somebody wants of them in `spec`, and
 * what is the case in `status`. Each change makes a new value, so that parts of a node may keep what they
 * got.
 */

export type Fields = Readonly<Record<string, unknown>>;

/** Goes when its owners are gone. */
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
  /** Unlike that of any other object there ever was. */
  readonly uid: string;
  /** Of its last change; grows with each change of any object. */
  readonly resourceVersion: string;
  /** Grows with each change of `spec`. */
  readonly generation: number;
  readonly creationTimestamp: string;
  /** It is to go, as soon as its finalizers are done, and what runs has ended. */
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
  /** Of secrets and config maps. */
  readonly data?: Readonly<Record<string, string>>;
}

/** What names an object. */
export interface Ref {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
}

/** What somebody gives who wants an object to be there: the server adds the rest. */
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

/** Those of one kind. */
export function ofKind<T extends KubeObject>(objects: readonly KubeObject[], kind: string): readonly T[] {
  return objects.filter((object): object is T => object.kind === kind);
}

export function isGoing({ metadata }: KubeObject): boolean {
  return metadata.deletionTimestamp !== undefined;
}

export function isFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The same fields, in whatever order. */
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
