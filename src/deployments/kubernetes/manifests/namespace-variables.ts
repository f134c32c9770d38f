/** Decides whether a variable or flag such as `X_NAMESPACE=default` may name a Kubernetes namespace. */
import { type Manifest, ofKind, podsOf } from './manifest.ts';
import { DEFAULT_ACCOUNT } from './selection.ts';

/** Other such variables may name the namespaces of metrics or of a workflow engine. */
export const OWN_NAMESPACE_VARIABLE: RegExp = /^(MY_)?((POD|K8S|KUBE|KUBERNETES|RELEASE)_)?NAMESPACE$/;

/**
 * `holder` is the workload, ConfigMap or Secret that has the variable. A pod has a use for its namespace if
 * it may call the API, or if it is part of a StatefulSet, whose pods compute the DNS names of their peers.
 */
export function mayNameOwnNamespace(name: string, holder: Manifest, manifests: readonly Manifest[]): boolean {
  if (OWN_NAMESPACE_VARIABLE.test(name.replace(/^--/, '').replace(/[.-]/g, '_').toUpperCase())) return true;
  const subjects = ofKind(manifests, 'RoleBinding').flatMap(({ object }) => object.subjects ?? []);
  const pods = podsOf(manifests);
  const own = pods.filter(({ manifest }) => manifest === holder);
  const reference = JSON.stringify(holder.object.metadata.name);
  const readers =
    own.length > 0 ? own : pods.filter(({ value }) => JSON.stringify(value.spec).includes(reference));
  // The application may create the pods that read it.
  if (readers.length === 0) return true;
  return readers.some(({ manifest, value: { spec } }) => {
    const account = spec.serviceAccountName || spec.serviceAccount || DEFAULT_ACCOUNT;
    const mayCallApi = subjects.some((each) => each.kind !== 'ServiceAccount' || each.name === account);
    return mayCallApi || manifest.object.kind === 'StatefulSet';
  });
}
