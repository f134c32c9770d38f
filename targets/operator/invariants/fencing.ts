/** A write that carries a fence takes effect only while its operator holds the lease, in the same term. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { around, checkOf } from '../../shared/invariants/calls.ts';
import { NAMESPACE } from '../api/objects.ts';
import type { Registry } from '../api/registry.ts';
import { KIND } from '../databases.ts';
import type { OperatorNode } from '../node.ts';

export function fencing(cluster: ObservedCluster<OperatorNode>): InvariantMonitor<OperatorNode> {
  const watched = new WeakSet<Registry>();
  return {
    afterTurn({ id, program: { registry } }) {
      if (watched.has(registry)) return;
      watched.add(registry);
      const check = checkOf(cluster, 'fencing', id);
      around(registry, 'apply', (apply, change, request) => {
        const { fence } = request;
        if (fence === null) return apply(change, request);
        const lease = registry.get({ kind: KIND.lease, namespace: NAMESPACE, name: fence.lease });
        const spec = lease.kind === 'object' ? lease.object.spec : undefined;
        const isHeld = spec?.holderIdentity === fence.holder && spec.leaseTransitions === fence.transitions;
        const response = apply(change, request);
        const isFenced = response.kind === 'rejection' && response.reason === 'Conflict';
        check(isHeld || isFenced, () => `a ${change.kind} of the deposed ${fence.holder} was not fenced`);
        return response;
      });
    },
  };
}
