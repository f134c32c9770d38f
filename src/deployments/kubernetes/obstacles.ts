/**
 * What keeps the cluster from running a pod: an image that it cannot pull, or no node with room. An obstacle
 * says nothing about the system under test, so it ends the run with an error, and never with a verdict.
 */
import { BadInputError } from '../../core/errors.ts';
import { conditionOf, containerStatusesOf, type KubeEvent, type Pod } from './objects.ts';

/** The time for a volume to be provisioned, or for a terminating pod to make room. */
const TIMEOUT_S = 20;
const FINAL_IMAGE_REASONS = ['ErrImageNeverPull', 'InvalidImageName'];
const IMAGE_REASONS = [...FINAL_IMAGE_REASONS, 'ErrImagePull', 'ImagePullBackOff'];
/** The events with which the kubelet reports that it cannot prepare a pod. */
const SET_UP_FAILURES = ['FailedCreatePodSandBox', 'FailedMount', 'FailedAttachVolume'];

export interface Obstacle {
  readonly code: 'no-image' | 'unschedulable' | 'pod-not-started';
  readonly message: string;
  /** Waiting cannot help. */
  readonly isFinal: boolean;
}

/** `agentImage` gets other advice than the images of the user's manifests. */
export function obstacleOf(pod: Pod, agentImage: string): Obstacle | undefined {
  const { name, deletionTimestamp } = pod.metadata;
  if (deletionTimestamp !== undefined) return undefined;
  const scheduling = conditionOf(pod, 'PodScheduled');
  if (scheduling?.status === 'False') {
    const message =
      `the pod ${name} cannot be scheduled: ${withoutPeriod(scheduling.message ?? 'no reason given')}; ` +
      'if the cluster adds nodes or volumes on demand, give it time with --start-timeout';
    return { code: 'unschedulable', message, isFinal: false };
  }
  for (const { name: container, state } of containerStatusesOf(pod)) {
    const { reason = '', message: detail = reason } = state?.waiting ?? {};
    if (reason === 'CreateContainerConfigError') {
      const message = `the container "${container}" of the pod ${name} cannot be created: ${detail}`;
      return { code: 'pod-not-started', message, isFinal: false };
    }
    if (!IMAGE_REASONS.includes(reason)) continue;
    const { image } = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].find(
      (each) => each.name === container,
    )!;
    const advice =
      image === agentImage
        ? 'check --agent-image, and push that image to a registry that the cluster can read'
        : "check its name, and that the manifests include its imagePullSecrets: the run's namespace is new";
    const message = `the cluster cannot pull the image "${image}" for the pod ${name}: ${detail}; ${advice}`;
    return { code: 'no-image', message, isFinal: FINAL_IMAGE_REASONS.includes(reason) };
  }
  return undefined;
}

/** Why the kubelet has not started any container of the pod, if it has said so. */
export function setUpFailureOf(pod: Pod, events: readonly KubeEvent[]): Obstacle | undefined {
  if (containerStatusesOf(pod).some(({ containerID }) => containerID !== undefined)) return undefined;
  const event = events.findLast(
    ({ involvedObject, reason = '' }) =>
      involvedObject.uid === pod.metadata.uid && SET_UP_FAILURES.includes(reason),
  );
  const message = `the kubelet cannot prepare the pod ${pod.metadata.name}: ${event?.message}`;
  return event && { code: 'pod-not-started', message, isFinal: false };
}

/** Gives the cluster some time to overcome each obstacle. */
export class Obstacles {
  readonly #agentImage: string;
  readonly #timeoutMs: number;
  /** When each pod, by uid, was first seen with its present kind of obstacle. */
  readonly #since = new Map<string | undefined, { readonly code: string; readonly timeMs: number }>();

  /** `startTimeoutS`: the user's `--start-timeout`, which replaces the default timeout. */
  constructor(agentImage: string, startTimeoutS: number = TIMEOUT_S) {
    this.#agentImage = agentImage;
    this.#timeoutMs = 1000 * startTimeoutS;
  }

  /** Call it repeatedly. Throws `BadInputError` for an obstacle that is final, or has lasted too long. */
  check(pods: readonly Pod[], nowMs: number = performance.now()): void {
    for (const pod of pods) {
      const { uid } = pod.metadata;
      const obstacle = obstacleOf(pod, this.#agentImage);
      if (obstacle === undefined) {
        this.#since.delete(uid);
        continue;
      }
      const { code, message, isFinal } = obstacle;
      if (this.#since.get(uid)?.code !== code) this.#since.set(uid, { code, timeMs: nowMs });
      if (isFinal || nowMs - this.#since.get(uid)!.timeMs >= this.#timeoutMs)
        throw new BadInputError(code, message);
    }
  }

  /** Call it when a wait has timed out. Throws `BadInputError` if the cluster is the cause. */
  checkAtTimeout(pods: readonly Pod[], events: readonly KubeEvent[]): void {
    for (const pod of pods) {
      const obstacle = obstacleOf(pod, this.#agentImage) ?? setUpFailureOf(pod, events);
      if (obstacle !== undefined) throw new BadInputError(obstacle.code, obstacle.message);
    }
  }
}

function withoutPeriod(text: string): string {
  return text.trim().replace(/\.$/, '');
}
