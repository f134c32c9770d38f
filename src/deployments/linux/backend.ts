/**
 * What differs between deployments of real processes: where the nodes run, and which faults can be injected
 * there. `RealCluster` works with any backend.
 */

import type { Client } from '../../core/client.ts';
import type { Faults, NodeHealth } from '../../core/cluster.ts';
import type { NodeView } from '../../core/context.ts';
import type { Crash } from '../../core/crash.ts';
import type { NodeId } from '../../core/node.ts';
import type { NodeExec } from '../../core/node-exec.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { EgressEvidence } from '../../core/verdict/egress.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { Address } from '../../env/real/dialler.ts';
import type { ServerNode } from '../../target/server-target.ts';
import type { ClusterSpec } from '../deployment.ts';
import type { NodeStop, StopRequest } from '../deploys/stops.ts';
import type { NodeVersions } from '../deploys/versions.ts';
import type { ExistingTests } from '../server/existing-tests.ts';
import type { PrivateView } from '../user-files/private-view.ts';
import type { InterceptedLinks } from './links/intercepted-links.ts';

/** One node across restarts, wherever its process runs. */
export interface ManagedNode {
  readonly id: NodeId;
  readonly view: NodeView;
  /** The id of its container image, if the user has chosen that. */
  readonly image?: string;
  /** Where clients reach it, while it is up. */
  readonly address: Address | undefined;
  readonly pid: number | null;
  /** The node's process has ended, although `view` may count it as up because the backend will restart it. */
  readonly hasDied?: boolean;
  /** Starts the node unless it is running. Resolves when its port is open. */
  start(): Promise<void>;
  /**
   * Sends SIGKILL, even if it is paused. Resolves to its pid when it has exited, or to null if it was down.
   */
  kill(): Promise<number | null>;
  /** Signals it, and kills it after the grace period. Resolves when it has ended, or to null if not up. */
  stop?(request: StopRequest): Promise<NodeStop | null>;
  /** Deletes its data while it is down. Resolves to the number of files removed. */
  wipe(): Promise<number>;
  /** Resolves to the pid once it has stopped, or to null if it is not up. */
  pause(): Promise<number | null>;
  /** Resolves to the pid once it runs again, or to null if it was not paused. */
  resume(): Promise<number | null>;
  /** The nodes that must be healthy before it is restarted, if the backend has an order of its own. */
  readonly after?: readonly NodeId[];
  /** See `LifeCycle.needs`. */
  readonly needs?: readonly NodeId[];
  /** See `NodeDriver.isWithheld`. */
  readonly isWithheld?: boolean;
  /** Checks its health once, if the backend has a check of its own. */
  probe?(): Promise<NodeHealth>;
  /** See `NodeDriver.msSinceRestart`. */
  msSinceRestart?(): number;
  /** Turns the deployment's own restart policy off, or on again. */
  suspendRestarts?(isSuspended: boolean): Promise<void>;
  /** Kills it and prevents further starts. */
  retire(): Promise<void>;
}

/** What a backend reports to the cluster. */
export interface BackendEvents {
  onLog(node: NodeId, text: string): void;
  /** A node exited unexpectedly. */
  onUnaskedExit(node: NodeId, reason: string, crash: Crash): void;
  /** A node exited, and the backend's own supervisor restarts it. */
  onRestart(node: NodeId, reason: string): void;
  /** The backend has withheld or ended the faults of a node, as its system asked. */
  onSpared(node: NodeId): void;
  /** A node is no longer ready. If a fault is active, its heal waits until the node is ready again. */
  onUnready(node: NodeId): void;
  /** The backend itself failed, and the run cannot continue. */
  onFailure(error: unknown): void;
}

/** What a backend may know about the faults of the run. */
export interface FaultActivity {
  /** The time since the last heal was complete: 0 while a fault is active, and Infinity before the first. */
  faultFreeMs(): number;
  hasNetworkFault(): boolean;
}

/**
 * The specification that a backend receives: the run directory exists, module paths are loadable by a node's
 * process (`loadableModules`), and connections must present the token.
 */
export interface BackendSpec extends ClusterSpec {
  readonly token: string;
  /** The local directory with the files of `install.from`. */
  readonly installFolder?: string;
  readonly versions: NodeVersions;
  readonly events: BackendEvents;
  readonly activity: FaultActivity;
  /** The time of the run, which is 0 until the nodes are ready. */
  readonly nowNs: () => number;
}

export interface NodeBackend {
  readonly nodes: ReadonlyMap<NodeId, ManagedNode>;
  /** Set if the nodes are external servers. */
  readonly servers?: readonly ServerNode[];
  /** Where client programs reach the nodes, if not at the nodes' own addresses. */
  readonly programHosts?: ReadonlyMap<NodeId, string> | undefined;
  /** Set if clients connect to this host of a load balancer, so that the serving node is unknown. */
  readonly balancerHost?: string | undefined;
  /** Set if the nodes have a private view of the user's files. Client programs and tests then share it. */
  readonly fileView?: PrivateView | undefined;
  /** Set if the load is the existing tests of a Compose project. */
  readonly tests?: ExistingTests | undefined;
  /** Set if the deployment has the capability `node.exec`. */
  readonly exec?: NodeExec;
  /** The total time for which the backend itself has delayed the starts of nodes. No timeout counts it. */
  excusedMs?(): number;
  /** The engine's ids of the nodes' containers, whose processes do not descend from the control process. */
  readonly containerIds?: readonly string[];
  /** See `Cluster.egress`. */
  readonly egress?: EgressEvidence | undefined;
  /** See `Cluster.heldUp`. */
  readonly heldUp?: string | undefined;
  /** See `Cluster.checkers`. */
  readonly checkers?: readonly Checker[];
  /** Set if clients reach the nodes through the backend, and not through sockets. */
  client?(id: string, node: NodeId): Client;
  /** Set if a node's failure ends the run. It may happen after the last operation. */
  throwIfFailed?(): Promise<void>;
  /** All faults except process faults, which are the same on every backend. */
  readonly faults: Omit<Faults, 'process'>;
  /** The nodes that each node has called. Set if each has a network namespace or a machine of its own. */
  callees?(): Promise<ReadonlyMap<NodeId, readonly NodeId[]>>;
  /** Set if the run has step faults or proxy outages. */
  readonly links?: InterceptedLinks | undefined;
  /** Makes the nodes' files durable. Set if the backend has faults that lose unsynced writes. */
  syncDisks?(): Promise<void>;
  /** Starts to observe which files the load changes. Set if the backend can corrupt files. */
  watchFiles?(): Promise<void>;
  /** See `Cluster`. */
  unsyncedData?(): CheckResult | undefined;
  /** Heals all faults of the backend. */
  heal(): Promise<void>;
  /** Removes everything that the backend created. The nodes have been retired. */
  close(): Promise<void>;
}

/** Creates the backend, and cleans up after itself if that fails. */
export type OpenBackend = (spec: BackendSpec) => Promise<NodeBackend>;
