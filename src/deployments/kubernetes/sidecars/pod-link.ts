/**
 * The connection to the agent of one pod. An agent that ends with its pod is normal, and calls to it have no
 * effect. An agent that ends in a live pod has taken its faults with it, which fails the run.
 */
import { FaultlineError, messageOf } from '../../../core/errors.ts';
import { inImage } from '../../docker/image.ts';
import { AgentClient } from '../../linux/agent-client.ts';
import type { Contact } from '../../linux/network/protocol.ts';
import type { Answer, Argument } from '../../linux/protocol.ts';
import { REAL_CLOCK, sleep, withTimeout } from '../../server/timeout.ts';
import type { PodProcess } from '../api.ts';
import type { RunNamespace } from '../namespace.ts';
import type { ContainerStatus, Pod } from '../objects.ts';
import { AGENT_CONTAINER } from '../own-pods.ts';
import { hasEnded, isTerminating } from '../pods/pod-state.ts';
import type { PodCalls } from './protocol.ts';

const AGENT = inImage(new URL('./agent/sidecar-process.ts', import.meta.url));
const CONNECT_ATTEMPTS = 3;
const CONNECT_MS_MAX = 20_000;
const RETRY_MS = 500;
/** The watch may report the end of a pod this much later than the pod's agent has ended. */
const WATCH_LAG_MS = 15_000;
/** How long a call waits for the agent of a pod that is ending. Its machine may be gone. */
const LEAVING_CALL_MS = 3000;
/** The containers of a pod that is deleted by force run on for a few seconds. */
const AFTERLIFE_MS = 10_000;
const CLOSE_MS_MAX = 5000;

/** What the agents use of a run's namespace. */
export interface PodAccess extends Pick<RunNamespace, 'exec' | 'signal'> {
  readonly pods: Pick<RunNamespace['pods'], 'all' | 'onChange'>;
}

export interface LinkEvents {
  onLog(text: string): void;
  onContact(contact: Contact): void;
  /** The agent can no longer be called. */
  onEnded(): void;
  onFailure(error: unknown): void;
}

export class PodLink {
  readonly #namespace: PodAccess;
  readonly #events: LinkEvents;
  #pod: Pod;
  #isGone = false;
  #process: PodProcess | undefined;
  #client: AgentClient<PodCalls> | undefined;
  #hasEnded = false;
  #isClosing = false;
  /** Resolves when the pod begins to end, or no longer matters. */
  readonly #leaving: Promise<void>;
  #onLeaving = (): void => {};
  /** Each gives up a call in flight. */
  readonly #calls = new Set<() => void>();
  #verdict: Promise<void> = Promise.resolve();

  constructor(namespace: PodAccess, pod: Pod, events: LinkEvents) {
    this.#namespace = namespace;
    this.#pod = pod;
    this.#events = events;
    this.#leaving = new Promise((resolve) => {
      this.#onLeaving = resolve;
    });
    this.update(pod);
  }

  /** The pod's last known state. */
  get pod(): Pod {
    return this.#pod;
  }

  get isConnected(): boolean {
    return this.#client !== undefined && !this.#hasEnded;
  }

  /** The pod is terminating, has done its work, or is gone. */
  get isLeaving(): boolean {
    const pod = this.#pod;
    return this.#isGone || isTerminating(pod) || hasEnded(pod) || haveContainersFinished(pod);
  }

  /** None of its containers runs any more, so another pod may get its address. */
  get isOver(): boolean {
    return (this.#isGone || hasEnded(this.#pod)) && !this.isConnected;
  }

  /** `pod` is undefined once it no longer exists. */
  update(pod: Pod | undefined): void {
    if (pod === undefined && !this.#isGone)
      setTimeout(() => this.#process?.disconnect(), AFTERLIFE_MS).unref();
    this.#pod = pod ?? this.#pod;
    this.#isGone ||= pod === undefined;
    if (!this.isLeaving) return;
    this.#onLeaving();
    for (const giveUp of this.#calls) setTimeout(giveUp, LEAVING_CALL_MS).unref();
  }

  /** Starts the agent. The sidecar must be running. */
  async connect(): Promise<void> {
    const process = await this.#start().catch((error: unknown) => this.#onLost(error));
    if (process === undefined) return;
    if (this.#isClosing || this.#isGone) return process.disconnect();
    this.#process = process;
    const streams = { ...process, ended: process.ended.then(({ how }) => how) };
    this.#client = new AgentClient(`the pod ${this.#pod.metadata.name}`, streams, {
      onLog: (text) => this.#events.onLog(text),
      onContact: (contact) => this.#events.onContact(contact),
      onLost: (error) => this.#onLost(error),
    });
  }

  /** Resolves to undefined if the pod has no agent, or if the call fails in a pod that is ending. */
  call<N extends keyof PodCalls & string>(
    name: N,
    argument: Argument<N, PodCalls>,
  ): Promise<Answer<N, PodCalls> | undefined> {
    if (!this.isConnected) return Promise.resolve(undefined);
    return new Promise((resolve, reject) => {
      const giveUp = (): void => resolve(undefined);
      this.#calls.add(giveUp);
      if (this.isLeaving) setTimeout(giveUp, LEAVING_CALL_MS).unref();
      this.#client!.call(name, argument)
        .then(resolve, (error: unknown) =>
          this.#hasEnded || this.#isClosing || this.isLeaving ? giveUp() : reject(error),
        )
        .finally(() => this.#calls.delete(giveUp));
    });
  }

  /** Resolves when the pod has ended; to undefined if its agent had no time to report. */
  async lastCounts(): Promise<Answer<'lastCounts', PodCalls> | undefined> {
    return this.#client?.call('lastCounts', undefined, 2 ** 30).catch(() => undefined);
  }

  /** If the agent has been lost, resolves once it is known whether that fails the run. */
  settled(): Promise<void> {
    return this.#verdict;
  }

  /** Reports the rest of the assertion files. The agent then heals its faults and exits. Never throws. */
  async close(): Promise<void> {
    this.#isClosing = true;
    const finish = async (): Promise<void> => {
      await this.call('finishOutput', null);
      await this.#client?.close();
    };
    await withTimeout(CLOSE_MS_MAX, finish, REAL_CLOCK).catch(() => {});
    this.#process?.disconnect();
    await this.#verdict;
  }

  async #start(): Promise<PodProcess> {
    const pod = this.#pod.metadata.name;
    const request = { pod, container: AGENT_CONTAINER, command: ['node', AGENT], hasInput: true };
    for (let attempt = 1; ; attempt++) {
      try {
        return await withTimeout(CONNECT_MS_MAX, () => this.#namespace.exec(request), REAL_CLOCK);
      } catch (error) {
        if (attempt < CONNECT_ATTEMPTS) await sleep(RETRY_MS * attempt, REAL_CLOCK);
        if (attempt < CONNECT_ATTEMPTS && !this.isLeaving && !this.#isClosing) continue;
        throw new FaultlineError(
          'agent-lost',
          `the agent of the pod ${pod} cannot start: ${messageOf(error)}`,
        );
      }
    }
  }

  #onLost(error: unknown): undefined {
    this.#hasEnded = true;
    if (!this.#isClosing) this.#verdict = this.#failUnlessLeaving(error);
    this.#events.onEnded();
  }

  async #failUnlessLeaving(error: unknown): Promise<void> {
    await withTimeout(WATCH_LAG_MS, () => this.#leaving, REAL_CLOCK).catch(() => {
      if (!this.#namespace.signal.aborted) this.#events.onFailure(error);
    });
  }
}

/** The kubelet then stops the sidecar. The pod's phase follows only after all of its sidecars have exited. */
function haveContainersFinished({ spec, status }: Pod): boolean {
  const isFinal = ({ state }: ContainerStatus): boolean =>
    state?.terminated !== undefined &&
    (spec.restartPolicy === 'Never' ||
      (spec.restartPolicy === 'OnFailure' && state.terminated.exitCode === 0));
  return status?.containerStatuses?.every(isFinal) ?? false;
}
