/** Checks that the manifests define what their pods need, because the run's namespace starts empty. */
import type { Path } from '../../../core/schema.ts';
import type { Findings } from './findings.ts';
import {
  containersOf,
  itemsOf,
  type Manifest,
  namesOf,
  ofKind,
  type Part,
  podsOf,
  titleOf,
} from './manifest.ts';
import { DEFAULT_ACCOUNT, ROOT_CERTIFICATE, type Selection } from './selection.ts';
import type { PodShape } from './shapes.ts';

interface Reference {
  readonly path: Path;
  readonly kind: 'ConfigMap' | 'Secret' | 'ServiceAccount' | 'PersistentVolumeClaim';
  readonly name: string;
  readonly keys?: readonly string[];
}

interface Source {
  readonly name?: string | undefined;
  readonly optional?: boolean | undefined;
  readonly key?: string;
  readonly items?: readonly { readonly key: string }[] | undefined;
}

export function checkReferences({ created, rejected }: Selection, findings: Findings): void {
  const byTitle = new Map(created.map((each) => [titleOf(each), each]));
  const given = [`ServiceAccount/${DEFAULT_ACCOUNT}`, `ConfigMap/${ROOT_CERTIFICATE}`, ...rejected];
  for (const pod of podsOf(created))
    for (const { path, kind, name, keys = [] } of referencesOf(pod)) {
      const [title, place] = [`${kind}/${name}`, { manifest: pod.manifest, path }];
      const found = byTitle.get(title);
      if (given.includes(title) || (kind === 'PersistentVolumeClaim' && isFromTemplate(name, created)))
        continue;
      const key = found && keys.find((each) => !hasKey(found, each));
      if (found !== undefined && key === undefined) continue;
      if (mayCreate(created, kind)) findings.note('missing, unless the application creates them', title);
      else if (found !== undefined) findings.reject(place, `needs the key "${key}", which ${title} lacks`);
      else
        findings.reject(place, `needs ${title}; add it to the manifests, because the run's namespace is new`);
    }
  const pullers = [
    ...podsOf(created).map(({ value }) => value.spec),
    ...ofKind(created, 'ServiceAccount').map(({ object }) => object),
  ];
  for (const { name } of pullers.flatMap(({ imagePullSecrets = [] }) => imagePullSecrets))
    if (name && !namesOf(created, 'Secret').includes(name))
      findings.note('image pull secrets that the manifests lack', name);
}

function referencesOf(pod: Part<PodShape>): Reference[] {
  const { spec } = pod.value;
  const needed = (path: Path, configMap?: Source, secret?: Source): Reference[] =>
    (['ConfigMap', 'Secret'] as const).flatMap((kind) => {
      const { name, optional, key, items = [] } = (kind === 'Secret' ? secret : configMap) ?? {};
      const keys = key === undefined ? items.map((item) => item.key) : [key];
      return name === undefined || optional ? [] : { path, kind, name, keys };
    });
  const containers = containersOf(pod);
  const ofVariables = containers.flatMap((container) => [
    ...itemsOf(container, ['env'], container.value.env).flatMap(({ path, value: { valueFrom } }) =>
      needed(path, valueFrom?.configMapKeyRef, valueFrom?.secretKeyRef),
    ),
    ...itemsOf(container, ['envFrom'], container.value.envFrom).flatMap(({ path, value }) =>
      needed(path, value.configMapRef, value.secretRef),
    ),
  ]);
  const mounted = containers.flatMap(({ value }) => value.volumeMounts ?? []).map(({ name }) => name);
  const replaced = ofKind([pod.manifest], 'StatefulSet')
    .flatMap(({ object }) => object.spec.volumeClaimTemplates ?? [])
    .map(({ metadata }) => metadata?.name);
  const ofVolumes = itemsOf(pod, ['spec', 'volumes'], spec.volumes).flatMap(
    ({ path, value }): Reference[] => {
      const { name, configMap, secret, projected, persistentVolumeClaim: claim } = value;
      if (replaced.includes(name)) return [];
      if (claim !== undefined) return [{ path, kind: 'PersistentVolumeClaim', name: claim.claimName }];
      // The kubelet ignores a volume that no container mounts.
      if (!mounted.includes(name)) return [];
      const sources = projected?.sources ?? [
        { configMap, secret: secret && { ...secret, name: secret.secretName } },
      ];
      return sources.flatMap((each) => needed(path, each.configMap, each.secret));
    },
  );
  const path = [...pod.path, 'spec', 'serviceAccountName'];
  return [...ofVariables, ...ofVolumes, { path, kind: 'ServiceAccount', name: accountOf(pod.value) }];
}

function accountOf({ spec }: PodShape): string {
  return spec.serviceAccountName || spec.serviceAccount || DEFAULT_ACCOUNT;
}

function hasKey({ object }: Manifest, key: string): boolean {
  if (object.type === 'kubernetes.io/service-account-token') return true;
  return [object.data, object.stringData, object.binaryData].some((each) => Object.hasOwn(each ?? {}, key));
}

function isFromTemplate(claim: string, manifests: readonly Manifest[]): boolean {
  return ofKind(manifests, 'StatefulSet').some(({ object: { metadata, spec } }) =>
    spec.volumeClaimTemplates?.some(
      (template) => claim.replace(/-\d+$/, '') === `${template.metadata?.name}-${metadata.name}`,
    ),
  );
}

/** Some charts have a Job that generates certificates or passwords. */
function mayCreate(manifests: readonly Manifest[], kind: Reference['kind']): boolean {
  const allows = (list: readonly string[] = [], item: string): boolean =>
    list.includes(item) || list.includes('*');
  return (
    (kind === 'Secret' || kind === 'ConfigMap') &&
    ofKind(manifests, 'Role')
      .flatMap(({ object }) => object.rules ?? [])
      .some(({ resources, verbs }) => allows(resources, `${kind.toLowerCase()}s`) && allows(verbs, 'create'))
  );
}

/** The default account exists in every namespace and cannot be created, so its pods get its fields. */
export function withoutDefaultAccount(manifests: readonly Manifest[], findings: Findings): Manifest[] {
  const account = ofKind(manifests, 'ServiceAccount').find(
    ({ object }) => object.metadata.name === DEFAULT_ACCOUNT,
  );
  if (account === undefined) return [...manifests];
  for (const { value } of podsOf(manifests).filter((pod) => accountOf(pod.value) === DEFAULT_ACCOUNT))
    for (const field of ['imagePullSecrets', 'automountServiceAccountToken'])
      if (field in account.object) value.spec[field] ??= account.object[field];
  findings.note('left out, because Kubernetes creates them', titleOf(account));
  return manifests.filter((each) => each !== account);
}
