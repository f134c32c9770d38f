/** What runs on the machines of a simulated cluster. Each kind of target has its own implementation. */

import type { Client } from '../../core/client.ts';
import type { Faults, NodeExit, NodeHealth, Recovery } from '../../core/cluster.ts';
import type { FileCoverage } from '../../core/code-coverage.ts';
import type { SiteUse } from '../../core/faults/thread-stall.ts';
import type { HostLookup } from '../../core/fingerprint.ts';
import type { MaybePromise } from '../../core/maybe-promise.ts';
import type { NodeId } from '../../core/node.ts';
import type { ClusterServers } from '../../core/node-exec.ts';
import type { StateInvariants } from '../../core/state-invariant.ts';
import type { Time } from '../../core/time.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import type { CheckResult } from '../../core/verdict/verdict.ts';
import type { SimWorld } from '../../sim/world.ts';
import type { ClusterSpec } from '../deployment.ts';
import type { NodeStop } from '../deploys/stops.ts';
import type { NodeVersions } from '../deploys/versions.ts';
import type { Supervisor } from '../server/supervisor.ts';
import type { SimStallFaults } from './faults/stall-faults.ts';
import type { SimStepFaults } from './faults/step-faults.ts';
import type { GapGuard } from './guards/gap-guard.ts';
import type { SimLateExits } from './late-exits.ts';
import type { SimNode } from './node-set.ts';
import type { SliceGuard } from './time.ts';

export interface SimSystem {
  readonly guard: SliceGuard;
  /** The faults that the target itself provides. */
  readonly faults?: Pick<
    Faults,
    'members' | 'failpoints' | 'net' | 'connections' | 'proxy' | 'dns' | 'steps' | 'stalls'
  >;
  /** Set if the run has step faults. */
  readonly stepWatcher?: SimStepFaults['watcher'] | undefined;
  /** Set if the run has stalls of threads. */
  readonly stalls?: SimStallFaults | undefined;
  readonly checkers?: readonly Checker[];
  readonly clientNodes?: readonly NodeId[];
  readonly invariants?: CheckResult | undefined;
  /** Set for servers; the supervisor once the target's module has been loaded. */
  readonly recovery?: Recovery;
  readonly supervisor?: Supervisor | undefined;
  readonly servers?: ClusterServers;
  /** See `TaskHost.fetch`. */
  readonly fetch?: typeof fetch;
  /** Set if nodes can be native programs. */
  readonly gaps?: GapGuard;
  /** Default: those of the world. */
  readonly exits?: readonly NodeExit[];
  /** Whether a membership change accounts for the exit with this index. */
  isExitExcused?(index: number): boolean;
  /** Default: a node is healthy if it is running. */
  health?(time: Time): Promise<readonly NodeHealth[]>;
  /** Starts the nodes for the first time, and resolves when the load can begin. */
  ready(time: Time, faults: Faults): MaybePromise<void>;
  isStarting?(): boolean;
  /** Starts a new incarnation of a node that is down. */
  boot(node: NodeId): void;
  readonly versions?: NodeVersions;
  /** Signals a node that is up, and calls back when it has ended. Default: the signal kills it. */
  stop?(node: NodeId, request: { signal: string; graceMs: number }, done: (stop: NodeStop) => void): void;
  /** Set for servers and containers. Undefined until the target's module has been loaded. */
  serverOf?(node: NodeId): SimNode | undefined;
  /** The replication role of a node that is running. */
  roleOf(node: NodeId): string;
  client(process: number, node: NodeId): Client;
  /** Calls back when the system has come to rest, or has had its time to. */
  settle?(done: () => void): void;
  codeCoverage?(): readonly FileCoverage[];
  callSites?(): readonly SiteUse[] | undefined;
  nativeFiles?(): readonly string[];
  hostLookups?(): readonly HostLookup[];
  diskReach?(): CheckResult | undefined;
  lastWords?(): readonly string[];
  close?(): void;
}

export function invariantsOf(spec: ClusterSpec): StateInvariants<unknown> | undefined {
  const { target, invariants, observers } = spec;
  if (invariants === false) return undefined;
  return target.invariants && (observers?.wrapInvariants?.(target.invariants) ?? target.invariants);
}

export type SimSystemFactory = (world: SimWorld, lateExits: SimLateExits) => SimSystem;
