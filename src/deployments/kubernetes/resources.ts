/** The kinds of objects that a run may create in its namespace, and their paths in the API. */

export interface ApiResource {
  /** Empty for the core group. */
  readonly group: string;
  readonly plural: string;
}

/** Each of these kinds belongs to a namespace, and has the version `v1`. */
export const RESOURCES = {
  ConfigMap: { group: '', plural: 'configmaps' },
  Event: { group: '', plural: 'events' },
  LimitRange: { group: '', plural: 'limitranges' },
  PersistentVolumeClaim: { group: '', plural: 'persistentvolumeclaims' },
  Pod: { group: '', plural: 'pods' },
  Secret: { group: '', plural: 'secrets' },
  Service: { group: '', plural: 'services' },
  ServiceAccount: { group: '', plural: 'serviceaccounts' },
  Deployment: { group: 'apps', plural: 'deployments' },
  ReplicaSet: { group: 'apps', plural: 'replicasets' },
  StatefulSet: { group: 'apps', plural: 'statefulsets' },
  CronJob: { group: 'batch', plural: 'cronjobs' },
  Job: { group: 'batch', plural: 'jobs' },
  Lease: { group: 'coordination.k8s.io', plural: 'leases' },
  NetworkPolicy: { group: 'networking.k8s.io', plural: 'networkpolicies' },
  PodDisruptionBudget: { group: 'policy', plural: 'poddisruptionbudgets' },
  Role: { group: 'rbac.authorization.k8s.io', plural: 'roles' },
  RoleBinding: { group: 'rbac.authorization.k8s.io', plural: 'rolebindings' },
} as const satisfies Record<string, ApiResource>;

export type Kind = keyof typeof RESOURCES;

export function apiVersionOf(kind: Kind): string {
  const { group } = RESOURCES[kind];
  return group === '' ? 'v1' : `${group}/v1`;
}

/** The path of an object, or without a name that of all objects of the kind. */
export function pathIn(namespace: string, kind: Kind, name?: string): string {
  const { group, plural } = RESOURCES[kind];
  const all = `/${group === '' ? 'api' : 'apis'}/${apiVersionOf(kind)}/namespaces/${namespace}/${plural}`;
  return name === undefined ? all : `${all}/${encodeURIComponent(name)}`;
}
