/** Without faults no message is duplicated, so a request that arrives again was retried by its client. */
import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../src/index.ts';
import { isLongLived } from '../limits.ts';
import type { Message } from '../messages.ts';
import type { Outcome } from '../requests.ts';

export class ClientRetries implements InvariantMonitor<unknown, Message> {
  readonly #cluster: ObservedCluster<unknown>;
  /** Each client's latest request. A new client with the same name counts from 1 again. */
  readonly #last = new Map<NodeId, { readonly id: number; readonly node: NodeId; outcome: Outcome | null }>();

  constructor(cluster: ObservedCluster<unknown>) {
    this.#cluster = cluster;
  }

  onSend(node: RunningNode<unknown>, client: NodeId, message: Message): void {
    if (message.kind !== 'taken' || !this.#cluster.isFaultFree) return;
    const last = this.#last.get(client);
    for (const { id, outcome } of message.items)
      if (last?.id === id && last.node === node.id) last.outcome = outcome;
  }

  onMessage(node: RunningNode<unknown>, client: NodeId, message: Message): void {
    if (message.kind !== 'take' || !this.#cluster.isFaultFree) return;
    const fail = (what: string) =>
      this.#cluster.fail({ invariant: 'client-retries', message: `client ${client} ${what}` });
    for (const { id, claims } of message.items) {
      const last = this.#last.get(client);
      this.#last.set(client, { id, node: node.id, outcome: null });
      if (last?.id !== id || id === 1) continue;
      const isQuota = claims.some(({ limit }) => isLongLived(limit));
      if (isQuota && last.outcome !== 'unavailable')
        fail(
          `resent request ${id}, which may already have been charged to a quota and could be charged twice`,
        );
      if (!isQuota && last.node === node.id && this.#cluster.nodes.length > 2)
        fail(`retried request ${id} on ${node.id} again, instead of failing over to another node`);
    }
  }
}
