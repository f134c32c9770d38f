/** Deletes and evicts pods. A pod always gets a grace period, so it has ended before its name is reused. */
import type { Effect } from '../../../core/cluster.ts';
import type { NodeId } from '../../../core/node.ts';
import { hasStatus, STATUS } from '../api.ts';
import type { Pod } from '../objects.ts';
import { newPodsOf, type PodFaultParts } from './fault-parts.ts';
import { graceSOf, isLive, isReady, isRunning } from './pod-state.ts';
import { until } from './until.ts';

/** A controller creates the next pod at once, unless a StatefulSet waits for an earlier one to be ready. */
const CREATION_MS_MAX = 3000;
/** The status with which an eviction is refused if several PodDisruptionBudgets select the pod. */
const SERVER_ERROR = 500;

type Removal = (pod: Pod, options: object) => Promise<string | undefined>;

export class PodRemovals {
  readonly #parts: PodFaultParts;
  /** The uids of the pods whose removal has been requested. */
  readonly #requested = new Set<string | undefined>();
  /** The nodes whose next pod has yet to be named in a heal. */
  readonly #vacated = new Set<NodeId>();

  constructor(parts: PodFaultParts) {
    this.#parts = parts;
  }

  hasRequested({ metadata }: Pod): boolean {
    return this.#requested.has(metadata.uid);
  }

  delete(nodes: readonly NodeId[], graceMs?: number): Promise<Effect> {
    const { namespace } = this.#parts;
    return this.#remove(nodes, graceMs, async ({ metadata }, options) => {
      await namespace.api.delete(namespace.path('Pod', metadata.name), options);
      return undefined;
    });
  }

  evict(nodes: readonly NodeId[], graceMs?: number): Promise<Effect> {
    const { namespace } = this.#parts;
    return this.#remove(nodes, graceMs, async ({ metadata: { name } }, deleteOptions) => {
      const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name }, deleteOptions };
      try {
        await namespace.api.create(`${namespace.path('Pod', name)}/eviction`, eviction);
        return undefined;
      } catch (error) {
        if (!hasStatus(error, STATUS.tooMany, SERVER_ERROR) || !/disruption ?budget/i.test(error.message))
          throw error;
        return 'a PodDisruptionBudget refused the eviction';
      }
    });
  }

  /** `removal` resolves to the reason if it is refused. */
  async #remove(nodes: readonly NodeId[], graceMs: number | undefined, removal: Removal): Promise<Effect> {
    const { endings, signal } = this.#parts;
    const removed = new Map<NodeId, Pod>();
    const skipped = new Map<NodeId, string>();
    for (const node of nodes) {
      const pod = this.#removablePodOf(node);
      const refusal = typeof pod === 'string' ? pod : await this.#request(pod, graceMs, removal);
      if (refusal === undefined) removed.set(node, pod as Pod);
      else skipped.set(node, refusal);
    }
    const service = this.#serviceAround([...removed.keys()], [...removed.values()]);
    for (const node of removed.keys()) this.#vacated.add(node);
    // The cluster's monitor ends the run if a pod outlasts its grace period by far.
    await until(() => [...removed.values()].every((pod) => endings.isGone(pod)), signal);
    const { count, evidence } = endings.effectOf(removed);
    const reason = [...new Set(skipped.values())].join('; ');
    const left = reason !== '' && { leftRunning: [...skipped.keys()], reason };
    return { count, evidence: { ...evidence, ...(service && { service }), ...left } };
  }

  /** The pod, or why there is none. A paused pod could not react to its signal. */
  #removablePodOf(node: NodeId): Pod | string {
    const { slots, stateOf } = this.#parts;
    if (slots.ownerOf(node).kind === 'Pod') return 'no controller would replace a bare Pod';
    const pod = slots.podsOf(node).findLast((each) => isLive(each) && isRunning(each));
    return pod !== undefined && stateOf(node) === 'up' ? pod : 'the pod was paused, down or terminating';
  }

  async #request(pod: Pod, graceMs: number | undefined, removal: Removal): Promise<string | undefined> {
    const { uid } = pod.metadata;
    const gracePeriodSeconds = Math.max(1, graceMs === undefined ? graceSOf(pod) : Math.ceil(graceMs / 1000));
    this.#requested.add(uid);
    const refusal = await removal(pod, { gracePeriodSeconds, preconditions: { uid } }).catch((error) => {
      if (hasStatus(error, STATUS.notFound, STATUS.conflict)) return 'the pod had just been replaced';
      throw error;
    });
    if (refusal !== undefined) this.#requested.delete(uid);
    return refusal;
  }

  /** The name of the clients' Service, if it selects all these nodes and still has a ready pod. */
  #serviceAround(nodes: readonly NodeId[], removed: readonly Pod[]): string | undefined {
    const { slots, balancer } = this.#parts;
    const selected = slots.nodes.filter((node) => balancer?.owners.includes(slots.ownerOf(node).name));
    const uids = removed.map(({ metadata }) => metadata.uid);
    const remains = (pod: Pod): boolean => isReady(pod) && !uids.includes(pod.metadata.uid);
    const isServing = selected.some((node) => slots.podsOf(node).some(remains));
    const isAround = nodes.length > 0 && nodes.every((node) => selected.includes(node));
    return isAround && isServing ? balancer!.name : undefined;
  }

  async replace(nodes: readonly NodeId[]): Promise<Effect> {
    const { slots, signal } = this.#parts;
    const vacated = nodes.filter((node) => this.#vacated.delete(node));
    await until(() => vacated.every((node) => slots.podsOf(node).some(isLive)), signal, CREATION_MS_MAX);
    return { count: 0, evidence: newPodsOf(slots, vacated) };
  }
}
