/** A write of an operator takes effect only while that operator holds the lease, in the same term. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { around, checkOf } from '../../shared/invariants/calls.ts';
import { NAMESPACE } from '../api/objects.ts';
import type { Registry } from '../api/registry.ts';
import type { Change } from '../api/requests.ts';
import { KIND } from '../databases.ts';
import type { OperatorNode } from '../node.ts';

export function fencing(cluster: ObservedCluster<OperatorNode>): InvariantMonitor<OperatorNode> {
  const watched = new WeakSet<Registry>();
  return {
    afterTurn({ id, program }) {
      const { registry } = program;
      if (watched.has(registry)) return;
      watched.add(registry);
      const check = checkOf(cluster, 'fencing', id);
      around(registry, 'apply', (apply, change, request) => {
        const { fence } = request;
        if (fence === null) {
          const isExempt = !program.isFenced || !request.by.startsWith('operator@') || needsNoLease(change);
          check(isExempt, () => `a ${change.kind} of ${request.by} has no fence`);
          return apply(change, request);
        }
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

/** The elector, the kubelet and the node controller write under the same name as their node's operator. */
function needsNoLease(change: Change): boolean {
  if (!('object' in change)) return change.kind === 'delete' && change.ref.kind === KIND.pod && change.now;
  const { kind } = change.object;
  return kind === KIND.lease || (kind === KIND.pod && change.kind === 'replace' && change.part === 'status');
}
