/**
 * Assigns pods to nodes. A StatefulSet's pod has the name of its node. The pods of a Deployment have random
 * names, so each node is a slot, and a new pod takes the slot of the one that it replaces.
 */
import type { NodeId } from '../../../core/node.ts';
import type { PodOwner } from '../manifests/application.ts';
import type { Pod } from '../objects.ts';
import type { PodWatch } from '../pod-watch.ts';
import type { Placement } from './placement.ts';
import { isLive } from './pod-state.ts';

const REVISION_LABEL = 'pod-template-hash';

/** `isDeleted`: the pod no longer exists, and `pod` is its last known state. */
export type NodePodListener = (node: NodeId, pod: Pod, isDeleted: boolean) => void;

export class PodSlots implements Placement {
  readonly nodes: readonly NodeId[];
  readonly #owners: readonly PodOwner[];
  /** By uid, in the order in which the pods appeared. */
  readonly #placed = new Map<string, { readonly node: NodeId; readonly pod: Pod }>();
  readonly #listeners = new Set<NodePodListener>();

  /** No pod of the owners may exist yet. */
  constructor(owners: readonly PodOwner[], watch: Pick<PodWatch, 'onChange'>) {
    this.#owners = owners;
    this.nodes = owners.flatMap(({ nodes }) => nodes);
    watch.onChange((pod, isDeleted) => this.#update(pod, isDeleted));
  }

  podsOf(node: NodeId): readonly Pod[] {
    const pods: Pod[] = [];
    for (const each of this.#placed.values()) if (each.node === node) pods.unshift(each.pod);
    return pods;
  }

  ownerOf(node: NodeId): PodOwner {
    return this.#owners.find(({ nodes }) => nodes.includes(node))!;
  }

  /** Undefined for a pod that is no node, such as that of a Job. */
  nodeOf({ metadata }: Pod): NodeId | undefined {
    return this.#placed.get(metadata.uid!)?.node;
  }

  onChange(listener: NodePodListener): () => void {
    this.#listeners.add(listener);
    return () => this.#listeners.delete(listener);
  }

  #update(pod: Pod, isDeleted: boolean): void {
    const node = this.nodeOf(pod) ?? this.#place(pod);
    if (node === undefined) return;
    if (isDeleted) this.#placed.delete(pod.metadata.uid!);
    else this.#placed.set(pod.metadata.uid!, { node, pod });
    this.#notify(node, pod, isDeleted);
    this.#fillVacancy(node);
  }

  #notify(node: NodeId, pod: Pod, isDeleted: boolean): void {
    for (const listener of this.#listeners) listener(node, pod, isDeleted);
  }

  /** With a surge no slot is vacant. The pod then joins the first outdated one, which is deleted next. */
  #place(pod: Pod): NodeId | undefined {
    const owner = this.#owners.find((each) => owns(each, pod));
    if (owner?.kind === 'StatefulSet') return owner.nodes.find((node) => node === pod.metadata.name);
    const nodes = owner?.nodes ?? [];
    return (
      nodes.find((node) => this.#liveIn(node).length === 0) ??
      nodes.find((node) => this.#liveIn(node).every((other) => revisionOf(other) !== revisionOf(pod))) ??
      nodes[0]
    );
  }

  /** A watch that has reconnected may report a new pod before the deletion of the one that it replaces. */
  #fillVacancy(vacant: NodeId): void {
    if (this.#liveIn(vacant).length > 0) return;
    for (const node of this.ownerOf(vacant).nodes) {
      const [newest, ...others] = this.#liveIn(node);
      if (newest === undefined || others.every((other) => revisionOf(other) !== revisionOf(newest))) continue;
      this.#placed.set(newest.metadata.uid!, { node: vacant, pod: newest });
      this.#notify(node, others[0]!, false);
      this.#notify(vacant, newest, false);
      return;
    }
  }

  #liveIn(node: NodeId): Pod[] {
    return this.podsOf(node).filter(isLive);
  }
}

function revisionOf({ metadata }: Pod): string | undefined {
  return metadata.labels?.[REVISION_LABEL];
}

function owns({ kind, name }: PodOwner, pod: Pod): boolean {
  const [reference] = pod.metadata.ownerReferences ?? [];
  if (kind === 'Pod') return pod.metadata.name === name;
  if (kind !== 'Deployment') return reference?.kind === kind && reference.name === name;
  return reference?.kind === 'ReplicaSet' && reference.name === `${name}-${revisionOf(pod)}`;
}
