/** Removes the state of exported objects, and the metadata through which controllers act outside the run. */
import type { Findings } from './findings.ts';
import { claimsOf, type Manifest, ofKind, podsOf, removeFields, titleOf } from './manifest.ts';
import type { PodShape } from './shapes.ts';

const SERVER_FIELDS = [
  ...['uid', 'resourceVersion', 'generation', 'selfLink', 'managedFields', 'creationTimestamp'],
  ...['deletionTimestamp', 'deletionGracePeriodSeconds'],
];
const EXPORTED = 'created without the state of their export';
/** By convention, a controller's annotation starts with its domain. Any such controller may act outside. */
const OF_CONTROLLER = /^[^/]*\.[^/]*\//;
const HARMLESS_ANNOTATION = new RegExp(
  '^(kubectl\\.kubernetes\\.io/default-|kubernetes\\.io/(description|service-account\\.name)$|' +
    'container\\.apparmor\\.|service\\.alpha\\.kubernetes\\.io/tolerate-unready|' +
    '(sidecar|proxy)\\.istio\\.io/|' +
    '(config\\.)?linkerd\\.io/|cluster-autoscaler\\.kubernetes\\.io/safe-to-evict$|karpenter\\.sh/do-not-)',
);
/** These keys only record what a tool has done. */
const BOOKKEEPING = /^((meta\.)?helm\.sh|kompose\.\w+|(kubectl|deployment|pv|app|batch)\.kubernetes\.io)\//;
/** These labels give a cloud identity, or make a controller of the cluster adopt the object. */
const OUTWARD_LABEL =
  /^((azure\.workload\.identity|argocd\.argoproj\.io|\w+\.toolkit\.fluxcd\.io)\/|aadpodidbinding$|grafana_)/;
const JOB_LABELS = ['controller-uid', 'job-name'].flatMap((name) => [name, `batch.kubernetes.io/${name}`]);
const FORMER_CLASS = 'volume.beta.kubernetes.io/storage-class';

export function isolateMetadata(manifests: readonly Manifest[], findings: Findings): void {
  for (const { value } of claimsOf(manifests)) {
    const className = value.metadata?.annotations?.[FORMER_CLASS];
    if (className !== undefined) value.spec.storageClassName = className;
  }
  const parts = [
    ...manifests.map((manifest) => ({ manifest, value: manifest.object })),
    ...ofKind(manifests, 'CronJob').map((manifest) => ({
      manifest,
      value: manifest.object.spec.jobTemplate,
    })),
    ...podsOf(manifests),
    ...claimsOf(manifests),
  ];
  for (const { manifest, value } of parts) {
    const metadata = value.metadata ?? {};
    if ([...removeFields(value, ['status']), ...removeFields(metadata, SERVER_FIELDS)].includes('uid'))
      findings.note(EXPORTED, titleOf(manifest));
    removeFields(metadata, ['namespace']);
    for (const field of removeFields(metadata, ['finalizers', 'ownerReferences']))
      findings.note(`created without ${field}`, titleOf(manifest));
    removeOutwardKeys(metadata, manifest, findings);
  }
  for (const { object } of ofKind(manifests, 'Job').filter(
    ({ object }) => object.spec.manualSelector !== true,
  )) {
    removeFields(object.spec, ['selector']);
    for (const { metadata } of [object, object.spec.template])
      removeFields(metadata?.labels ?? {}, JOB_LABELS);
  }
  // The start needs the outcome and the log of each Job, which would be deleted with it.
  for (const job of ofKind(manifests, 'Job'))
    for (const field of removeFields(job.object.spec, ['ttlSecondsAfterFinished']))
      findings.note(`created without ${field}`, titleOf(job));
  // An exported token would give the run's pods the identity of the real application.
  for (const secret of ofKind(manifests, 'Secret'))
    if (secret.object.type === 'kubernetes.io/service-account-token')
      if (removeFields(secret.object, ['data', 'stringData']).length > 0)
        findings.note(EXPORTED, titleOf(secret));
}

function removeOutwardKeys(
  { labels = {}, annotations = {} }: NonNullable<PodShape['metadata']>,
  manifest: Manifest,
  findings: Findings,
): void {
  const isReadByPod = (key: string): boolean =>
    JSON.stringify(manifest.object.spec ?? {}).includes(`metadata.annotations['${key}']`);
  const outward = Object.keys(annotations).filter(
    (key) => OF_CONTROLLER.test(key) && !HARMLESS_ANNOTATION.test(key) && !isReadByPod(key),
  );
  const removed = [
    ...removeFields(
      annotations,
      outward.filter((key) => !findings.isShared(key)),
    ),
    ...removeFields(
      labels,
      Object.keys(labels).filter((key) => OUTWARD_LABEL.test(key) && !findings.isShared(key)),
    ),
  ];
  for (const key of removed.filter((each) => !BOOKKEEPING.test(each) && each !== FORMER_CLASS))
    findings.note('annotations and labels removed, because controllers may act on them outside the run', key);
}
