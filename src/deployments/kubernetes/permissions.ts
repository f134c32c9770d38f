/** The permissions that a run needs. They are checked first, so that one error lists the missing ones. */
import { BadInputError, FaultlineError, messageOf } from '../../core/errors.ts';
import { hasStatus, type KubeApi, STATUS } from './api.ts';
import { type Kind, RESOURCES } from './resources.ts';

const REVIEWS = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';
const NAMESPACES = 'namespaces';
export const ROLE_FILE = 'docker/kubernetes/runner-role.yaml';

export interface Permission {
  readonly verb: string;
  readonly group: string;
  /** Such as `pods` or `pods/exec`. */
  readonly resource: string;
}

/** `subresource` is, for example, `exec`. */
export function permissionsTo(verbs: readonly string[], kind: Kind, subresource?: string): Permission[] {
  const { group, plural } = RESOURCES[kind];
  const resource = subresource === undefined ? plural : `${plural}/${subresource}`;
  return verbs.map((verb) => ({ verb, group, resource }));
}

/** What every run needs. */
export const RUN_PERMISSIONS: readonly Permission[] = [
  ...['create', 'get', 'delete'].map((verb) => ({ verb, group: '', resource: NAMESPACES })),
  ...permissionsTo(['create', 'list', 'watch'], 'Pod'),
  // A WebSocket begins with a GET request, and newer versions of Kubernetes also ask for `create`.
  ...permissionsTo(['get', 'create'], 'Pod', 'exec'),
  ...permissionsTo(['list'], 'Event'),
  ...permissionsTo(['get'], 'ServiceAccount'),
  ...permissionsTo(['create', 'patch'], 'Lease'),
];

/** Throws `BadInputError` if the cluster cannot be reached, or a permission is missing in `namespace`. */
export async function checkPermissions(
  api: KubeApi,
  namespace: string,
  needed: readonly Permission[],
): Promise<void> {
  const distinct = [...new Map(needed.map((each) => [JSON.stringify(each), each])).values()];
  const granted = await Promise.all(distinct.map((each) => isGranted(api, namespace, each))).catch(
    (error: unknown) => {
      throw asBadAccess(api, error);
    },
  );
  const missing = distinct.filter((_, i) => !granted[i]);
  if (missing.length === 0) return;
  const resources = [...new Set(missing.map(({ resource }) => resource))];
  const verbsOn = (resource: string): string[] =>
    missing.flatMap((each) => (each.resource === resource ? each.verb : []));
  const listed = resources.map((resource) => `${resource} (${verbsOn(resource).join(', ')})`).join(', ');
  throw new BadInputError(
    'no-permission',
    `the user of the context "${api.context}" lacks permissions that the run needs: ${listed}; ` +
      `the ClusterRoles in node_modules/faultline/${ROLE_FILE} grant them`,
  );
}

/** The user must correct a first request that fails: the cluster is down, or the credentials are wrong. */
export function asBadAccess(api: KubeApi, error: unknown): unknown {
  if (hasStatus(error, STATUS.unauthorized, STATUS.forbidden)) {
    const message = `the cluster of the context "${api.context}" has rejected its user: ${messageOf(error)}`;
    return new BadInputError('no-permission', message, error);
  }
  return error instanceof FaultlineError ? new BadInputError(error.code, error.message, error) : error;
}

async function isGranted(api: KubeApi, namespace: string, permission: Permission): Promise<boolean> {
  const { verb, group } = permission;
  const [resource, subresource] = permission.resource.split('/');
  const scope =
    resource !== NAMESPACES ? { namespace } : verb === 'create' ? {} : { namespace, name: namespace };
  const { status } = await api.create<{ status: { allowed: boolean } }>(REVIEWS, {
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes: { verb, group, resource, subresource, ...scope } },
  });
  return status.allowed;
}
