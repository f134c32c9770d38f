/**
 * A running system, on any deployment. Its fault injection capabilities are data: a missing fault group is
 * a capability that the deployment lacks, and a scenario that needs it is rejected before it starts.
 */

import type { Client } from './client.ts';
import type { ClusterEvidence, SeparateEvidence } from './cluster-evidence.ts';
import type { ClusterView } from './context.ts';
import type { Crash } from './crash.ts';
import type { Eventual } from './eventual.ts';
import type { StepFault } from './faults/protocol-step.ts';
import type { ProxyOutage } from './faults/proxy-outage.ts';
import type { ThreadStall } from './faults/thread-stall.ts';
import type { TriggerSource } from './faults/trigger.ts';
import type { NewOp } from './history/history.ts';
import type { Inspection } from './inspection.ts';
import type { LogLine } from './log-line.ts';
import type { MaybePromise } from './maybe-promise.ts';
import type { NodeId } from './node.ts';
import type { ClusterServers } from './node-exec.ts';
import type { Time } from './time.ts';
import type { RecordedTraffic } from './traffic.ts';
import type { Checker } from './verdict/checker.ts';
import type { CheckResult } from './verdict/verdict.ts';

/**
 * What a nemesis needs. `membership`, `disk.loss` and failpoints come from the target, the others from the
 * deployment.
 */
export type Capability =
  | 'net.partition'
  | 'net.shape'
  | 'net.reset'
  | 'net.drop'
  | 'net.dns'
  | 'net.proxy'
  // Links may have `CLIENTS` at one end; links may have a port.
  | 'net.clients'
  | 'net.ports'
  | 'net.late-duplicates'
  // Faults can wait for one kind of request or reply.
  | 'net.steps'
  | 'client.disconnect'
  | 'process.kill'
  | 'process.pause'
  | 'process.stop'
  // One thread of a native program can be held at a system call.
  | 'process.stall'
  // The nodes have several versions; one of them may be another installation of faultline.
  | 'process.upgrade'
  | 'process.installation'
  // Commands can run on the nodes of a server.
  | 'node.exec'
  | 'pod.delete'
  | 'pod.evict'
  | 'pod.rollout'
  | 'clock.skew'
  | 'disk.corrupt'
  | 'disk.full'
  | 'disk.slow'
  | 'disk.power-failure'
  | 'disk.crash-point'
  // A crash point may be some file calls after its operation, and may be a kill.
  | 'disk.file-calls'
  | 'disk.error'
  | 'disk.loss'
  | 'resource.cpu'
  | 'resource.memory'
  | 'membership'
  | 'maintenance'
  | `failpoint.${string}`;

/** Stands for all clients at one end of a link. No node can have this name. */
export const CLIENTS: NodeId = '(clients)';

/** A direction of traffic: from one node to another, or between a node and `CLIENTS`. */
export interface Link {
  readonly from: NodeId;
  readonly to: NodeId;
  /** Only traffic whose source or destination port is this one. Default: all traffic. */
  readonly port?: number;
}

/** The proof that a fault took effect: the number of observed effects (0 for none), and what they were. */
export interface Effect {
  readonly count: number;
  /** Human-readable JSON, such as `{ dropped: 214 }` or `{ pid: 4711, signal: 'SIGKILL' }`. */
  readonly evidence: Readonly<Record<string, unknown>>;
  /** Set if the operation did not finish in time, in which case it has not healed any fault. */
  readonly error?: string;
}

/** How a shaped link is degraded. Omitted fields leave that aspect unchanged. */
export interface LinkShape {
  /** Added latency: `delayMs` plus a random amount of up to `jitterMs` per message. */
  readonly delayMs?: number;
  readonly jitterMs?: number;
  /**
   * The fraction of messages lost. If the kernel drops packets, TCP retransmits and messages are only late.
   */
  readonly lossRatio?: number;
  /** The fraction of messages duplicated. */
  readonly duplicateRatio?: number;
  /** A duplicate arrives up to this much later, and so after newer messages. Needs `net.late-duplicates`. */
  readonly duplicateDelayMs?: number;
  readonly bytesPerSecond?: number;
}

/** Faults of links, which affect all their traffic. */
export interface NetFaults {
  /** Drops all traffic on these links, in addition to the links that are already cut. */
  cut(links: readonly Link[]): MaybePromise<Effect>;
  /**
   * Restores every cut link. Counts the messages (or bytes) dropped since they were cut. Optional only for
   * deployments that implement it as `mend`.
   */
  heal?(): MaybePromise<Effect>;
  /** @deprecated Use `heal`. */
  mend(): MaybePromise<Effect>;
  /** Shapes these links, replacing any earlier shape. The evidence names the mechanism. */
  shape?(links: readonly Link[], shape: LinkShape): MaybePromise<Effect>;
  /** Removes all shaping. Counts the messages or packets that were delayed, lost or duplicated. */
  unshape?(): MaybePromise<Effect>;
  /** Resets the connections of these links. Messages in flight are lost. */
  reset?(links: readonly Link[]): MaybePromise<Effect>;
}

/**
 * Faults of single TCP connections, as a load balancer or a NAT causes them. A connection is on a link
 * whichever end opened it. New connections can be made at any time.
 */
export interface ConnectionFaults {
  /** Both ends of each established connection receive a reset. Counts the connections. */
  reset(links: readonly Link[]): MaybePromise<Effect>;
  /**
   * Until `stopResets`, a connection is reset when the end that accepted it next sends data: the request
   * is processed and its response is lost. Counts 0.
   */
  resetResponses(links: readonly Link[]): MaybePromise<Effect>;
  /** Ends `resetResponses`. Counts the connections that it has reset. */
  stopResets(): MaybePromise<Effect>;
  /** Every packet of the established connections vanishes, and neither end is notified. Counts them. */
  drop(links: readonly Link[]): MaybePromise<Effect>;
  /**
   * Ends `drop`. Its connections stay dead: an end that sends now receives a reset, and one that only waits
   * never finds out. Counts 0, unless `drop` found no connection and has taken the next one instead.
   */
  stopDrops(): MaybePromise<Effect>;
}

/** A proxy in front of a node loses its backend. A connection is on a link only if `from` opened it. */
export interface ProxyFaults {
  /** Ends the established connections, and counts them. New ones are accepted, and never reach the node. */
  fail(links: readonly Link[], outage: ProxyOutage): MaybePromise<Effect>;
  /** Ends every outage, and the connections that are still silent. Counts those that were accepted. */
  heal(): MaybePromise<Effect>;
}

/** Faults that wait for one kind of request or reply. `ClusterView.steps` lists those that have occurred. */
export interface StepFaults {
  /** Counts 0, because the step has not occurred yet. */
  arm(fault: StepFault): MaybePromise<Effect>;
  /** Ends all step faults. The evidence `byFault` has the effect of each, in the order of their arming. */
  heal(): MaybePromise<Effect>;
}

/** Faults that hold one thread at a system call. `ClusterView.callSites` lists those that have occurred. */
export interface StallFaults {
  /** Counts 0, because no thread has reached the call yet. */
  arm(fault: ThreadStall): MaybePromise<Effect>;
  /** Ends all stalls, and counts them. The nodes that they have crashed are left down. */
  heal(): MaybePromise<Crashes>;
}

/** The resolver reports a temporary failure, denies that the name exists, or does not respond. */
export type DnsFailure = 'servfail' | 'nxdomain' | 'timeout';

/** Faults of name resolution. */
export interface DnsFaults {
  /** The lookups of these nodes fail. Counts 0. */
  fail(nodes: readonly NodeId[], failure: DnsFailure): MaybePromise<Effect>;
  /** Counts the lookups that have failed. */
  heal(nodes: readonly NodeId[]): MaybePromise<Effect>;
}

/** How `start` treats the nodes that are down. */
export interface StartOptions {
  /** A server that has exited by itself stays down, so that a heal does not hide its crash. */
  readonly skipsExited?: boolean;
}

/** Faults of node processes. */
export interface ProcessFaults {
  /** Sends SIGKILL. Unsynced writes may be lost. Counts the nodes that were up and are now down. */
  kill(nodes: readonly NodeId[]): MaybePromise<Effect>;
  /** Starts the nodes that are down. Counts 0, because the kill has already provided the proof. */
  start(nodes: readonly NodeId[], options?: StartOptions): MaybePromise<Effect>;
  /** Removes all files of these nodes, which must be down. Counts the files. */
  wipe(nodes: readonly NodeId[]): MaybePromise<Effect>;
  pause?(nodes: readonly NodeId[]): MaybePromise<Effect>;
  resume?(nodes: readonly NodeId[]): MaybePromise<Effect>;
}

/** How nodes are asked to stop. */
export interface StopOptions {
  /** Default: SIGTERM, or the node's own stop signal. */
  readonly signal?: string | undefined;
  /** The time until SIGKILL. Default: 10 s, or the node's own grace period. */
  readonly graceMs?: number | undefined;
  /** The nodes next start with their next (1) or previous (-1) version. One that has none keeps running. */
  readonly versionStep?: 1 | -1 | undefined;
}

/** What a deploy does to nodes. `ProcessFaults.start` starts them again. */
export interface DeployFaults {
  /** Signals the nodes that are up and waits until they have ended, which is no crash. Counts them. */
  stop(nodes: readonly NodeId[], options: StopOptions): Promise<Effect> | Eventual<Effect>;
}

/** What Kubernetes does to pods. Their controllers replace them, and the nodes keep their names. */
export interface PodFaults {
  /**
   * Deletes the pods of the nodes that are up, and waits until they are gone. Counts them. `graceMs` replaces
   * their own grace period.
   */
  delete(nodes: readonly NodeId[], graceMs?: number): Promise<Effect>;
  /** Like `delete`, through the Eviction API. An eviction that is refused counts 0. */
  evict(nodes: readonly NodeId[], graceMs?: number): Promise<Effect>;
  /** Waits briefly for the pods that replace the deleted ones, and names them. Counts 0. */
  replace(nodes: readonly NodeId[]): Promise<Effect>;
  /** Has the controllers of these nodes replace all of their pods. Counts 0, because none is replaced yet. */
  startRollout(nodes: readonly NodeId[]): Promise<Effect>;
  /**
   * Waits until the rollouts of these nodes are complete or have stalled, and counts the pods that they have
   * replaced. It has an error if another fault may be holding one up.
   */
  finishRollout(nodes: readonly NodeId[]): Promise<Effect>;
}

/** A wall clock that oscillates: `offsetMs` ahead for one period, correct for the next. */
export interface Strobe {
  readonly offsetMs: number;
  readonly periodMs: number;
}

/**
 * Faults of the nodes' wall clocks; monotonic clocks are never affected. Offsets accumulate until the
 * reset. A drift replaces the previous drift, and a strobe the previous strobe.
 */
export interface ClockFaults {
  /** Moves the wall clocks by `offsetMs`, which may be hours or negative. Counts the clocks moved. */
  bump(nodes: readonly NodeId[], offsetMs: number): MaybePromise<Effect>;
  /**
   * Speeds up the wall clocks by this ratio (0.01 is one percent), or slows them down. Counts the clocks,
   * or 0 if only the reset can measure the drift.
   */
  drift(nodes: readonly NodeId[], ratio: number): MaybePromise<Effect>;
  strobe(nodes: readonly NodeId[], strobe: Strobe): MaybePromise<Effect>;
  /** Heals all clock faults on all nodes. Counts the clocks that were observed to be wrong, or 0. */
  reset(): MaybePromise<Effect>;
}

/** How a file is corrupted. The last two replace a whole sector; see `choose-damage.ts`. */
export type DiskDamage = 'flip' | 'truncate' | 'misdirected-write' | 'lost-write';

/** File system operations. A multi-step update may be interrupted between any two of them. */
export type FileStep = 'rename' | 'remove' | 'truncate' | 'sync-folder' | 'sync-file' | 'create' | 'write';

/** The power fails just before a node performs this operation for the `occurrence`-th time. */
export interface CrashPoint {
  readonly before: FileStep;
  readonly occurrence: number;
  /** The crash comes this many file calls later: with 1, between the operation and the next call. */
  readonly callsLater?: number;
  /** A kill loses nothing that was written. Default: `power`. */
  readonly crash?: 'power' | 'kill';
}

/** Which calls of a disk fail with `EIO`. */
export interface DiskErrors {
  readonly call: 'write' | 'fsync';
  readonly errorRatio: number;
  /** What the heal does to the cached pages that failed syncs have left unwritten. */
  readonly aftermath: 'keep' | 'evict' | 'reboot';
}

/** The nodes that crashed, at their crash point or because the wait for it ended. */
export interface Crashes extends Effect {
  readonly nodes: readonly NodeId[];
}

/** The nodes whose files were restored. They may still hold corrupt data in memory. */
export interface Repair extends Effect {
  readonly nodes: readonly NodeId[];
}

export interface FillOptions {
  /** Overwrites fail too, as on btrfs or ZFS. Needs `disk.error`. */
  readonly copyOnWrite?: boolean;
}

/** Disk faults. Each is a separate capability. */
export interface DiskFaults {
  /**
   * Corrupts one file on each of these nodes, which must be down. Counts the corrupted bytes.
   *
   * No program can distinguish corruption at the very end of a log from a torn write, so that is never
   * injected. The affected bytes are durable and followed by later writes, or belong to a file that was
   * complete when it was renamed into place.
   *
   * `file` is a glob, relative to the data directory. Without a slash, it applies at any depth.
   */
  corrupt?(nodes: readonly NodeId[], damage: DiskDamage, file?: string): MaybePromise<Effect>;
  /** Restores corrupted bytes that the node has not overwritten since. The node may be up. Counts 0. */
  repair?(nodes: readonly NodeId[]): MaybePromise<Repair>;
  /** Fills the disks. Counts the nodes on which a write is proven to fail, unless `free` can count. */
  fill?(nodes: readonly NodeId[], options?: FillOptions): MaybePromise<Effect>;
  /** Heals `fill`. Counts the failed writes, if the deployment can observe them. */
  free?(nodes: readonly NodeId[]): MaybePromise<Effect>;
  /** Stalls every sync for up to `stallMs`. Counts the nodes proven slower, unless `unslow` can count. */
  slow?(nodes: readonly NodeId[], stallMs: number): MaybePromise<Effect>;
  /** Heals `slow`. Counts the stalled syncs, if the deployment can observe them. */
  unslow?(nodes: readonly NodeId[]): MaybePromise<Effect>;
  /**
   * Cuts the power of all these nodes at the same instant, so that they lose unsynced writes.
   * `ProcessFaults.start` restarts them. Counts the nodes that were up.
   */
  cutPower?(nodes: readonly NodeId[]): MaybePromise<Effect>;
  /** Arms a crash point on each of these nodes. Counts 0, because nothing has crashed yet. */
  crashAt?(nodes: readonly NodeId[], point: CrashPoint): MaybePromise<Effect>;
  /**
   * Ends `crashAt`: running nodes that have not reached the crash point lose power now. Counts all crashes.
   */
  crashRest?(nodes: readonly NodeId[]): MaybePromise<Crashes>;
  /** Makes calls fail with `EIO`. Counts 0. */
  fail?(nodes: readonly NodeId[], errors: DiskErrors): MaybePromise<Effect>;
  /** Heals `fail`. Counts the calls that have failed. Kills the nodes that made them, and names those. */
  unfail?(nodes: readonly NodeId[]): MaybePromise<Crashes>;
}

/** A number of bytes, or a share of what the node uses at the moment. */
export type MemoryLimit = { readonly limitBytes: number } | { readonly usageRatio: number };

/** Limits of a node's cgroup. Setting one counts 0, because only a limit that is reached has an effect. */
export interface ResourceFaults {
  throttle(nodes: readonly NodeId[], cpus: number): MaybePromise<Effect>;
  /** Counts the periods in which the nodes were throttled. */
  unthrottle(nodes: readonly NodeId[]): MaybePromise<Effect>;
  limitMemory(nodes: readonly NodeId[], limit: MemoryLimit): MaybePromise<Effect>;
  /** Counts the times that the nodes reached the limit, and the OOM kills. */
  unlimitMemory(nodes: readonly NodeId[]): MaybePromise<Effect>;
}

/**
 * Membership changes, which the system itself must perform. A change that has not completed after `waitMs`
 * continues in the background.
 */
export interface MemberFaults {
  /** Removes these nodes, one at a time. Counts the completed removals. */
  leave(nodes: readonly NodeId[], waitMs: number): Eventual<Effect>;
  /**
   * Adds the removed nodes back, with an error unless all of them rejoin. Counts the removals that no
   * earlier effect has counted.
   */
  join(nodes: readonly NodeId[], waitMs: number): Eventual<Effect>;
  /** The nodes whose removal is confirmed. The system no longer depends on their data. */
  readonly away: readonly NodeId[];
  /** Has these nodes rejoin with an empty disk, once their removal is confirmed. `join` counts that. */
  wipe?(nodes: readonly NodeId[]): Effect;
  /** How long each change took before the load, if it was rehearsed. */
  readonly rehearsedMs?: { readonly leave: number; readonly join: number };
}

/** The tasks that a cluster declares, such as a snapshot. They run in the background. */
export interface MaintenanceFaults {
  /** Starts the task for each node, and waits for this share of its rehearsed duration. Counts 0. */
  start(nodes: readonly NodeId[], task: string, progress: number): Eventual<Effect>;
  /** Waits until the tasks of these nodes have ended. Counts those that have succeeded. */
  finish(nodes: readonly NodeId[]): Eventual<Effect>;
}

/** Failpoints: locations in the target's own code that fail on demand. */
export interface FailpointFaults {
  /**
   * Enables the failpoint in this mode on these nodes; an empty mode disables it. Counts how often it has
   * triggered since it was last set. Unresponsive nodes receive the change once they respond.
   */
  set(name: string, nodes: readonly NodeId[], mode: string): Eventual<Effect>;
}

/** The groups of faults that a deployment can inject. It omits those that it does not support. */
export interface Faults {
  readonly net?: NetFaults;
  readonly connections?: ConnectionFaults;
  readonly proxy?: ProxyFaults;
  readonly steps?: StepFaults;
  readonly stalls?: StallFaults;
  readonly dns?: DnsFaults;
  readonly process?: ProcessFaults;
  readonly deploys?: DeployFaults;
  readonly pods?: PodFaults;
  readonly clock?: ClockFaults;
  readonly disk?: DiskFaults;
  readonly resources?: ResourceFaults;
  readonly members?: MemberFaults;
  readonly maintenance?: MaintenanceFaults;
  readonly failpoints?: FailpointFaults;
}

export type { LogLine };

/** A node that exited unexpectedly: its program threw, or its process terminated. */
export interface NodeExit {
  readonly node: NodeId;
  readonly timeNs: number;
  readonly reason: string;
  /** What `reason` describes. It may be omitted if the node is restarted. */
  readonly crash?: Crash;
  /** The node is restarted, usually by its policy, so the exit is counted and is not a failure. */
  readonly isRestarted?: true;
  /** No policy restarted the node: faultline retried a start that a fault had hit. */
  readonly isStartRetried?: true;
  /**
   * The node exited soon after its full disk was freed, and was restarted. `proven`: a write of it had been
   * refused. `possible`: the deployment cannot tell.
   */
  readonly afterFullDisk?: 'proven' | 'possible';
  /** How the deployment itself may have caused the exit. */
  readonly hint?: string;
}

/** The state of a node after recovery. */
export interface NodeHealth {
  readonly node: NodeId;
  /**
   * The strongest check that the node has: its process runs, its port is open, or its own check passes.
   * `exit` is for a one-shot service that has ended.
   */
  readonly probe: 'exit' | 'process' | 'port' | 'ready' | 'healthcheck';
  /** Why the node is not healthy, as a predicate: `is not running`. Omitted if it is healthy. */
  readonly problem?: string;
  /** Why it cannot be decided whether the node is healthy, as a predicate. */
  readonly inconclusive?: string;
  /** How it failed to start after an upgrade or a rollback, as a predicate. It may be healthy again. */
  readonly failedDeploy?: string;
}

/** The trace of a deterministic run. */
export interface TraceView {
  /** A hash of every event, as sixteen hex digits. */
  readonly hash: string;
  /** The number of events. */
  readonly length?: number;
  /** Index of the first entry in which the other differs, or -1; both must have been recorded. */
  firstDifference(other: TraceView): number;
  /** A human-readable description of an entry. */
  describe(index: number): string;
  /** Which node and program caused the first difference, which is at `index`, and why, if that is known. */
  explainDifference?(other: TraceView, index: number): string;
}

/** Extends a heal by the time that servers need to start, which then does not count against `--recovery`. */
export interface Recovery {
  /** A fault is about to be injected. */
  onFault(): void;
  /** The last active fault is about to be healed. */
  beforeLastHeal?(): void;
  /** Yields further evidence for the heal. `isLast`: no other fault is active. */
  afterHeal(isLast: boolean): Eventual<Effect['evidence']>;
}

export interface Cluster extends SeparateEvidence {
  readonly nodes: readonly NodeId[];
  /** The nodes that clients connect to. Default: all. */
  readonly clientNodes?: readonly NodeId[];
  readonly time: Time;
  readonly view: ClusterView;
  readonly faults: Faults;
  /** The addresses of the nodes, and commands on them. Set if the nodes are servers. */
  readonly servers?: ClusterServers | undefined;
  /** A new client for one process, initially connected to `node`. */
  client(process: number, node: NodeId): Client;
  /**
   * Resolves when every node responds. Rejects with a `FaultlineError` that names the node and the cause.
   * A real cluster calls `beforeSetUp` between the start of its nodes and the target's `setUp`, and
   * `afterTests` after each execution of the target's `tests` that precedes the load.
   */
  ready(beforeSetUp?: () => void, afterTests?: () => void): MaybePromise<void>;
  /** Whether the nodes are still in their first start, if `ready` does not wait for that. */
  isStarting?(): boolean;
  /** Set if the nodes are servers. */
  readonly recovery?: Recovery | undefined;
  /** The event trace, if the deployment is deterministic. */
  readonly trace?: TraceView;
  /** Set if the deployment is deterministic. */
  readonly inspection?: Inspection;
  /** Checkers of what only the cluster has observed, such as its traffic. */
  readonly checkers?: readonly Checker[];
  /** The nodes that exited unexpectedly. */
  readonly exits: readonly NodeExit[];
  /** The result of the target's state invariants so far, if it has any and the deployment can check them. */
  readonly invariants?: CheckResult | undefined;
  /** Set if the run has triggers. */
  readonly triggers?: TriggerSource | undefined;
  /** Whether the machine of a real run has just had too little CPU for the load. */
  readonly isSaturated?: boolean;
  /** The share of that machine's CPU time that has just been in use. */
  readonly busyRatio?: number;
  /** The pairs of simulated servers that have exchanged data. */
  usedLinks?(): readonly (readonly [NodeId, NodeId])[];
  /** After `close`: the traffic of a real cluster, if that was recorded. */
  traffic?(): RecordedTraffic | undefined;
  /** What the cluster has observed so far. It is complete once the cluster is closed. */
  evidence?(): ClusterEvidence;
  /** Receives each recorded operation, so that the trace covers it. */
  observe?(op: NewOp): void;
  /** Heals every fault, regardless of which nemesis injected it. */
  heal(): MaybePromise<void>;
  /** Probes every node after the last heal and the final reads, waiting as long as a start may take. */
  health?(): Promise<readonly NodeHealth[]>;
  /** The nodes that a heal or `health` is waiting for. */
  awaitedNodes?(): readonly NodeId[];
  /** Lets the healed, idle system run for as long as the target's liveness invariants need. */
  settle?(): Promise<void>;
  /** Stops everything that the deployment started; safe to call twice. */
  close(): MaybePromise<void>;
}
