/** One node across the restarts of its containers and the replacements of its pod, which Kubernetes makes. */
import type { NodeHealth } from '../../../core/cluster.ts';
import type { NodeView } from '../../../core/context.ts';
import { assert } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { BackendEvents, ManagedNode } from '../../linux/backend.ts';
import { type ExitRole, exitOutcome } from '../../project/exits.ts';
import { serviceHealth } from '../../project/health.ts';
import type { PublishedPorts } from '../../project/published-ports.ts';
import type { Pod } from '../objects.ts';
import type { PodAgents } from '../sidecars/pod-agents.ts';
import type { ContainerExits, Exit } from './exits.ts';
import { isBeingSetUp } from './monitor.ts';
import type { Placement } from './placement.ts';
import type { PodLogs } from './pod-logs.ts';
import {
  hasReadinessProbe,
  isLive,
  isReady,
  isRunning,
  isTerminating,
  runningIdsOf,
  unreadyText,
} from './pod-state.ts';
import type { Rollouts } from './rollouts.ts';
import { until } from './until.ts';

/** The kubelet looks for exits once per second. */
const EXIT_REPORT_MS_MAX = 15_000;
/** A pod that is not restarted after a clean exit is meant to finish, because that is not the default. */
const POD_ROLE: ExitRole = { mayFinish: true, isOneShot: true };

export interface PodNodeOptions {
  readonly id: NodeId;
  readonly placement: Pick<Placement, 'podsOf'>;
  readonly agents: Pick<PodAgents, 'kill' | 'pause' | 'resume'>;
  readonly exits: ContainerExits;
  readonly logs: Pick<PodLogs, 'lastLines' | 'crash'>;
  readonly rollouts: Pick<Rollouts, 'viewOf' | 'stallOf'>;
  readonly events: BackendEvents;
  /** Set if its ports are probed in place of a readiness probe. */
  readonly ports: PublishedPorts | undefined;
  /** The first start is that of all objects. */
  startAll(): Promise<void>;
  /** The signal is aborted when nothing is worth waiting for any more. */
  readonly signal: AbortSignal;
}

export class PodNode implements ManagedNode {
  readonly id: NodeId;
  readonly ports: PublishedPorts | undefined;
  readonly address = undefined;
  /** The kubelet does not report process ids. */
  readonly pid = null;
  /** Nemeses must not select it. */
  isSpared = false;
  /** The node is a bare Pod, and has completed. */
  hasFinished = false;
  readonly #options: PodNodeOptions;
  #hasBeenReady = false;
  #isRetired = false;
  /** The ids of the containers that have been sent SIGKILL, until the kubelet reports their exit. */
  #dying: readonly string[] = [];
  #paused: readonly string[] = [];
  /** By the id of a container: when it was first seen running. -Infinity stands for the startup. */
  readonly #startedMs = new Map<string, number>();
  /** The uids of the pods that its log has mentioned, with the latest thing that it said. */
  readonly #logged = new Map<string | undefined, string>();
  /** Settles when the latest exit has been reported. */
  #reporting: Promise<void> = Promise.resolve();

  constructor(options: PodNodeOptions) {
    this.id = options.id;
    this.ports = options.ports;
    this.#options = options;
  }

  get #pods(): readonly Pod[] {
    return this.#options.placement.podsOf(this.id);
  }

  get #runningIds(): string[] {
    return this.#pods.flatMap(runningIdsOf);
  }

  get view(): NodeView {
    const { id } = this;
    const isSpared = this.isSpared || this.hasFinished;
    const rollout = this.#options.rollouts.viewOf(id);
    return { id, state: this.#state, role: 'unknown', ...rollout, ...(isSpared && { isSpared: true }) };
  }

  get #state(): NodeView['state'] {
    if (this.hasFinished) return 'up';
    if (this.#dying.length > 0 || !this.#pods.some(isRunning)) return 'down';
    return this.#paused.some((id) => this.#runningIds.includes(id)) ? 'paused' : 'up';
  }

  /** The pod that keeps it from being ready. In a surge, the new pod must be ready too. */
  get #unreadyPod(): Pod | undefined {
    const live = this.#pods.filter(isLive);
    return live.length === 0 ? this.#pods[0] : live.find((pod) => !isReady(pod) || !isRunning(pod));
  }

  get isWithheld(): boolean {
    const { exits } = this.#options;
    const awaitsKubelet = (pod: Pod): boolean =>
      isTerminating(pod) ||
      isBeingSetUp(pod) ||
      exits.isRestartingAfterFault(pod) ||
      exits.faultShareOf(pod) > 0;
    return this.#pods.length === 0 || this.#pods.some(awaitsKubelet);
  }

  get isUp(): boolean {
    return this.#state === 'up';
  }

  get isReady(): boolean {
    return this.hasFinished || (this.isUp && this.#unreadyPod === undefined);
  }

  /** Why it is not ready, as a predicate. */
  async problem(): Promise<string | undefined> {
    if (this.isReady) return undefined;
    if (this.#state === 'paused') return 'is paused';
    if (this.#pods.length === 0) return 'has not been created by its controller';
    const pod = this.#unreadyPod;
    if (pod === undefined) return 'has been killed';
    return `${unreadyText(pod)}; ${await this.#options.logs.lastLines(this.id)}`;
  }

  async probe(): Promise<NodeHealth> {
    await this.#reporting;
    const hasProbe = this.#pods.some(({ spec }) => hasReadinessProbe(spec));
    // The kubelet runs the readiness probe, so a failure is already among the pod's problems.
    const healthCheck = hasProbe ? async () => undefined : undefined;
    const health = await serviceHealth(this, { problem: await this.problem(), healthCheck });
    const stall = this.#options.rollouts.stallOf(this.id);
    if (stall === undefined || this.hasFinished) return health;
    if (health.problem === undefined) return { ...health, inconclusive: stall };
    return { ...health, problem: `${stall}: it ${health.problem}` };
  }

  msSinceRestart(): number {
    const ids = this.#pods.flatMap((pod) => this.#options.exits.restartsAfterCrashIn(pod));
    return performance.now() - Math.max(...ids.map((id) => this.#startedMs.get(id) ?? -Infinity));
  }

  /** Startup is over; from here on an exit that no fault has caused is reported. */
  onReady(): void {
    this.#hasBeenReady = true;
  }

  onChange(pod: Pod, isDeleted: boolean): void {
    if (this.#isRetired) return;
    const { exits, events } = this.#options;
    this.#logChange(pod, isDeleted);
    if (pod.status?.phase === 'Succeeded' && !isTerminating(pod)) this.hasFinished = true;
    const isTested = this.#hasBeenReady;
    for (const id of runningIdsOf(pod))
      if (!this.#startedMs.has(id)) this.#startedMs.set(id, isTested ? performance.now() : -Infinity);
    for (const exit of exits.newExitsIn(pod))
      this.#reporting = Promise.all([exit, this.#reporting])
        .then(([known]) => this.#report(known, pod, isTested))
        .catch(events.onFailure);
    this.#reportState();
  }

  /** The kubelet restarts a killed container without waiting for the heal. */
  #reportState(): void {
    if (!this.#hasBeenReady) return;
    const { events } = this.#options;
    if (this.#state === 'up') events.onSpared(this.id);
    if (!this.isReady) events.onUnready(this.id);
  }

  #logChange({ metadata: { name: pod, uid, deletionTimestamp } }: Pod, isDeleted: boolean): void {
    const name = isDeleted ? 'pod-deleted' : deletionTimestamp ? 'pod-terminating' : 'pod-created';
    if (this.#logged.get(uid) !== name) this.#log(name, { pod, uid });
    this.#logged.set(uid, name);
  }

  async #report({ reason, exitCode, isCrash }: Exit, pod: Pod, isTested: boolean): Promise<void> {
    const { events, logs } = this.#options;
    const { restartPolicy = 'Always' } = pod.spec;
    const restart = restartPolicy === 'Always' ? 'always' : restartPolicy === 'Never' ? 'no' : 'on-failure';
    const outcome = exitOutcome(POD_ROLE, { isClean: exitCode === 0, restart });
    if (!isCrash || !isTested || outcome === 'finished') return this.#log('container-exited', { reason });
    const described = `${reason}; ${await logs.lastLines(this.id)}`;
    if (outcome === 'stays-down') events.onUnaskedExit(this.id, described, logs.crash(this.id, exitCode));
    else events.onRestart(this.id, described);
  }

  #log(name: string, fields: object): void {
    this.#options.events.onLog(this.id, JSON.stringify({ t: Date.now(), name, ...fields }));
  }

  /** Waits out the back-off after a kill, so that the fault lasts for as long as the node is down. */
  async start(): Promise<void> {
    const { exits, startAll, signal } = this.#options;
    if (!this.#hasBeenReady) return startAll();
    await until(() => !this.#pods.some((pod) => exits.isRestartingAfterFault(pod)), signal);
  }

  /** A pod that the kubelet would not restart is left alone. */
  async kill(): Promise<number | null> {
    const { agents, exits, signal } = this.#options;
    const pods = this.#pods.filter((pod) => isRunning(pod) && pod.spec.restartPolicy !== 'Never');
    const ids = pods.flatMap(runningIdsOf);
    const survivors = (): string[] => ids.filter((id) => this.#runningIds.includes(id));
    const hasExited = (pod: Pod): boolean => !runningIdsOf(pod).some((id) => survivors().includes(id));
    exits.expect(ids);
    this.#dying = ids;
    let pid: number | null = null;
    try {
      pid = ids.length === 0 ? null : await agents.kill(this.id);
      if (pid !== null) await until(() => pods.some(hasExited), signal, EXIT_REPORT_MS_MAX);
      return pid;
    } finally {
      if (pid === null || pods.some(hasExited)) exits.forget(survivors());
      this.#dying = [];
      this.#reportState();
    }
  }

  async pause(): Promise<number | null> {
    if (this.#state !== 'up' || this.hasFinished) return null;
    const ids = this.#runningIds;
    const pid = await this.#options.agents.pause(this.id);
    if (pid !== null) this.#paused = ids;
    return pid;
  }

  async resume(): Promise<number | null> {
    if (this.#paused.length === 0) return null;
    const pid = await this.#options.agents.resume(this.id);
    this.#paused = [];
    this.#reportState();
    return pid;
  }

  async wipe(): Promise<number> {
    assert(false, 'the deployment lacks the capability disk.loss');
  }

  /** The removal of the namespace ends its pod. */
  async retire(): Promise<void> {
    this.#isRetired = true;
    await this.#reporting;
  }
}
