/** The invariants of Raft for the API servers, and the exclusion of the operator's leader lease. */
import type { InvariantMonitor, ObservedCluster } from '../../src/index.ts';
import { RaftInvariants } from '../raft/index.ts';
import type { Message } from './messages.ts';
import type { OperatorNode } from './node.ts';

type Monitor = InvariantMonitor<OperatorNode, Message>;

export function invariants(cluster: ObservedCluster<OperatorNode>): Monitor[] {
  const api = new RaftInvariants<OperatorNode, Message>(cluster, {
    name: 'the API servers',
    groupOf: (node) => node.apiGroup,
    messageOf: (sent) =>
      sent.kind === 'api' && sent.message.kind === 'raft' ? sent.message.message : undefined,
  });
  const afterTurn: Monitor['afterTurn'] = ({ id, program }) => {
    if (program.role() !== 'leader') return;
    const other = cluster.nodes.find((node) => node.id !== id && node.program?.role() === 'leader');
    if (other === undefined) return;
    const message = `the operators on ${id} and ${other.id} both hold the leader lease`;
    cluster.fail({ invariant: 'single-operator', message, nodes: [id, other.id] });
  };
  return [api, { afterTurn }];
}
