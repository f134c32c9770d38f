/**
 * Tells the exits of containers that faults have caused from crashes. The kubelet does not: each exit
 * doubles its delay before the next restart, so part of that back-off is not the system's doing.
 */
import type { FaultActivity } from '../../linux/backend.ts';
import type { RunNamespace } from '../namespace.ts';
import type { ContainerStatus, KubeEvent, Pod } from '../objects.ts';
import {
  exitText,
  isTerminating,
  lastExitOf,
  lastingContainersOf,
  lastingStatusesOf,
  type Termination,
} from './pod-state.ts';

const BACK_OFF_S = { first: 10, max: 300 } as const;
export const BACK_OFF_S_MAX: number = BACK_OFF_S.max;
const PROBE_FAILURE = /^Container (\S+) failed (liveness|startup) probe/;
/** The API server's clock, and the time of an event, are known only to a second each. */
const CLOCK_ERROR_S = 2;

export interface ContainerExitsOptions {
  readonly namespace: Pick<RunNamespace, 'events'> & { readonly api: { readonly serverNowMs: number } };
  readonly activity: Pick<FaultActivity, 'faultFreeMs'>;
}

export interface Exit {
  readonly reason: string;
  readonly exitCode: number;
  /** No fault has caused it. */
  readonly isCrash: boolean;
}

interface Probe {
  readonly periodSeconds?: number;
  readonly timeoutSeconds?: number;
}

export class ContainerExits {
  readonly #options: ContainerExitsOptions;
  /** The ids of the containers whose exit has been seen. */
  readonly #seen = new Set<string>();
  /** The ids of those that a fault is ending, or has ended. */
  readonly #faulted = new Set<string>();
  /** By the uid of the pod and the name of the container: how many of its exits faults have caused. */
  readonly #faultCounts = new Map<string, number>();
  /** By the uid of an event: how many of its occurrences have explained an exit. */
  readonly #usedEvents = new Map<string | undefined, number>();

  constructor(options: ContainerExitsOptions) {
    this.#options = options;
  }

  /** The containers with these ids are about to be killed. */
  expect(ids: readonly string[]): void {
    for (const id of ids) this.#faulted.add(id);
  }

  /** The kill has not reached them after all. */
  forget(ids: readonly string[]): void {
    for (const id of ids) this.#faulted.delete(id);
  }

  /** The exits that this state of the pod shows for the first time. A deleted pod's are not restarts. */
  newExitsIn(pod: Pod): Promise<Exit>[] {
    if (isTerminating(pod)) return [];
    return lastingStatusesOf(pod).flatMap((status) =>
      [status.lastState?.terminated, status.state?.terminated].flatMap((exit) => {
        if (exit?.containerID === undefined || this.#seen.has(exit.containerID)) return [];
        this.#seen.add(exit.containerID);
        return this.#explain(pod, status.name, exit);
      }),
    );
  }

  async #explain(pod: Pod, container: string, exit: Termination): Promise<Exit> {
    const id = exit.containerID!;
    const where = lastingContainersOf(pod.spec).length > 1 ? ` in the container "${container}"` : '';
    const probe = this.#faulted.has(id) ? undefined : await this.#failedProbe(pod, container);
    if (probe?.wasUnderFault) this.#faulted.add(id);
    const isCrash = !this.#faulted.has(id);
    const key = `${pod.metadata.uid}/${container}`;
    if (!isCrash) this.#faultCounts.set(key, (this.#faultCounts.get(key) ?? 0) + 1);
    const cause = probe === undefined ? '' : `, after its ${probe.kind} probe had failed`;
    return { reason: `${exitText(exit)}${where}${cause}`, exitCode: exit.exitCode, isCrash };
  }

  /** The probe for which the kubelet has stopped the container, if it has. */
  async #failedProbe(
    pod: Pod,
    container: string,
  ): Promise<{ readonly kind: string; readonly wasUnderFault: boolean } | undefined> {
    const { namespace, activity } = this.#options;
    const definition = lastingContainersOf(pod.spec).find(({ name }) => name === container)!;
    if (!definition.livenessProbe && !definition.startupProbe) return undefined;
    const isUnused = ({ metadata, involvedObject, message = '', count = 1 }: KubeEvent): boolean =>
      involvedObject.uid === pod.metadata.uid &&
      PROBE_FAILURE.exec(message)?.[1] === container &&
      count > (this.#usedEvents.get(metadata.uid) ?? 0);
    const event = (await namespace.events()).find(isUnused);
    if (event === undefined) return undefined;
    this.#usedEvents.set(event.metadata.uid, event.count ?? 1);
    const kind = PROBE_FAILURE.exec(event.message!)![2]!;
    const { periodSeconds = 10, timeoutSeconds = 1 } = definition[`${kind}Probe`] as Probe;
    const ageMs = namespace.api.serverNowMs - Date.parse(event.lastTimestamp ?? '') || 0;
    const afterHealMs = activity.faultFreeMs() - ageMs;
    return { kind, wasUnderFault: afterHealMs <= 1000 * (periodSeconds + timeoutSeconds + CLOCK_ERROR_S) };
  }

  /** Whether a container of the pod is waiting for its restart after a fault has ended it. */
  isRestartingAfterFault(pod: Pod): boolean {
    return this.#waitingIn(pod).some((status) => this.#faulted.has(lastExitOf(status)!.containerID!));
  }

  /** The ids of the pod's running containers whose predecessors have crashed. */
  restartsAfterCrashIn(pod: Pod): string[] {
    return lastingStatusesOf(pod).flatMap(({ state, lastState, containerID }) => {
      const predecessor = lastState?.terminated?.containerID;
      const hasCrashed = predecessor !== undefined && !this.#faulted.has(predecessor);
      return (hasCrashed && state?.running && containerID) || [];
    });
  }

  /** The share of the pod's present back-off that it would not have without faults, from 0 to 1. */
  faultShareOf(pod: Pod): number {
    if (this.isRestartingAfterFault(pod)) return 1;
    const shares = this.#waitingIn(pod).map(({ name, restartCount }) => {
      const faults = this.#faultCounts.get(`${pod.metadata.uid}/${name}`) ?? 0;
      return faults === 0 ? 0 : 1 - backOffS(restartCount - faults) / backOffS(restartCount);
    });
    return Math.max(0, ...shares);
  }

  #waitingIn(pod: Pod): ContainerStatus[] {
    if (isTerminating(pod)) return [];
    return lastingStatusesOf(pod).filter((each) => !each.state?.running && lastExitOf(each) !== undefined);
  }
}

/** The kubelet's delay before it restarts a container that it has already restarted this many times. */
export function backOffS(restartCount: number): number {
  return restartCount <= 0 ? 0 : Math.min(BACK_OFF_S.first * 2 ** (restartCount - 1), BACK_OFF_S.max);
}
