/**
 * The node controller. A dead node cannot report its own failure, but the API server leader constantly
 * receives messages from all others. The pods of a node that is silent for the grace period are marked not
 * ready until their kubelet reports again.
 */
import type { NodeId } from '../../../src/index.ts';
import { KIND } from '../databases.ts';
import { isReadyPod, type Pod } from '../members.ts';
import { type KubeletOptions, statusChange } from './kubelet.ts';

type NodeControllerOptions = Pick<KubeletOptions, 'env' | 'api' | 'informer'> & {
  readonly nodeGraceMs: number;
};

export class NodeController {
  readonly #options: NodeControllerOptions;
  readonly #seen = new Set<NodeId>();
  #sinceMs = 0;

  constructor(options: NodeControllerOptions) {
    this.#options = options;
  }

  onContact(node: NodeId): void {
    this.#seen.add(node);
  }

  /** Must be called periodically. */
  tick(isLeader: boolean): void {
    const { env, api, informer, nodeGraceMs } = this.#options;
    if (isLeader && env.monotonic() - this.#sinceMs < nodeGraceMs) return;
    const lost = isLeader ? env.peers.filter((node) => !this.#seen.has(node)) : [];
    this.#sinceMs = env.monotonic();
    this.#seen.clear();
    for (const node of lost)
      for (const pod of informer.list<Pod>(KIND.pod).filter(isReadyPod)) {
        const conditions = [{ type: 'Ready', status: 'False', reason: 'NodeLost' }] as const;
        if (pod.spec?.nodeName === node)
          api.change(statusChange(pod, { phase: 'Running', conditions }), () => {});
      }
  }
}
