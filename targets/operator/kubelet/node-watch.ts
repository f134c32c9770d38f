/**
 * A node that is dead cannot say so. The API server that leads hears all others all the time; the pods of one
 * that it has not heard for a while are not ready, until their kubelet says otherwise.
 */
import type { NodeId } from '../../../src/index.ts';
import { KIND } from '../databases.ts';
import { isReadyPod, type Pod } from '../members.ts';
import { type KubeletOptions, statusChange } from './kubelet.ts';

type NodeWatchOptions = Pick<KubeletOptions, 'env' | 'api' | 'informer'> & { readonly nodeGraceMs: number };

export class NodeWatch {
  readonly #options: NodeWatchOptions;
  readonly #heard = new Set<NodeId>();
  #sinceMs = 0;

  constructor(options: NodeWatchOptions) {
    this.#options = options;
  }

  onHeard(node: NodeId): void {
    this.#heard.add(node);
  }

  /** To be called all the time. */
  beat(isLeader: boolean): void {
    const { env, api, informer, nodeGraceMs } = this.#options;
    if (isLeader && env.monotonic() - this.#sinceMs < nodeGraceMs) return;
    const lost = isLeader ? env.peers.filter((node) => !this.#heard.has(node)) : [];
    this.#sinceMs = env.monotonic();
    this.#heard.clear();
    for (const node of lost)
      for (const pod of informer.list<Pod>(KIND.pod).filter(isReadyPod)) {
        const conditions = [{ type: 'Ready', status: 'False', reason: 'NodeLost' }] as const;
        if (pod.spec?.nodeName === node)
          api.change(statusChange(pod, { phase: 'Running', conditions }), () => {});
      }
  }
}
