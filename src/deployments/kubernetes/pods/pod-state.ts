/** What the specification and the status of a pod say about the user's own containers. */
import {
  type Container,
  type ContainerState,
  type ContainerStatus,
  conditionOf,
  containerStatusesOf,
  type Pod,
  type PodSpec,
} from '../objects.ts';
import { AGENT_CONTAINER } from '../own-pods.ts';

const DEFAULT_GRACE_S = 30;
const SIGTERM_EXIT = 143;

export type Termination = NonNullable<ContainerState['terminated']>;

/** The user's containers that run for as long as the pod does, which includes native sidecars. */
export function lastingContainersOf({ initContainers = [], containers }: PodSpec): Container[] {
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...sidecars, ...containers].filter(({ name }) => name !== AGENT_CONTAINER);
}

/** The statuses of the user's containers, with the init containers. */
export function ownStatusesOf(pod: Pod): ContainerStatus[] {
  return containerStatusesOf(pod).filter(({ name }) => name !== AGENT_CONTAINER);
}

export function lastingStatusesOf(pod: Pod): ContainerStatus[] {
  const names = lastingContainersOf(pod.spec).map(({ name }) => name);
  return ownStatusesOf(pod).filter(({ name }) => names.includes(name));
}

/** The ids of the lasting containers that run. Each restart has a new id. */
export function runningIdsOf(pod: Pod): string[] {
  return lastingStatusesOf(pod).flatMap(({ state, containerID }) => (state?.running && containerID) || []);
}

export function isRunning(pod: Pod): boolean {
  return runningIdsOf(pod).length === lastingContainersOf(pod.spec).length;
}

export function isTerminating({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** The pod's containers will not start again, and its address may belong to another pod. */
export function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

export function isLive(pod: Pod): boolean {
  return !isTerminating(pod) && !hasEnded(pod);
}

/** A Service sends it requests. */
export function isReady(pod: Pod): boolean {
  return isLive(pod) && conditionOf(pod, 'Ready')?.status === 'True';
}

export function graceSOf({ metadata, spec }: Pod): number {
  // The kubelet sets the metadata's to 0 when it has stopped the containers.
  return metadata.deletionGracePeriodSeconds || Number(spec.terminationGracePeriodSeconds ?? DEFAULT_GRACE_S);
}

/** The latest exit of a container, if it has had one. */
export function lastExitOf({ state, lastState }: ContainerStatus): Termination | undefined {
  return state?.terminated ?? lastState?.terminated;
}

export function hasDiedOfSigterm(pod: Pod): boolean {
  return (
    isTerminating(pod) &&
    lastingStatusesOf(pod).some(({ state }) => state?.terminated?.exitCode === SIGTERM_EXIT)
  );
}

export function exitText({ exitCode, reason, message }: Termination): string {
  if (reason === 'StartError') return `it could not be started: ${message}`;
  return `exit code ${exitCode}${reason === 'OOMKilled' ? ', out of memory' : ''}`;
}

/** A StatefulSet reuses names, so only the uid tells its pods apart. */
export function podLabel({ metadata }: Pod): string {
  return `${metadata.name} (uid ${metadata.uid})`;
}

/** Why a pod is not ready, as a predicate. */
export function unreadyText(pod: Pod): string {
  if (isTerminating(pod)) return 'is terminating';
  const statuses = ownStatusesOf(pod);
  const lasting = lastingStatusesOf(pod);
  const hasFailed = (each: ContainerStatus): boolean => {
    const exit = each.state?.running ? undefined : lastExitOf(each);
    return exit !== undefined && (exit.exitCode !== 0 || lasting.includes(each));
  };
  const failed = statuses.find(hasFailed);
  if (failed !== undefined) {
    const what = hasEnded(pod) ? 'has exited' : 'keeps exiting and being restarted';
    return `is not running: its container "${failed.name}" ${what} (${exitText(lastExitOf(failed)!)})`;
  }
  const initializing = statuses.find((each) => each.state?.running && !lasting.includes(each));
  if (initializing !== undefined) return `is waiting for its init container "${initializing.name}"`;
  if (!isRunning(pod)) return 'has not started its containers';
  const unready = lasting.find(({ ready }) => !ready);
  if (unready === undefined)
    return `is not ready: ${conditionOf(pod, 'Ready')?.message ?? 'no reason given'}`;
  return `is not ready: its container "${unready.name}" does not pass its readiness or startup probe`;
}

/** The TCP ports that the lasting containers declare. */
export function declaredPortsOf(spec: PodSpec): number[] {
  return lastingContainersOf(spec)
    .flatMap(({ ports }) => (ports ?? []) as readonly { containerPort: number; protocol?: string }[])
    .flatMap(({ containerPort, protocol = 'TCP' }) => (protocol === 'TCP' ? containerPort : []));
}

export function hasReadinessProbe(spec: PodSpec): boolean {
  return lastingContainersOf(spec).some(({ readinessProbe }) => Boolean(readinessProbe));
}
