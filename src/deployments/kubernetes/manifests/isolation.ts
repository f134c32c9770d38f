/** Turns a user's manifests into an application that touches nothing outside the run's namespace. */
import type { KubeObject } from '../objects.ts';
import type { Application, ClusterFacts } from './application.ts';
import { constantPartsOf, credentialsOf } from './credentials.ts';
import { type Exceptions, Findings } from './findings.ts';
import { FormerNamespace } from './former-namespace.ts';
import { installHooks } from './helm-hooks.ts';
import { confineToNamespace } from './host-access.ts';
import type { Manifest } from './manifest.ts';
import { isolateMetadata } from './metadata.ts';
import { movePolicies } from './policies.ts';
import { checkReferences, withoutDefaultAccount } from './references.ts';
import { fixReplicas, namedObjects, select } from './selection.ts';
import { type Topology, topologyOf } from './topology.ts';

/** The manifests are checked before any run has a namespace. */
const SOME_NAMESPACE = 'faultline-run';

export type IsolatedApplication = Omit<Application, 'clientService'> & Pick<Topology, 'ports'>;

/** Leaves the documents unchanged. Throws one `BadInputError` that lists all problems. */
export function isolate(
  documents: readonly Manifest<unknown>[],
  exceptions: Exceptions = {},
  cluster: ClusterFacts = { isFenced: true },
): IsolatedApplication {
  const { objects: _objects, ...application } = isolateIn(SOME_NAMESPACE, documents, exceptions, cluster);
  return {
    ...application,
    objectsIn: (namespace) => isolateIn(namespace, documents, exceptions, cluster).objects,
    inCluster: (other) => isolate(documents, exceptions, other),
  };
}

function isolateIn(
  namespace: string,
  documents: readonly Manifest<unknown>[],
  exceptions: Exceptions,
  cluster: ClusterFacts,
): Omit<IsolatedApplication, 'objectsIn' | 'inCluster'> & { readonly objects: readonly KubeObject[] } {
  const findings = new Findings(exceptions);
  // JSON, unlike `structuredClone`, separates the values that YAML aliases share.
  const copies = documents.map((each) => ({ ...each, object: JSON.parse(JSON.stringify(each.object)) }));
  const all = namedObjects(copies, findings);
  const selection = select(all, findings);
  const { created } = selection;
  const { variables, secrets } = credentialsOf(created);
  fixReplicas(created, all, findings);
  checkReferences(selection, findings);
  const former = new FormerNamespace(created, findings);
  former.rejectFixedAddresses();
  former.replaceBy(namespace, cluster);
  const credentials = { variables, secrets: [...secrets, ...constantPartsOf(created, namespace)] };
  const definition = all.find(
    ({ object }) => object.kind === 'Namespace' && object.metadata.name === former.name,
  );
  const labels = definition?.object.metadata.labels ?? {};
  movePolicies(created, { from: former.name, to: namespace, labels }, findings);
  const hooks = installHooks(created);
  isolateMetadata(created, findings);
  confineToNamespace(created, findings);
  const topology = topologyOf(created, findings);
  const isEmpty = topology.owners.every(({ nodes }) => nodes.length === 0);
  if (isEmpty && !findings.hasProblems)
    findings.rejectInput(
      'the manifests have no Deployment, StatefulSet, ReplicaSet or Pod with a replica to test',
    );
  const objects = withoutDefaultAccount(created, findings).map(
    ({ object }) => ({ ...object, metadata: { ...object.metadata, namespace } }) as KubeObject,
  );
  return {
    ...topology,
    objects,
    hooks,
    credentials,
    shared: exceptions.share ?? [],
    sharedDestinations: findings.destinations,
    notes: findings.finish(),
  };
}
