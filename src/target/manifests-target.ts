/** The definition of a target whose nodes are the pods of Kubernetes manifests. */
import type { RecoveryDeclaration } from '../core/liveness/declared-bounds.ts';
import type { GivenClients, ServerTarget } from './server-target.ts';

type Shared = 'name' | 'workloads' | 'setUp' | 'role' | 'cluster' | 'errors' | 'settings' | 'readyTimeoutS';

/** A target that names Kubernetes manifests, and brings clients for them. */
export interface ManifestsTarget extends Pick<ServerTarget, Shared>, RecoveryDeclaration {
  readonly summary?: string;
  /** Files and directories, relative to the target's module, or `-` for standard input. */
  readonly manifests: string | readonly string[];
  /** Clients by workload name. Without any, the load is test commands or probes. */
  readonly clients?: GivenClients;
  /**
   * The Service through which the clients connect, or else the Deployment or StatefulSet to whose pods they
   * connect. Default: the only one that has ports.
   */
  readonly clientService?: string;
  /** The limit for startup, in seconds or with a unit. Default: 120. */
  readonly startTimeoutS?: number | string;
  /** The load also waits for a pod to report `antithesis_setup`. */
  readonly waitForSetup?: boolean;
  /** Whether pods may connect to hosts outside the cluster that `share` does not name. Default: `allow`. */
  readonly egress?: 'allow' | 'block';
  /** The objects that the run leaves out, as `Kind` or `Kind/name`. */
  readonly omit?: readonly string[];
  /** What the run may use although it is outside its namespace, as the error messages name it. */
  readonly share?: readonly string[];
  /** The variables, keys and flags whose values the run does not rewrite. This allows no connection. */
  readonly verbatim?: readonly string[];
}
