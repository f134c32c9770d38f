/**
 * Runs the nodes of a server target as a service manager would, in the simulator and on real deployments
 * alike. At every start, a node waits until the nodes that it starts `after` are ready and reachable.
 */
import type { Link, NodeHealth } from '../../core/cluster.ts';
import type { StartEvidence } from '../../core/faults/fault-record.ts';
import type { NodeId } from '../../core/node.ts';
import type { ServerNode } from '../../target/server-target.ts';
import type { LifeCycle } from './definition.ts';
import { healthOf } from './health.ts';
import { StartError } from './start-error.ts';
import { StartupClock } from './startup-clock.ts';
import { type Membership, type NodeDriver, SupervisedNode } from './supervised-node.ts';
import { type ControlClock, sleep } from './timeout.ts';

/** How long a heal waits for starting nodes while other faults are active, which may keep them from it. */
const GRACE_MS = 2000;
const POLL_MS = 5;

export interface SupervisorOptions {
  readonly nodes: readonly ServerNode[];
  readonly clock: ControlClock;
  /**
   * `readyTimeoutS` limits the whole recovery, from the last heal. By default it applies in turn to a start
   * during a fault, to its retry, and to the final check, which suits only a short limit.
   */
  readonly hasSingleDeadline?: boolean;
  lifeCycleOf(node: ServerNode): LifeCycle;
  driverOf(node: ServerNode): NodeDriver;
  /**
   * Calls `fn` soon, where it may use promises and timers. The synchronous methods may be called from
   * anywhere, which in the simulator includes other programs' turns.
   */
  defer(fn: () => void): void;
  /** The node's process has ended, or is about to. */
  onDown?(node: NodeId): void;
  /** The deployment itself has failed. */
  onFailure(error: unknown): void;
}

export type LinkFault = 'cut' | 'shaped' | 'reset' | 'dropped' | 'proxied';

export class Supervisor {
  /** The links that network faults affect. */
  readonly faultyLinks: Record<LinkFault, Link[]> = {
    cut: [],
    shaped: [],
    reset: [],
    dropped: [],
    proxied: [],
  };
  /** The nodes whose lookups fail. */
  readonly unresolving = new Set<NodeId>();
  readonly #options: SupervisorOptions;
  readonly #beingChecked = new Set<SupervisedNode>();
  readonly #nodes: ReadonlyMap<NodeId, SupervisedNode>;
  /** No fault is active. */
  #isQuiet = true;
  /** While the last fault is being healed: the nodes that the heal starts, for which the fault is over. */
  #revived: Set<SupervisedNode> | undefined;
  #quietSinceMs = 0;
  #faultCount = 0;
  /** When the nodes were ready after the last heal; undefined until they are. */
  #recoveredMs: number | undefined;
  /** The nodes that the nemesis operation in progress has started in another version. */
  #deployed: SupervisedNode[] = [];
  /** The nodes that the nemesis operation in progress has asked to start. */
  readonly #requested = new Set<SupervisedNode>();
  /** Runs from when the last fault is undone until its heal completes. */
  #startup: StartupClock | undefined;
  #isClosed = false;
  #failure: { readonly error: unknown } | undefined;

  constructor(options: SupervisorOptions) {
    this.#options = options;
    const { clock, defer, nodes } = options;
    const supervision = { clock, defer, onChange: () => this.#launchDue() };
    this.#nodes = new Map(
      nodes.map((node) => [
        node.id,
        new SupervisedNode(node.id, options.lifeCycleOf(node), options.driverOf(node), supervision),
      ]),
    );
  }

  /** The first start. Throws a `FaultlineError` that says why a node did not get ready. */
  async startAll(): Promise<void> {
    const nodes = [...this.#nodes.values()];
    this.#quietSinceMs = this.#nowMs;
    for (const node of nodes) node.enter('waiting');
    this.#launchDue();
    const hasFailed = (node: SupervisedNode): boolean =>
      this.#isGivenUp(node) || (!node.isLaunching && (node.phase === 'failed' || node.phase === 'exited'));
    await this.#until(() => nodes.some(hasFailed) || nodes.every(({ phase }) => phase === 'up'));
    this.#recoveredMs = this.#nowMs;
    const failed = nodes.find(hasFailed);
    if (failed === undefined) return;
    if (!this.#isGivenUp(failed)) throw failed.error;
    const { id, lifeCycle, restarts } = failed;
    const { noun = 'node', timeoutName = 'startTimeoutS', startTimeoutS } = lifeCycle;
    const predicate = `kept exiting for ${startTimeoutS} s (${timeoutName}): ${restarts.lastReason}`;
    throw new StartError('start-timeout', id, predicate, undefined, noun).advise(failed.toInstall);
  }

  /** Starts these nodes, which are down, as soon as their order allows. */
  start(ids: readonly NodeId[]): void {
    const nodes = ids.filter((id) => !this.isRemoved(id)).map((id) => this.#node(id));
    for (const node of nodes) if (node.phase !== 'backoff') node.enter('waiting');
    for (const node of nodes) this.#revived?.add(node);
    for (const node of nodes) this.#requested.add(node);
    this.#deployed.push(...nodes.filter(({ versionStarts }) => versionStarts.isPending));
    this.#options.defer(() => this.#launchDue());
  }

  /** Resolves when the processes that can be started have opened their ports, or have failed to. */
  async untilLaunched(): Promise<void> {
    this.#launchDue();
    // A real heal waits here, before `onHeal`, so most of a start is over by then.
    if ([...(this.#revived ?? [])].some(({ isLaunching }) => isLaunching))
      this.#startup = new StartupClock(this.#nowMs);
    const endMs = this.#nowMs + GRACE_MS;
    const isBusy = (node: SupervisedNode): boolean =>
      node.isLaunching || (node.phase === 'waiting' && this.#isPending(node) && this.#nowMs < endMs);
    await this.#until(() => ![...this.#nodes.values()].some(isBusy));
  }

  /** Whether it has exited by itself, for good. */
  hasExited(id: NodeId): boolean {
    return this.#node(id).phase === 'exited';
  }

  async setMembership(id: NodeId, membership: Membership): Promise<void> {
    const node = this.#node(id);
    node.membership = membership;
    if (membership === 'removed') {
      node.enter('down');
      this.onFreshStart(id);
    }
    // A node that is restarted as soon as it has left may join again by itself.
    await node.driver.suspendRestarts?.(membership !== 'member');
  }

  /** No heal starts it. */
  isRemoved(id: NodeId): boolean {
    return this.#node(id).membership === 'removed';
  }

  /** The node has exited by itself. True if a membership change accounts for that, and no policy applies. */
  excuseExit(id: NodeId, reason: string): boolean {
    const node = this.#nodes.get(id);
    if (node === undefined || node.membership === 'member') return false;
    this.#options.onDown?.(id);
    if (node.phase !== 'down') node.onExit(reason, false, true);
    return true;
  }

  isReady(id: NodeId): boolean {
    return this.#node(id).phase === 'up';
  }

  /** Whether it is not ready, although no fault has ended it. */
  isUnready(id: NodeId): boolean {
    return !['up', 'down'].includes(this.#node(id).phase);
  }

  /** The node is down, and next starts in this version, even if it has exited by itself. */
  onMove(id: NodeId, version: string): void {
    this.#node(id).enter('down');
    this.#node(id).versionStarts.onMove(version);
    this.onFreshStart(id);
  }

  /** The node next starts with a new disk or version, or as a new member. */
  onFreshStart(id: NodeId): void {
    this.#node(id).readyCallMs = Infinity;
  }

  /** What nemeses may know of its phase. */
  viewOf(id: NodeId): { readonly isStarting?: true } {
    return ['up', 'down', 'exited'].includes(this.#node(id).phase) ? {} : { isStarting: true };
  }

  /** Why its latest start has failed, if it has. */
  errorOf(id: NodeId): string | undefined {
    const { phase, error } = this.#node(id);
    return phase === 'failed' || phase === 'exited' ? error?.message : undefined;
  }

  /** A fault ends the node, so its restart policy does not apply. */
  onKill(id: NodeId): void {
    this.#options.onDown?.(id);
    if (!this.hasExited(id)) this.#node(id).enter('down');
  }

  /** The deployment has withheld or ended a fault, so the node may run although no heal has started it. */
  onSpared(id: NodeId): void {
    const { phase, driver } = this.#node(id);
    if ((phase === 'down' || phase === 'exited') && driver.state() === 'up') this.start([id]);
  }

  /** The deployment says that the node is no longer ready. If a fault may be the cause, its heal waits. */
  onUnready(id: NodeId): void {
    if (this.faultFreeMs === 0 && this.#node(id).phase === 'up') this.start([id]);
  }

  /** The time since the nodes were ready after the last heal: 0 until then, and Infinity before any fault. */
  get faultFreeMs(): number {
    if (this.#faultCount === 0) return Infinity;
    return this.#isQuiet && this.#recoveredMs !== undefined ? this.#nowMs - this.#recoveredMs : 0;
  }

  get hasNetworkFault(): boolean {
    return this.unresolving.size > 0 || Object.values(this.faultyLinks).some((links) => links.length > 0);
  }

  /** The node has exited by itself. Returns whether it is restarted. */
  onExit(id: NodeId, reason: string, isFailure: boolean, isFinal = false): boolean {
    this.#options.onDown?.(id);
    return this.#nodes.get(id)?.onExit(reason, isFailure, isFinal) ?? false;
  }

  /** Whether it restarts after its latest exit only because a fault had hit that start. */
  isStartRetried(id: NodeId): boolean {
    return this.#nodes.get(id)?.isStartRetried ?? false;
  }

  /** The node has exited, and the deployment's own supervisor restarts it. */
  onRestart(id: NodeId, reason: string): void {
    this.#options.onDown?.(id);
    this.#nodes.get(id)?.restarts.add(this.#nowMs, reason);
  }

  onFault(): void {
    this.#isQuiet = false;
    this.#faultCount++;
    this.#deployed = [];
    this.#requested.clear();
    this.#startup = undefined;
    this.#revived = undefined;
    for (const node of this.#nodes.values()) {
      if (node.phase === 'starting' || this.#isOverdue(node)) node.wasDisturbed = true;
      if (node.phase === 'starting') node.isExposed = true;
    }
  }

  beforeLastHeal(): void {
    this.#revived = new Set();
  }

  /** `isLast`: no other fault is active. `backoffMs`: how long its connections will still be silent. */
  onHeal(isLast: boolean, backoffMs = 0): void {
    this.#revived = undefined;
    const deployed = this.#deployed.splice(0);
    if (!isLast || this.#isQuiet) return;
    // The only fault during their start was their own stop, so a failed start needs no second try.
    for (const node of deployed) node.wasDisturbed = false;
    this.#isQuiet = true;
    this.#startup ??= new StartupClock(this.#nowMs + backoffMs);
    this.#quietSinceMs = this.#nowMs;
    this.#recoveredMs = this.isIdle ? this.#nowMs : undefined;
    if (!this.#options.hasSingleDeadline) return;
    // Their time starts over.
    for (const node of this.#nodes.values()) if (node.phase === 'starting') node.enter('waiting');
  }

  /** Ends a heal, and returns what became of the starts that it asked or waited for. */
  completeHeal(): StartEvidence {
    const startupMs = this.#isQuiet ? Math.floor(this.#startup?.elapsedMs ?? 0) : 0;
    const held = [...this.#requested].filter(
      (node) => node.phase === 'waiting' && this.#missingDependencies(node).length > 0,
    );
    const awaited = new Set(held.flatMap((node) => this.#missingDependencies(node)));
    this.#startup = undefined;
    this.#requested.clear();
    return {
      ...(startupMs > 0 && { startupMs }),
      ...(held.length > 0 && {
        heldForDependencies: held.map(({ id }) => id),
        awaitedDependencies: [...awaited].map(({ id }) => id),
      }),
    };
  }

  /** Whether `untilRecovered` has nothing to wait for. */
  get isIdle(): boolean {
    return [...this.#nodes.values()].every(({ phase }) => ['up', 'down', 'exited'].includes(phase));
  }

  /** Resolves when the nodes that can start are ready, or a triggered fault has cut the wait short. */
  async untilRecovered(): Promise<void> {
    const nodes = [...this.#nodes.values()];
    const isQuiet = this.#isQuiet;
    const endMs = isQuiet ? Infinity : this.#nowMs + GRACE_MS;
    const faultCount = this.#faultCount;
    const isCutShort = (): boolean => this.#faultCount !== faultCount;
    const unready = new Set<SupervisedNode>();
    await this.#until(() => {
      if (isCutShort()) return true;
      for (const node of nodes)
        if (isQuiet && node.phase === 'failed' && node.wasDisturbed) node.enter('waiting');
      this.#launchDue();
      for (const node of nodes) if (node.phase !== 'up' && node.phase !== 'waiting') unready.add(node);
      // The operator waits for a node that rejoins, and other faults must be able to hit it meanwhile.
      const isAwaited = (node: SupervisedNode): boolean =>
        node.membership === 'member' && this.#isPending(node);
      return this.#nowMs >= endMs || !nodes.some(isAwaited);
    });
    if (!isQuiet || isCutShort()) return;
    this.#recoveredMs ??= this.#nowMs;
    for (const node of unready)
      if (unready.size > 1) node.versionStarts.excuse();
      else this.#recordFailedStart(node);
  }

  #recordFailedStart(node: SupervisedNode): void {
    const { phase, wasDisturbed, error, restarts, versionStarts } = node;
    if (this.#isGivenUp(node)) versionStarts.onFailure(`it kept exiting: ${restarts.lastReason}`);
    else if ((phase === 'failed' || phase === 'exited') && !wasDisturbed)
      versionStarts.onFailure(error!.message);
  }

  /** The nodes that are starting, or have yet to pass the check of `health`. */
  get awaitedNodes(): NodeId[] {
    const isAwaited = (node: SupervisedNode): boolean =>
      this.#beingChecked.has(node) || this.#isPending(node);
    return [...this.#nodes.values()].filter(isAwaited).map(({ id }) => id);
  }

  /** All faults have been healed. */
  async health(): Promise<NodeHealth[]> {
    this.onHeal(true);
    await this.untilRecovered();
    const { clock } = this.#options;
    const nodes = [...this.#nodes.values()];
    const check = (node: SupervisedNode, isFinal: boolean): Promise<NodeHealth> => {
      this.#beingChecked.add(node);
      return healthOf(node, { clock, recoveredMs: this.#recoveredMs!, isFinal }).finally(() =>
        this.#beingChecked.delete(node),
      );
    };
    const overdue = new Map<SupervisedNode, NodeHealth>();
    for (const node of nodes) if (this.#isOverdue(node)) overdue.set(node, await check(node, true));
    // The others have had as long, and may be waiting for the one that has failed.
    const hasFailed = [...overdue.values()].some(({ problem }) => problem !== undefined);
    const all = await Promise.all(nodes.map((node) => overdue.get(node) ?? check(node, hasFailed)));
    return all.map((health, i) => ({ ...health, ...nodes[i]!.versionStarts.findings }));
  }

  close(): void {
    this.#isClosed = true;
    for (const node of this.#nodes.values()) node.enter('down');
  }

  get #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  #node(id: NodeId): SupervisedNode {
    return this.#nodes.get(id)!;
  }

  #launchDue(): void {
    for (const node of this.#nodes.values()) {
      if (this.#isClosed || node.phase !== 'waiting' || node.isLaunching) continue;
      if (this.#missingDependencies(node).length > 0) continue;
      node.wasDisturbed = !this.#isQuiet;
      if (node.driver.state() === 'down') node.isExposed = this.#mayFaultHit(node);
      node.launch().catch((error: unknown) => {
        this.#failure ??= { error };
        this.#options.onFailure(error);
      });
    }
  }

  /** Whether a start that begins now can meet a fault, or a needed node that is still recovering from one. */
  #mayFaultHit(node: SupervisedNode): boolean {
    if (!this.#isQuiet && !this.#revived?.has(node)) return true;
    return this.#faultCount > 0 && node.needs.some((id) => this.#isPending(this.#node(id)));
  }

  #dependenciesOf({ lifeCycle }: SupervisedNode): SupervisedNode[] {
    return lifeCycle.after.filter((id) => !this.isRemoved(id)).map((id) => this.#node(id));
  }

  #missingDependencies(node: SupervisedNode): SupervisedNode[] {
    return this.#dependenciesOf(node).filter((each) => each.phase !== 'up' || !this.#canReach(node, each));
  }

  #canReach(node: SupervisedNode, dependency: SupervisedNode): boolean {
    const ends = [node.id, dependency.id];
    const isBetween = ({ from, to }: Link): boolean => ends.includes(from) && ends.includes(to);
    const isStopped = dependency.phase === 'up' && dependency.driver.state() !== 'up';
    if (isStopped || this.unresolving.has(node.id)) return false;
    return !Object.values(this.faultyLinks).some((links) => links.some(isBetween));
  }

  /** Whether it is on its way up, and needs no further heal for that. */
  #isPending(node: SupervisedNode): boolean {
    if (this.#isGivenUp(node)) return false;
    if (node.phase !== 'waiting') return node.phase === 'starting' || node.phase === 'backoff';
    return this.#dependenciesOf(node).every(
      (each) => (each.phase === 'up' || this.#isPending(each)) && this.#canReach(node, each),
    );
  }

  /** It has used up the time for its recovery. */
  #isOverdue({ phase, error }: SupervisedNode): boolean {
    return this.#options.hasSingleDeadline === true && phase === 'failed' && error?.code === 'start-timeout';
  }

  /** Its restarts have not brought it up in the time that a start may take. */
  #isGivenUp({ failingSinceMs, lifeCycle, phase }: SupervisedNode): boolean {
    if (failingSinceMs === undefined || phase !== 'backoff') return false;
    return this.#nowMs - Math.max(failingSinceMs, this.#quietSinceMs) > lifeCycle.startTimeoutS * 1000;
  }

  async #until(holds: () => boolean): Promise<void> {
    while (this.#failure === undefined && !this.#isClosed && !holds()) {
      await sleep(POLL_MS, this.#options.clock);
      this.#startup?.sample(
        this.#nowMs,
        [...this.#nodes.values()].filter(({ isWithheld }) => isWithheld).map(({ id }) => id),
      );
    }
    if (this.#failure !== undefined) throw this.#failure.error;
  }
}
