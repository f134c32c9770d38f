/**
 * What a generator sees when it is asked for the next operation: the time, the free threads, a view of the
 * cluster, and randomness that depends only on the seed and the number of operations so far.
 */
import type { ProtocolStep } from './faults/protocol-step.ts';
import type { CallSite, SiteUse } from './faults/thread-stall.ts';
import type { NodeId } from './node.ts';
import type { Random } from './random.ts';

/** A worker. Client threads are 0 … concurrency-1; after a crash, a thread continues as a new process. */
export type ThreadId = number;
/** The nemesis runs on a thread of its own, the highest bit of every thread set. */
export const NEMESIS_THREAD: ThreadId = -1;

/** State of a node as far as the harness knows it. */
export interface NodeView {
  readonly id: NodeId;
  readonly state: 'up' | 'down' | 'paused';
  /** The role that the program reports, such as `leader`; `unknown` until it does. */
  readonly role: string;
  /** Set if `--nemesis-targets` names other nodes only: nemeses must not select this one. */
  readonly isSpared?: true;
  /** Set for a server that is starting, and is not ready yet. */
  readonly isStarting?: true;
  /** On Kubernetes: the Deployment or StatefulSet whose rollout replaces its pod. */
  readonly controller?: string;
  /** In a run with upgrades: which of its versions it runs, from 0 for the oldest. */
  readonly version?: { readonly index: number; readonly count: number };
}

/** The last known state of the nodes, from which nemesis generators choose their victims. */
export interface ClusterView {
  readonly nodes: readonly NodeView[];
  /** In a run with step faults: the kinds of requests that have occurred under load so far. */
  readonly steps?: readonly ProtocolStep[] | undefined;
  /** In a run with stalls: the call sites that native servers have reached so far. */
  readonly callSites?: readonly (CallSite & SiteUse)[] | undefined;
}

export interface Context {
  /** Nanoseconds since the start of the run. */
  readonly timeNs: number;
  readonly concurrency: number;
  readonly cluster: ClusterView;
  /**
   * Keyed by (seed, operations invoked so far, ordinal of the draw in this call), so repeating a call at the
   * same point gives the same draws.
   */
  readonly random: Random;
  /** Number of threads visible here, and how many of them are free. */
  readonly threadCount: number;
  readonly freeCount: number;
  /** A fairly chosen free thread, or undefined if there is none. */
  someFree(): ThreadId | undefined;
  isFree(thread: ThreadId): boolean;
  /** All threads visible here, ascending, the nemesis last. */
  threads(): readonly ThreadId[];
  /** Process that the thread currently runs. */
  processOf(thread: ThreadId): number;
  /** The same moment, but only the threads that `keep` accepts are visible. `keep` must be pure. */
  only(keep: (thread: ThreadId) => boolean): Context;
}
