/**
 * Runs the pods bound to its node and reports their status to the API server. It is level-triggered, acting
 * on the current objects rather than on events, so it can miss any event and crash at any time.
 */
import type { Env } from '../../../src/index.ts';
import type { Informer } from '../api/informer.ts';
import { isSame, isTerminating, refOf } from '../api/objects.ts';
import { type Api, type Change, isRejected } from '../api/requests.ts';
import { KIND } from '../databases.ts';
import type { Failpoints } from '../failpoints/failpoints.ts';
import { keysIn, secretName } from '../keys.ts';
import { claimName, databaseOfMember, leaderOf, memberOf, type Pod, type PodStatus } from '../members.ts';
import type { Message, PodMessage } from '../messages.ts';
import { rejectRequest } from '../pod-network.ts';
import { Container } from './container.ts';
import { Volumes, volumeOf } from './volumes.ts';

/**
 * For the `pods` failpoint: a slow pod's extra startup and message delays, and the chance per probe of a
 * flap.
 */
const SLOW_START_MS = 3000;
const SLOW_MESSAGE_MS = 40;
const FLAP_RATIO = 0.05;

/** A pod running on this node. */
interface Running {
  pod: Pod;
  readonly container: Container;
  /** A status update is in flight. */
  isReporting: boolean;
}

export interface KubeletOptions {
  readonly env: Env<Message>;
  readonly api: Api;
  /** Watches pods, claims and secrets. */
  readonly informer: Informer;
  readonly failpoints: Failpoints;
  readonly podStartMs: number;
}

export class Kubelet {
  readonly #options: KubeletOptions;
  readonly #volumes: Volumes;
  /** Keyed by database, since a node is one address slot of each database. */
  readonly #running = new Map<string, Running>();
  /** Pods whose termination is being reported to the API server. */
  readonly #leaving = new Set<string>();

  constructor(options: KubeletOptions) {
    this.#options = options;
    this.#volumes = new Volumes(options.env.disk);
  }

  // ---- sync ----------------------------------------------------------------------------------------

  /** Reconciles all pods and volumes. Must be called after any change. */
  sync(): void {
    const { informer, env } = this.#options;
    if (!informer.isSynced) return;
    for (const [database, { pod, container }] of this.#running) {
      if (informer.get(KIND.pod, pod.metadata.name)?.metadata.uid === pod.metadata.uid) continue;
      container.kill();
      this.#running.delete(database);
    }
    for (const pod of informer.list<Pod>(KIND.pod)) if (pod.spec?.nodeName === env.id) this.#syncPod(pod);
    const claims = informer.list(KIND.claim).map(({ metadata }) => volumeOf(metadata.uid));
    this.#volumes.keep([...claims, ...[...this.#running.values()].map(({ container }) => container.volume)]);
  }

  #syncPod(pod: Pod): void {
    const { informer, env } = this.#options;
    const member = memberOf(pod);
    const database = databaseOfMember(member.name);
    const running = this.#running.get(database);
    const claim = informer.get(KIND.claim, claimName(member.name));
    const keys = keysIn(informer.get(KIND.secret, secretName(database)));
    if (running?.pod.metadata.uid === pod.metadata.uid) {
      running.pod = pod;
      running.container.keys = keys ?? running.container.keys;
      if (isTerminating(pod)) running.container.end(() => this.#confirmStopped(pod));
    } else if (isTerminating(pod)) this.#confirmStopped(pod);
    else if (running === undefined && claim !== undefined && keys !== undefined) {
      const container = new Container(env, { member, keys, volume: volumeOf(claim.metadata.uid) });
      this.#running.set(database, { pod, container, isReporting: false });
      this.#restart(container);
    }
  }

  #restart(container: Container): void {
    const { env, failpoints, podStartMs } = this.#options;
    container.restart(podStartMs + (failpoints.fires('pods', 'slow') ? env.random.int(SLOW_START_MS) : 0));
  }

  /** Confirms that the pod has stopped, so that the API server can remove it. */
  #confirmStopped(pod: Pod): void {
    const { uid } = pod.metadata;
    if (this.#leaving.has(uid)) return;
    this.#leaving.add(uid);
    this.#options.api.change(
      { kind: 'delete', ref: refOf(pod), uid, resourceVersion: '', now: true },
      (result) => {
        this.#leaving.delete(uid);
        if (isRejected(result, 'Lost', 'ServiceUnavailable')) this.#confirmStopped(pod);
      },
    );
  }

  /** Probes each container and reports status changes. Must be called periodically. */
  probe(): void {
    const { api, informer, failpoints } = this.#options;
    for (const running of this.#running.values()) {
      const { pod, container } = running;
      if (container.isEnding) continue;
      if (failpoints.fires('pods', 'flapping', FLAP_RATIO)) this.#restart(container);
      const status = container.status();
      if (running.isReporting || isSame(status, pod.status)) continue;
      running.isReporting = true;
      api.change(statusChange(pod, status), (result) => {
        running.isReporting = false;
        if (result.kind === 'object') informer.take({ type: 'MODIFIED', object: result.object });
      });
    }
  }

  // ---- pod network ---------------------------------------------------------------------------------

  /** Handles a message for a member whose address slot is on this node. */
  onMessage(message: PodMessage): void {
    const { env, failpoints } = this.#options;
    if (failpoints.fires('pods', 'slow')) env.after(SLOW_MESSAGE_MS, () => this.#deliver(message));
    else this.#deliver(message);
  }

  #deliver(sent: PodMessage): void {
    const { env, informer } = this.#options;
    const database = databaseOfMember(sent.to);
    const program = this.#running.get(database)?.container.program;
    if (program) program.onMessage(sent);
    else if (sent.message.kind === 'request')
      rejectRequest(env, sent, leaderOf(informer.list<Pod>(KIND.pod, database).map(memberOf))?.name ?? '');
  }

  endTurn(): void {
    for (const { container } of this.#running.values()) container.program?.endTurn();
  }

  status(): Readonly<Record<string, number>> {
    return { pods: this.#running.size };
  }
}

/** A pod status update that has no resource version, so it cannot conflict with other changes. */
export function statusChange(
  { apiVersion, kind, metadata: { name, namespace, uid } }: Pod,
  status: PodStatus,
): Change {
  return {
    kind: 'replace',
    part: 'status',
    object: { apiVersion, kind, metadata: { name, namespace, uid }, status },
  };
}
