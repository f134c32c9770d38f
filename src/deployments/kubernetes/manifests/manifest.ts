/** An object of the user's manifests with its position, and the parts that several kinds have in common. */
import type { Path } from '../../../core/schema.ts';
import type { ClaimShape, ContainerShape, PodShape, Resource, ResourceOf, ShapedKind } from './shapes.ts';

export interface Manifest<T = Resource> {
  readonly object: T;
  /** The file and line of a field, as in `app.yaml, line 12`. */
  placeOf(path: Path): string;
}

/** A value inside a manifest. */
export interface Part<T> {
  readonly manifest: Manifest;
  readonly path: Path;
  readonly value: T;
}

/** Such as `Service/db`, the form that `omit` takes. */
export function titleOf({ object }: Manifest): string {
  return `${object.kind}/${object.metadata.name}`;
}

export function ofKind<K extends ShapedKind>(
  manifests: readonly Manifest[],
  ...kinds: readonly K[]
): Manifest<ResourceOf<K>>[] {
  return manifests.filter(({ object }) => kinds.includes(object.kind as K)) as Manifest<ResourceOf<K>>[];
}

export function namesOf(manifests: readonly Manifest[], kind: ShapedKind): string[] {
  return ofKind(manifests, kind).map(({ object }) => object.metadata.name);
}

export function valueAt(data: unknown, path: Path): unknown {
  return path.reduce((parent, key) => (parent as Record<string, unknown> | undefined)?.[key], data);
}

/** Returns the fields that the object had. */
export function removeFields(object: Record<string, unknown>, fields: readonly string[]): string[] {
  const present = fields.filter((field) => Object.hasOwn(object, field));
  for (const field of present) delete object[field];
  return present;
}

const TEMPLATE = ['spec', 'template'];
const POD_PATHS: Readonly<Record<string, Path>> = {
  Pod: [],
  Deployment: TEMPLATE,
  ReplicaSet: TEMPLATE,
  StatefulSet: TEMPLATE,
  Job: TEMPLATE,
  CronJob: ['spec', 'jobTemplate', ...TEMPLATE],
};

/** Every pod and pod template. */
export function podsOf(manifests: readonly Manifest[]): Part<PodShape>[] {
  return manifests.flatMap((manifest) => {
    const path = POD_PATHS[manifest.object.kind];
    return path === undefined ? [] : { manifest, path, value: valueAt(manifest.object, path) as PodShape };
  });
}

/** The items of the list at `path` within the part. */
export function itemsOf<T>(parent: Part<unknown>, path: Path, items: readonly T[] = []): Part<T>[] {
  return items.map((value, i) => ({ manifest: parent.manifest, path: [...parent.path, ...path, i], value }));
}

export function containersOf(pod: Part<PodShape>): Part<ContainerShape>[] {
  const fields = ['containers', 'initContainers'] as const;
  return fields.flatMap((field) => itemsOf(pod, ['spec', field], pod.value.spec[field]));
}

/** Every claim and claim template. */
export function claimsOf(manifests: readonly Manifest[]): Part<ClaimShape>[] {
  const whole = <T extends Resource>(manifest: Manifest<T>) => ({
    manifest,
    path: [],
    value: manifest.object,
  });
  const templates = ofKind(manifests, 'StatefulSet').flatMap((set) =>
    itemsOf(whole(set), ['spec', 'volumeClaimTemplates'], set.object.spec.volumeClaimTemplates),
  );
  const ephemeral = podsOf(manifests)
    .flatMap((pod) => itemsOf(pod, ['spec', 'volumes'], pod.value.spec.volumes))
    .flatMap(({ value, ...where }) =>
      value.ephemeral ? { ...where, value: value.ephemeral.volumeClaimTemplate } : [],
    );
  return [...ofKind(manifests, 'PersistentVolumeClaim').map(whole), ...templates, ...ephemeral];
}

/** The text that a base64 value encodes, unless it is binary. */
export function decoded(base64: string): string | undefined {
  const bytes = Buffer.from(base64, 'base64');
  const text = bytes.toString();
  return Buffer.from(text).equals(bytes) ? text : undefined;
}
