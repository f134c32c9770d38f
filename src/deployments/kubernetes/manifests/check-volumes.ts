/** Checks against the cluster that the claims of an application get new volumes, and no existing ones. */
import { BadInputError } from '../../../core/errors.ts';
import { hasStatus, type KubeApi, STATUS } from '../api.ts';
import type { Metadata, ObjectList } from '../objects.ts';
import type { Application } from './application.ts';
import { SHARED_CLASS } from './findings.ts';
import { claimsOf, type Manifest, titleOf } from './manifest.ts';
import type { ClaimShape } from './shapes.ts';

const VOLUMES = '/api/v1/persistentvolumes';
const CLASSES = '/apis/storage.k8s.io/v1/storageclasses';
const DEFAULT_MARKS = ['', 'beta.'].map((stage) => `storageclass.${stage}kubernetes.io/is-default-class`);

interface StorageClass {
  readonly metadata: Metadata;
  readonly reclaimPolicy?: string;
}

interface PersistentVolume {
  readonly metadata: Metadata;
  readonly spec: {
    readonly storageClassName?: string;
    readonly accessModes?: readonly string[];
    readonly volumeMode?: string;
    readonly capacity?: { readonly storage?: string };
    readonly claimRef?: object;
  };
}

/** Returns notes for the console. Throws one `BadInputError` for all claims that it rejects. */
export async function checkVolumes(
  api: Pick<KubeApi, 'get'>,
  application: Pick<Application, 'objectsIn' | 'shared'>,
): Promise<string[]> {
  const claims = claimsOf(application.objectsIn('any').map((object) => ({ object }) as Manifest));
  if (claims.length === 0) return [];
  const [volumes, classes] = await Promise.all([
    listed<PersistentVolume>(api, VOLUMES),
    listed<StorageClass>(api, CLASSES),
  ]);
  const notes = new Set<string>();
  const problems = new Set<string>();
  if (volumes === undefined)
    notes.add(
      'you may not list PersistentVolumes, so faultline cannot rule out that a claim binds an existing one',
    );
  if (classes === undefined)
    notes.add(
      'you may not list StorageClasses, so faultline cannot check that the volumes are deleted with the run',
    );
  for (const { manifest, value: claim } of claims) {
    const name = claim.spec.storageClassName ?? (classes && defaultOf(classes));
    const found = classes?.find(({ metadata }) => metadata.name === name);
    // If the default class is not known, it may be that of any volume.
    const existing = (volumes ?? [])
      .filter(({ spec }) => name === undefined || (spec.storageClassName ?? '') === name)
      .filter((volume) => mayBind(claim, volume));
    const unshared = existing.filter((volume) => !application.shared.includes(entryOf(volume)));
    if (unshared.length > 0)
      problems.add(
        `${titleOf(manifest)} could bind the existing PersistentVolume ` +
          `${unshared.map(({ metadata }) => metadata.name).join(', ')}, whose data the run would change and may ` +
          `delete; name another storageClassName, or add "share: [${entryOf(unshared[0]!)}]" to the target file`,
      );
    else if (existing.length > 0)
      notes.add(`${titleOf(manifest)} may bind an existing PersistentVolume, as requested`);
    else if (classes !== undefined && found === undefined) {
      const what = name === '' ? 'a default StorageClass' : `the StorageClass "${name}"`;
      const known = classes.map(({ metadata }) => metadata.name).join(', ') || 'none';
      problems.add(`${titleOf(manifest)} needs ${what}, which the cluster lacks (it has: ${known})`);
    }
    if (found?.reclaimPolicy === 'Retain')
      notes.add(
        `the StorageClass "${name}" retains its volumes, so those of the run remain until you delete them`,
      );
  }
  if (problems.size > 0) throw new BadInputError('bad-volumes', [...problems].join('\n'));
  return [...notes];
}

/** Resolves to undefined if the user may not list them. */
async function listed<T>(api: Pick<KubeApi, 'get'>, path: string): Promise<readonly T[] | undefined> {
  try {
    return (await api.get<ObjectList<T>>(path)).items;
  } catch (error) {
    if (hasStatus(error, STATUS.forbidden)) return undefined;
    throw error;
  }
}

/** Kubernetes uses the newest of several. A claim without any class binds volumes without one. */
function defaultOf(classes: readonly StorageClass[]): string {
  const [newest] = classes
    .map(({ metadata }) => metadata)
    .filter(({ annotations }) => DEFAULT_MARKS.some((mark) => annotations?.[mark] === 'true'))
    .sort((a, b) => (b.creationTimestamp ?? '').localeCompare(a.creationTimestamp ?? ''));
  return newest?.name ?? '';
}

function entryOf({ spec }: PersistentVolume): string {
  return `${SHARED_CLASS}${spec.storageClassName ?? ''}`;
}

/** A volume that is bound, released or reserved has a `claimRef`. A size that cannot be read may fit. */
function mayBind({ spec: claim }: ClaimShape, { spec: volume }: PersistentVolume): boolean {
  return (
    volume.claimRef === undefined &&
    (claim.volumeMode ?? 'Filesystem') === (volume.volumeMode ?? 'Filesystem') &&
    (claim.accessModes ?? []).every((mode) => volume.accessModes?.includes(mode)) &&
    !(bytesOf(volume.capacity?.storage) < bytesOf(claim.resources?.requests?.storage))
  );
}

function bytesOf(quantity: unknown): number {
  const [, number, prefix, binary] = /^([\d.]+)([kKMGTPE])(i?)$/.exec(String(quantity)) ?? [];
  if (prefix === undefined) return Number(quantity);
  return Number(number) * (binary ? 1024 : 1000) ** ('KMGTPE'.indexOf(prefix.toUpperCase()) + 1);
}
