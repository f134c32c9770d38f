/** The invariants of Raft for the coordinators, and the exclusion of the workers' leases. */
import type { InvariantMonitor, ObservedCluster } from '../../src/index.ts';
import { RaftInvariants } from '../raft/index.ts';
import type { Message } from './messages.ts';
import type { SchedulerNode } from './node.ts';

type Monitor = InvariantMonitor<SchedulerNode, Message>;

export function invariants(cluster: ObservedCluster<SchedulerNode>): Monitor[] {
  const coordinators = new RaftInvariants<SchedulerNode, Message>(cluster, {
    groupOf: (node) => node.server.group,
    messageOf: (sent) => (sent.kind === 'raft' ? sent.message : undefined),
    stateOf: (node) => node.server.replicatedState(),
  });
  /** A leader that has applied no more than this may not know the current registrations, or was checked. */
  let checkedIndex = 0;
  const afterTurn: Monitor['afterTurn'] = ({ id: leader, program: { server } }) => {
    const { isLeader, lastApplied } = server.group;
    if (!isLeader || lastApplied <= checkedIndex) return;
    checkedIndex = lastApplied;
    cluster.nodes.forEach(({ id, program }, index) => {
      const registration = program?.worker.leasedRegistration ?? null;
      if (registration === null || registration === server.registrationOf(1 + index)) return;
      const message = `${leader} has released the jobs of ${id}, which still holds the lease of registration ${registration}`;
      cluster.fail({ invariant: 'worker-lease-exclusion', message, nodes: [id, leader] });
    });
  };
  const onSend: Monitor['onSend'] = (_node, _to, message) => {
    if (message.kind === 'instructions') checkedIndex = Math.max(checkedIndex, message.index - 1);
  };
  return [coordinators, { afterTurn, onSend }];
}
