/** What the deletions, evictions and rollouts of pods work with. */
import type { NodeView } from '../../../core/context.ts';
import type { NodeId } from '../../../core/node.ts';
import type { KubeApi } from '../api.ts';
import type { ServiceEntry } from '../manifests/application.ts';
import type { RunNamespace } from '../namespace.ts';
import type { PodEndings } from './endings.ts';
import { isLive, podLabel } from './pod-state.ts';
import type { PodSlots } from './slots.ts';

export interface PodFaultParts {
  readonly namespace: Pick<RunNamespace, 'path'> & {
    readonly api: Pick<KubeApi, 'create' | 'delete' | 'patch'>;
  };
  readonly slots: PodSlots;
  readonly endings: PodEndings;
  /** Set if clients connect through its cluster IP. */
  readonly balancer: ServiceEntry | undefined;
  stateOf(node: NodeId): NodeView['state'];
  /** The signal is aborted when nothing is worth waiting for any more. */
  readonly signal: AbortSignal;
}

/** The evidence that names the present pods of these nodes. */
export function newPodsOf(slots: PodSlots, nodes: readonly NodeId[]): { readonly newPods?: object } {
  const entries = nodes.flatMap((node) => {
    const pod = slots.podsOf(node).find(isLive);
    return pod === undefined ? [] : [[node, podLabel(pod)]];
  });
  return entries.length === 0 ? {} : { newPods: Object.fromEntries(entries) };
}
