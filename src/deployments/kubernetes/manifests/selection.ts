/** Decides which objects of the manifests the run creates, leaves out or rejects. */
import { dottedPath } from '../../../core/schema.ts';
import { apiVersionOf, type Kind, RESOURCES } from '../resources.ts';
import type { Findings } from './findings.ts';
import { type Manifest, titleOf, valueAt } from './manifest.ts';
import { bodyProblems, headProblems, type Resource } from './shapes.ts';

/** These kinds route outside traffic, or scale, limit or observe the application, which runs without them. */
const DISPENSABLE = new RegExp(
  '^(Namespace|Event|ResourceQuota|(Horizontal|Vertical)PodAutoscaler|ScaledObject|Ingress|Gateway|Route|' +
    '(HTTP|GRPC|TCP|TLS|UDP)Route|IngressRoute(TCP|UDP)?|HTTPProxy|(Back|Front)endConfig|ManagedCertificate|' +
    '(Service|Pod)Monitor|PodMonitoring|PrometheusRule|AlertmanagerConfig|GrafanaDashboard)$',
);
const CLUSTER_SCOPED = new RegExp(
  '^(Cluster[A-Z].*|CustomResourceDefinition|PersistentVolume|(Storage|Priority|Runtime|Ingress|Gateway)Class|' +
    'VolumeSnapshot(Class|Content)|CSI(Driver|Node)|APIService|Node|PodSecurityPolicy|' +
    'SecurityContextConstraints|(Mutating|Validating)(WebhookConfiguration|AdmissionPolicy(Binding)?))$',
);
const TO_ADDRESSES = 'would send traffic to addresses outside the run';
const REASONS: Readonly<Record<string, string>> = {
  DaemonSet: 'would start a pod on every machine of the cluster; make it a Deployment',
  ReplicationController: 'is not supported; make it a Deployment',
  Endpoints: TO_ADDRESSES,
  EndpointSlice: TO_ADDRESSES,
};
/** Kubernetes creates them in every namespace. */
export const ROOT_CERTIFICATE = 'kube-root-ca.crt';
export const DEFAULT_ACCOUNT = 'default';

/** The documents that have an API version, a kind and a name. */
export function namedObjects(documents: readonly Manifest<unknown>[], findings: Findings): Manifest[] {
  return documents.filter((document): document is Manifest => {
    const problems = headProblems(document.object);
    for (const { path, predicate } of problems)
      findings.rejectInput(`${document.placeOf(path)}: ${dottedPath(path) || 'the document'} ${predicate}`);
    return problems.length === 0;
  });
}

export interface Selection {
  /** The objects to create, whose shapes are valid. */
  readonly created: readonly Manifest[];
  /** The titles of the rejected objects. */
  readonly rejected: ReadonlySet<string>;
}

export function select(all: readonly Manifest[], findings: Findings): Selection {
  const titles = new Set(all.map(titleOf));
  const created = new Map<string, Manifest>();
  const rejected = new Set<string>();
  for (const manifest of all) {
    if (findings.isOmitted(manifest)) continue;
    const title = titleOf(manifest);
    const note = whyLeftOut(manifest.object, titles);
    const earlier = created.get(title);
    if (note !== undefined) findings.note(note, title);
    else if (!isAccepted(manifest, findings)) rejected.add(title);
    else if (earlier === undefined) created.set(title, manifest);
    else findings.reject({ manifest }, `is already defined in ${earlier.placeOf([])}; remove one of the two`);
  }
  return { created: [...created.values()], rejected };
}

function whyLeftOut({ kind, metadata }: Resource, titles: ReadonlySet<string>): string | undefined {
  const hooks = metadata.annotations?.['helm.sh/hook'];
  if (hooks !== undefined && !/\b(pre|post)-install\b/.test(hooks))
    return 'left out, as Helm hooks that an installation does not run';
  if (DISPENSABLE.test(kind)) return 'left out';
  const isOwned = metadata.ownerReferences?.some((owner) => titles.has(`${owner.kind}/${owner.name}`));
  const isGenerated = isOwned && /^(Pod|ReplicaSet|Job|EndpointSlice|ControllerRevision)$/.test(kind);
  if (isGenerated || (kind === 'ConfigMap' && metadata.name === ROOT_CERTIFICATE))
    return 'left out, because Kubernetes creates them';
  return undefined;
}

function isAccepted(manifest: Manifest, findings: Findings): boolean {
  const { kind, apiVersion } = manifest.object;
  const group = apiVersion.includes('/') ? apiVersion.split('/')[0] : '';
  const own = Object.hasOwn(RESOURCES, kind) ? RESOURCES[kind as Kind] : undefined;
  const meant = Object.keys(RESOURCES).find(
    (each) => each !== kind && each.toLowerCase() === kind.toLowerCase(),
  );
  if (meant !== undefined) {
    findings.reject({ manifest, path: ['kind'] }, `has an unknown kind; did you mean "${meant}"?`);
    return false;
  }
  if (own === undefined || ![own.group, '', 'extensions'].includes(group!)) {
    const reason = CLUSTER_SCOPED.test(kind)
      ? 'belongs to the whole cluster, and a run changes only its own namespace'
      : Object.hasOwn(REASONS, kind)
        ? REASONS[kind]!
        : `is of a kind (${apiVersion}) whose effects faultline cannot confine to a namespace`;
    findings.reject({ manifest, path: ['kind'] }, reason, { omit: own ? titleOf(manifest) : kind });
    return false;
  }
  const current = apiVersionOf(kind as Kind);
  if (apiVersion !== current) {
    const predicate = `has the API version ${apiVersion}, which Kubernetes does not serve; change it to ${current}`;
    findings.reject({ manifest, path: ['apiVersion'] }, predicate);
    return false;
  }
  const problems = bodyProblems(manifest.object);
  for (const { path, predicate } of problems)
    findings.reject({ manifest, path }, `is invalid: ${dottedPath(path)} ${predicate}`);
  return problems.length === 0;
}

/** An autoscaler is left out, so an owner that leaves its size to one gets that one's minimum. */
export function fixReplicas(
  created: readonly Manifest[],
  all: readonly Manifest[],
  findings: Findings,
): void {
  for (const { object } of all.filter((each) => each.object.kind === 'HorizontalPodAutoscaler')) {
    const [kind, name] = ['kind', 'name'].map((field) => valueAt(object, ['spec', 'scaleTargetRef', field]));
    const minimum = valueAt(object, ['spec', 'minReplicas']);
    const owner = created.find((each) => titleOf(each) === `${kind}/${name}`);
    const spec = owner?.object.spec as { replicas?: unknown } | undefined;
    if (spec === undefined || spec.replicas !== undefined || !Number.isInteger(minimum)) continue;
    spec.replicas = Math.max(1, Number(minimum));
    findings.note('started with the minReplicas of their autoscalers, which are left out', titleOf(owner!));
  }
}
