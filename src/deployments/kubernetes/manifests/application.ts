/** What loading a user's manifests has found out, and the deployment needs to start them. */
import { BadInputError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { LoadedTarget } from '../../../target/kinds.ts';
import type { KubeObject } from '../objects.ts';
import type { Credentials } from './credentials.ts';
import type { InstallHooks } from './helm-hooks.ts';

/** An object that keeps pods running. Its name is the role of its nodes. */
export interface PodOwner {
  readonly kind: 'Deployment' | 'StatefulSet' | 'ReplicaSet' | 'Pod';
  readonly name: string;
  /**
   * One node for each replica. A StatefulSet's nodes have the names of its pods. The nodes of other owners
   * are `NAME-1`, `NAME-2` and so on, or `NAME` if there is only one.
   */
  readonly nodes: readonly NodeId[];
}

export interface ServicePort {
  readonly port: number;
  /** The container's port, as a number even if the manifest gives its name. */
  readonly targetPort: number;
}

export interface ServiceEntry {
  readonly name: string;
  readonly isHeadless: boolean;
  /** The names of the owners whose pods it selects. */
  readonly owners: readonly string[];
  /**
   * Set if the application chooses the endpoints while it runs, as for a Service that follows the leader.
   * `owners` then has the likely ones.
   */
  readonly isDynamic?: true;
  /** The Service's TCP ports. */
  readonly ports: readonly ServicePort[];
}

/** What the isolation needs to know of the cluster. */
export interface ClusterFacts {
  /** The cluster lets the agents fence the pods. */
  readonly isFenced: boolean;
  /** Undefined if they could not be listed. */
  readonly namespaces?: readonly string[] | undefined;
}

export interface Application {
  /**
   * The objects to create, in the order of the manifests. They are isolated: each has a kind of `RESOURCES`,
   * and refers to nothing outside `namespace`.
   */
  objectsIn(namespace: string): readonly KubeObject[];
  readonly owners: readonly PodOwner[];
  /** The names of the Jobs, which must complete during startup. */
  readonly jobs: readonly string[];
  readonly hooks: InstallHooks;
  readonly services: readonly ServiceEntry[];
  /** The Service through which clients connect. Without one, each client connects to its node's pod. */
  readonly clientService: ServiceEntry | undefined;
  /** What the isolation has replaced or left out, for the console. */
  readonly notes: readonly string[];
  /** The entries of the target's `share`. */
  readonly shared: readonly string[];
  /**
   * What `share` lets the pods connect to: `SERVICE.NAMESPACE`, `Namespace/NAME`, host names and addresses.
   * An entry may come from a Secret.
   */
  readonly sharedDestinations: readonly string[];
  /** The objects and notes for a run. Throws `BadInputError` if a text names another of the namespaces. */
  inCluster(cluster: ClusterFacts): Pick<Application, 'objectsIn' | 'notes'>;
  readonly credentials: Credentials;
}

type Manifests = LoadedTarget<'manifests'> & { readonly application: Application };

export function manifestsTarget(target: LoadedTarget): Manifests {
  if (target.kind === 'manifests') return target as Manifests;
  const message = `the deployment "kubernetes" runs servers from their manifests, and "${target.name}" names none`;
  throw new BadInputError('no-capability', message);
}
