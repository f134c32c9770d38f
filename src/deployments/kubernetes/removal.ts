/** Removes the namespaces of runs. A namespace is a run's only if its name and its label both say so. */
import { isAbandoned, RUN_LABEL } from '../docker/labels.ts';
import { KubeApi } from './api.ts';
import { hasExpired, SILENCE_S_MAX } from './heartbeat.ts';
import type { KubeObject, Metadata, ObjectList } from './objects.ts';
import { asBadAccess } from './permissions.ts';

export const NAMESPACES = '/api/v1/namespaces';

export function namespaceOf(run: string): string {
  return `faultline-${run}`;
}

/** Resolves to false if the run has no namespace, or Kubernetes is deleting it already. */
export async function removeNamespace(api: KubeApi, run: string): Promise<boolean> {
  const path = `${NAMESPACES}/${namespaceOf(run)}`;
  const { metadata } = (await api.find<KubeObject>(path)) ?? {};
  if (metadata === undefined || runOf(metadata) !== run) return false;
  return (await api.delete(path, { preconditions: { uid: metadata.uid } })) !== undefined;
}

/** Removes the namespaces of runs whose control process is gone. Resolves to one message per namespace. */
export async function healContext(context: string): Promise<string[]> {
  const api = await KubeApi.of(context);
  const done: string[] = [];
  try {
    const { items } = await api.get<ObjectList<KubeObject>>(`${NAMESPACES}?labelSelector=${RUN_LABEL}`);
    for (const { metadata } of items) {
      const run = runOf(metadata);
      if (run === undefined) continue;
      const what = `the namespace ${metadata.name} in the context "${context}"`;
      if (!isAbandoned(metadata.annotations ?? {}) && !(await hasExpired(api, metadata)))
        done.push(
          `${what} belongs to a run that was active in the last ${SILENCE_S_MAX / 60} minutes; left alone`,
        );
      else if (await removeNamespace(api, run)) done.push(`removed ${what}`);
    }
  } catch (error) {
    throw asBadAccess(api, error);
  }
  return done;
}

/** Undefined for a namespace that is not a run's, or is being deleted. */
function runOf({ name, labels, deletionTimestamp }: Metadata): string | undefined {
  const run = labels?.[RUN_LABEL] ?? '';
  const isOurs = /^[0-9a-f]{8}$/.test(run) && name === namespaceOf(run);
  return isOurs && deletionTimestamp === undefined ? run : undefined;
}
