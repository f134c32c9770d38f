/** The permissions that a run of manifests needs besides those of every run. */
import type { Capability } from '../../../core/cluster.ts';
import type { KubeObject } from '../objects.ts';
import { type Permission, permissionsTo } from '../permissions.ts';
import { type Kind, RESOURCES } from '../resources.ts';

export const POD_CAPABILITIES: readonly Capability[] = ['pod.delete', 'pod.evict', 'pod.rollout'];
/** Only the cluster's own components create these. */
const NEVER_CREATED: readonly string[] = ['Event'];

export function manifestsPermissions(
  objects: readonly Pick<KubeObject, 'kind'>[],
  needs: readonly Capability[],
): Permission[] {
  const kinds = [...new Set(objects.map(({ kind }) => kind as Kind))];
  const rolled = kinds.filter((kind) => kind === 'Deployment' || kind === 'StatefulSet');
  // A rollout of a Deployment annotates its pods, to fix the order of their deletion.
  const patched: Kind[] = rolled.includes('Deployment') ? [...rolled, 'Pod'] : rolled;
  return [
    ...kinds.flatMap((kind) => permissionsTo(['create'], kind)),
    ...permissionsTo(['get'], 'Pod', 'log'),
    ...(kinds.includes('Job') ? permissionsTo(['get'], 'Job') : []),
    ...(needs.includes('pod.delete') ? permissionsTo(['delete'], 'Pod') : []),
    ...(needs.includes('pod.evict') ? permissionsTo(['create'], 'Pod', 'eviction') : []),
    ...(needs.includes('pod.rollout') ? patched.flatMap((kind) => permissionsTo(['patch'], kind)) : []),
  ];
}

/** What any manifests may need under any nemeses. */
export const MANIFESTS_PERMISSIONS: readonly Permission[] = manifestsPermissions(
  Object.keys(RESOURCES).flatMap((kind) => (NEVER_CREATED.includes(kind) ? [] : { kind })),
  POD_CAPABILITIES,
);
