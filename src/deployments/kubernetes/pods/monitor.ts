/**
 * Watches for what the cluster, and not the system under test, does to a run. Its delays count against no
 * timeout. Its failures end the run with an error, because a verdict would blame the system for them.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { BadInputError, FaultlineError } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/node.ts';
import type { FaultActivity } from '../../linux/backend.ts';
import type { RunNamespace } from '../namespace.ts';
import { conditionOf, type KubeEvent, type Pod } from '../objects.ts';
import { Obstacles, setUpFailureOf } from '../obstacles.ts';
import { RELAY_POD } from '../relay.ts';
import { BACK_OFF_S_MAX, type ContainerExits } from './exits.ts';
import {
  graceSOf,
  hasEnded,
  isLive,
  isReady,
  isTerminating,
  lastingStatusesOf,
  ownStatusesOf,
} from './pod-state.ts';
import type { PodSlots } from './slots.ts';

const TICK_MS = 100;
/** How often the events are listed while some pod is not ready. */
const EVENTS_MS = 2000;
/** The time for a controller or the kubelet to get over a failure that it has reported. */
const RETRY_S = 20;
/** The time for the kubelet to start or remove a pod, which includes pulling images. */
const KUBELET_S = 180;
/** The kubelet restarts a container within about a second, even without a back-off. */
const PROMPT_RESTART_MS = 3000;

export interface MonitorOptions {
  readonly namespace: Pick<RunNamespace, 'events'> & { readonly pods: { readonly all: readonly Pod[] } };
  readonly slots: PodSlots;
  readonly exits: ContainerExits;
  readonly activity: Pick<FaultActivity, 'faultFreeMs'>;
  readonly agentImage: string;
  /** The user's `--start-timeout`, which replaces the limits on the cluster. */
  readonly startTimeoutS: number | undefined;
  /** Whether a fault accounts for the deletion of the pod. */
  isExpected(node: NodeId, pod: Pod): boolean;
  /** Whether the node's controller is yet to be created, after a hook. */
  isDeferred?(node: NodeId): boolean;
  onNote(text: string): void;
  onFailure(error: unknown): void;
}

export class ClusterMonitor {
  /** The total time for which the cluster has delayed some pod. */
  excusedMs = 0;
  /** Set if a back-off that faults have caused has kept a node down while no fault was active. */
  heldUp: string | undefined;
  readonly #options: MonitorOptions;
  readonly #obstacles: Obstacles;
  /** When each condition that lasts until the latest check was first seen, by a key of its own. */
  #sinceMs = new Map<string, number>();
  #previous = new Map<string, number>();
  #nowMs: number | undefined;
  #events: readonly KubeEvent[] = [];
  #eventsMs = -Infinity;
  #hasNotedBackOff = false;

  constructor(options: MonitorOptions) {
    this.#options = options;
    this.#obstacles = new Obstacles(options.agentImage, options.startTimeoutS);
    options.slots.onChange((node, pod, isDeleted) => {
      const cause = removalCauseOf(pod, isDeleted, options.isExpected(node, pod));
      if (cause === undefined) return;
      const message = `the pod ${pod.metadata.name} was removed, but not by faultline: ${cause}`;
      options.onFailure(
        new FaultlineError('pod-removed', `${message}; the run says nothing about the system`),
      );
    });
  }

  /** Call it once the objects have been created. */
  async watch(signal: AbortSignal): Promise<void> {
    try {
      while (!signal.aborted) {
        await this.check(performance.now());
        await sleep(TICK_MS);
      }
    } catch (error) {
      if (!signal.aborted) this.#options.onFailure(error);
    }
  }

  /** Throws a `FaultlineError` if the cluster has failed. */
  async check(nowMs: number): Promise<void> {
    const { namespace, slots } = this.#options;
    const pods = namespace.pods.all.filter(({ metadata }) => metadata.name !== RELAY_POD);
    const share = Math.max(0, ...pods.map((pod) => this.#delayShareOf(pod)));
    this.excusedMs += share * (nowMs - (this.#nowMs ?? nowMs));
    [this.#nowMs, this.#previous, this.#sinceMs] = [nowMs, this.#sinceMs, new Map()];
    const isSettled = slots.nodes.every((node) => slots.podsOf(node).some(isReady));
    if (isSettled && pods.every((pod) => isReady(pod) || hasEnded(pod))) this.#events = [];
    else if (nowMs - this.#eventsMs >= EVENTS_MS)
      [this.#eventsMs, this.#events] = [nowMs, await namespace.events()];
    this.#obstacles.check(pods, nowMs);
    for (const pod of pods) this.#checkKubelet(pod);
    for (const node of slots.nodes) {
      this.#checkController(node);
      this.#checkBackOff(node);
    }
  }

  /** Call it when a wait has timed out. Throws `BadInputError` if the cluster is the cause. */
  async checkAtTimeout(): Promise<void> {
    const { namespace, slots } = this.#options;
    const events = await namespace.events();
    this.#obstacles.checkAtTimeout(namespace.pods.all, events);
    const isVacant = (node: NodeId): boolean => slots.podsOf(node).length === 0;
    const failure = creationFailureOf(
      events,
      slots.nodes.filter(isVacant).map((node) => slots.ownerOf(node).name),
    );
    if (failure !== undefined) throw failure;
  }

  #delayShareOf(pod: Pod): number {
    const { slots, exits } = this.#options;
    if (slots.nodeOf(pod) === undefined) return 0;
    return isTerminating(pod) || isBeingSetUp(pod) ? 1 : exits.faultShareOf(pod);
  }

  /** Call it in each check while the condition holds. Returns whether it has lasted for this long. */
  #hasLasted(condition: string, limitS: number): boolean {
    const sinceMs = this.#previous.get(condition) ?? this.#nowMs!;
    this.#sinceMs.set(condition, sinceMs);
    return this.#nowMs! - sinceMs >= 1000 * limitS;
  }

  #checkKubelet(pod: Pod): void {
    const { startTimeoutS, exits } = this.#options;
    const { name, uid } = pod.metadata;
    const limitS = Math.max(startTimeoutS ?? 0, KUBELET_S);
    const failure = isBeingSetUp(pod) ? setUpFailureOf(pod, this.#events) : undefined;
    // A volume that moves to another machine fails to attach for a while.
    if (failure !== undefined && this.#hasLasted(`failure ${uid}`, startTimeoutS ?? 3 * RETRY_S))
      throw new BadInputError(failure.code, failure.message);
    const [duty, allowedS] = isTerminating(pod)
      ? ['removed', graceSOf(pod) + limitS]
      : isBeingSetUp(pod)
        ? ['started', limitS]
        : [exits.faultShareOf(pod) > 0 ? 'restarted' : undefined, BACK_OFF_S_MAX + limitS];
    if (duty !== undefined && this.#hasLasted(`${duty} ${uid}`, allowedS)) {
      const message = `the cluster has not ${duty} the pod ${name} within ${allowedS} s (--start-timeout)`;
      throw new FaultlineError('kubernetes-failed', message);
    }
    // Only the node controller marks a pod as unready whose containers are ready.
    const isOrphaned = conditionOf(pod, 'ContainersReady')?.status === 'True' && isLive(pod) && !isReady(pod);
    const isLost = ({ reason, involvedObject }: KubeEvent): boolean =>
      reason === 'NodeNotReady' && involvedObject.uid === uid;
    if (isOrphaned && this.#events.some(isLost))
      throw new FaultlineError('kubernetes-failed', `the machine of the pod ${name} is no longer ready`);
  }

  /** A StatefulSet creates no pod while an earlier one is not ready, which is the system's doing. */
  #checkController(node: NodeId): void {
    const { slots, startTimeoutS = RETRY_S } = this.#options;
    const { kind, name, nodes } = slots.ownerOf(node);
    const pods = nodes.flatMap((each) => slots.podsOf(each));
    const isBlocked = kind === 'StatefulSet' ? !pods.every(isReady) : pods.some(isTerminating);
    if (slots.podsOf(node).length > 0 || isBlocked || this.#options.isDeferred?.(node)) return;
    const failure = creationFailureOf(this.#events, [name]);
    if (failure !== undefined && this.#hasLasted(`failure ${node}`, startTimeoutS)) throw failure;
    const limitS = Math.max(startTimeoutS, 3 * RETRY_S);
    if (!this.#hasLasted(`vacant ${node}`, limitS)) return;
    const message = `the controller of the ${kind} "${name}" has not created the pod of ${node} within ${limitS} s`;
    throw new FaultlineError('kubernetes-failed', `${message} (--start-timeout)`);
  }

  #checkBackOff(node: NodeId): void {
    const { slots, exits, activity, onNote } = this.#options;
    const pod = slots.podsOf(node).find((each) => exits.faultShareOf(each) > 0);
    if (pod === undefined || lastingStatusesOf(pod).every(({ restartCount }) => restartCount === 0)) return;
    if (!this.#hasLasted(`back-off ${node}`, PROMPT_RESTART_MS / 1000)) return;
    if (!this.#hasNotedBackOff)
      onNote(
        `the kubelet delays each further restart of ${node} twice as long, from 10 s; the run waits for it`,
      );
    this.#hasNotedBackOff = true;
    if (activity.faultFreeMs() > 0)
      this.heldUp ??=
        `the kubelet kept ${node} down with no fault active, in a back-off that earlier faults had ` +
        'lengthened; inject fewer kills, with a longer --nemesis-interval';
  }
}

/** None of the user's containers runs or has failed, so only the cluster can be keeping it from its start. */
export function isBeingSetUp(pod: Pod): boolean {
  const lasting = lastingStatusesOf(pod);
  const isIdle = ownStatusesOf(pod).every((status) => {
    const { containerID, state } = status;
    return containerID === undefined || (state?.terminated?.exitCode === 0 && !lasting.includes(status));
  });
  return isLive(pod) && isIdle;
}

/** A controller retries, so the event may be an old one. */
export function creationFailureOf(
  events: readonly KubeEvent[],
  owners: readonly string[],
): BadInputError | undefined {
  const isOfOwner = ({ kind, name }: KubeEvent['involvedObject']): boolean =>
    owners.includes(name) || (kind === 'ReplicaSet' && owners.includes(name.replace(/-\w+$/, '')));
  const event = events.findLast(
    ({ reason, involvedObject }) => reason === 'FailedCreate' && isOfOwner(involvedObject),
  );
  if (event === undefined) return undefined;
  const { kind, name } = event.involvedObject;
  return new BadInputError('pod-not-started', `the ${kind} "${name}" cannot create a pod: ${event.message}`);
}

/** What has removed the pod, if anything other than a fault has. */
function removalCauseOf(pod: Pod, isDeleted: boolean, isExpected: boolean): string | undefined {
  const disruption = conditionOf(pod, 'DisruptionTarget');
  const isEviction = disruption?.reason === 'EvictionByEvictionAPI';
  if (disruption?.status === 'True' && !(isEviction && isExpected))
    return `${disruption.reason}${disruption.message === undefined ? '' : ` (${disruption.message})`}`;
  if (isExpected) return undefined;
  const { phase, reason, message } = pod.status ?? {};
  if (phase === 'Failed' && reason !== undefined) return `${reason} (${message})`;
  return isDeleted || isTerminating(pod) ? 'a user or a controller deleted it' : undefined;
}
