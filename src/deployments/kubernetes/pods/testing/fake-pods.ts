/** Pods whose states a test sets, in place of a cluster and its watch. */
import { PodSlots } from '../slots.ts';

export const API = { kind: 'Deployment', name: 'api', nodes: ['api-1', 'api-2'] };
export const DB = { kind: 'StatefulSet', name: 'db', nodes: ['db-0', 'db-1'] };
export const BARE = { kind: 'Pod', name: 'bare', nodes: ['bare'] };

export class FakePods {
  events = [];
  /** The time of the next exits. Every deletion is at the start of 1970. */
  finishedAt: string | undefined;
  readonly slots;
  readonly namespace;
  readonly #pods = new Map();
  readonly #listeners = new Set();
  #count = 0;

  constructor(owners = [API, DB, BARE]) {
    this.slots = new PodSlots(owners, this);
    this.namespace = {
      pods: this,
      api: { serverNowMs: 0 },
      events: async () => this.events,
      path: (kind, name) => `${kind}/${name}`,
    };
  }

  get all() {
    return [...this.#pods.values()];
  }

  onChange(listener) {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  /** A pod that no container has started in. Returns its uid. */
  create(
    { kind, name: owner },
    { name = owner, revision = 'a', annotations = {}, container = {}, spec = {} } = {},
  ) {
    const uid = `u${++this.#count}`;
    const isDeployment = kind === 'Deployment';
    const reference = isDeployment
      ? { kind: 'ReplicaSet', name: `${owner}-${revision}` }
      : { kind, name: owner };
    this.#put({
      metadata: {
        ...{ uid, annotations, name: isDeployment ? `${reference.name}-${uid}` : name },
        labels: isDeployment ? { 'pod-template-hash': revision } : {},
        ownerReferences: kind === 'Pod' ? undefined : [reference],
      },
      spec: { containers: [{ name: 'main', image: 'app', ...container }], ...spec },
      status: { phase: 'Pending', podIPs: [{ ip: `10.0.0.${this.#count}` }] },
    });
    return uid;
  }

  /** A pod that is ready. Returns its uid. */
  add(owner, options = {}) {
    const uid = this.create(owner, options);
    this.start(uid);
    return uid;
  }

  /** Starts its container, or restarts it after an exit. */
  start(uid, ready = true) {
    const [before] = this.#pods.get(uid).status.containerStatuses ?? [];
    const restartCount = before === undefined ? 0 : before.restartCount + Number(!before.state.running);
    const lastState = before?.state.running ? before.lastState : before?.state;
    const containerID = `${uid}/${restartCount}`;
    this.#setContainer(uid, { containerID, restartCount, ready, lastState, state: { running: {} } });
  }

  exit(uid, exitCode, reason = 'Error') {
    const [before] = this.#pods.get(uid).status.containerStatuses;
    const terminated = { exitCode, reason, containerID: before.containerID, finishedAt: this.finishedAt };
    this.#setContainer(uid, { ...before, ready: false, state: { terminated } });
  }

  setStatus(uid, changes) {
    const pod = this.#pods.get(uid);
    this.#put({ ...pod, status: { ...pod.status, ...changes } });
  }

  terminate(uid, deletionGracePeriodSeconds = 30) {
    const deletionTimestamp = new Date(1000 * deletionGracePeriodSeconds).toISOString();
    const pod = this.#pods.get(uid);
    this.#put({
      ...pod,
      metadata: { ...pod.metadata, deletionTimestamp, deletionGracePeriodSeconds },
    });
  }

  /** The whole graceful deletion. */
  remove(uid, exitCode = 0, graceS = 30) {
    this.terminate(uid, graceS);
    this.exit(uid, exitCode);
    const pod = this.#pods.get(uid);
    this.#pods.delete(uid);
    for (const listener of this.#listeners) listener(pod, true);
  }

  uidsOf(node) {
    return this.slots.podsOf(node).map(({ metadata }) => metadata.uid);
  }

  #setContainer(uid, status) {
    const conditions = [{ type: 'Ready', status: status.ready ? 'True' : 'False' }];
    this.setStatus(uid, { phase: 'Running', conditions, containerStatuses: [{ name: 'main', ...status }] });
  }

  #put(pod) {
    this.#pods.set(pod.metadata.uid, pod);
    for (const listener of this.#listeners) listener(pod, false);
  }
}
