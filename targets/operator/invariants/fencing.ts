/** A write of an operator takes effect only while that operator holds the lease, in the same term. */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { Applied } from '../api/machine.ts';
import { NAMESPACE } from '../api/objects.ts';
import type { Change } from '../api/requests.ts';
import { KIND } from '../databases.ts';
import type { OperatorNode } from '../node.ts';

export function fencing(cluster: ObservedCluster<OperatorNode>): InvariantMonitor<OperatorNode> {
  const checked = new WeakSet<Applied>();
  const fail = (message: string) => cluster.fail({ invariant: 'fencing', message });
  return {
    // Checks the last write that a replica applies in each turn: the lease is still as that write found it.
    afterTurn({ program: { latestWrite, registry } }) {
      if (latestWrite === null || checked.has(latestWrite)) return;
      checked.add(latestWrite);
      const { call } = latestWrite.command;
      if (call.kind !== 'change') return;
      const { change, fence, by } = call;
      if (fence === null) {
        if (by.startsWith('operator@') && !needsNoLease(change))
          fail(`${by} sent a "${change.kind}" request without the fencing token of its leader lease`);
        return;
      }
      const lease = registry.get({ kind: KIND.lease, namespace: NAMESPACE, name: fence.lease });
      const spec = lease.kind === 'object' ? lease.object.spec : undefined;
      const isHeld = spec?.holderIdentity === fence.holder && spec.leaseTransitions === fence.transitions;
      if (!isHeld && latestWrite.result.kind !== 'rejection')
        fail(
          `the API server accepted a "${change.kind}" request from ${fence.holder} ` +
            'under a leader lease that had ended, instead of fencing it',
        );
    },
  };
}

/** The elector, the kubelet and the node controller write under the same name as their node's operator. */
function needsNoLease(change: Change): boolean {
  if (!('object' in change)) return change.kind === 'delete' && change.ref.kind === KIND.pod && change.now;
  const { kind } = change.object;
  return kind === KIND.lease || (kind === KIND.pod && change.kind === 'replace' && change.part === 'status');
}
