/** The monitors of a simulated run. README.md lists their invariants. */

import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import { RaftInvariants } from '../../raft/index.ts';
import { drained } from '../../shared/drained.ts';
import { clientRules } from '../../shared/invariants/clients.ts';
import type { Message } from '../messages.ts';
import type { LimiterNode } from '../node.ts';
import { ClientRetries } from './client-retries.ts';
import { LeaseInvariants } from './leases.ts';
import { ledgerClock } from './ledger.ts';
import { metering } from './meter.ts';
import { replies } from './replies.ts';

export function invariants(cluster: ObservedCluster<LimiterNode>): InvariantMonitor<LimiterNode, Message>[] {
  const ledger = new RaftInvariants<LimiterNode, Message>(cluster, {
    groupOf: (node) => node.server.group,
    messageOf: (sent) => (sent.kind === 'raft' ? sent.message : undefined),
    stateOf: (node) => node.server.replicatedState(),
    digestOf: (node) => node.server.digest(),
  });
  return [
    ledger,
    ledgerClock(cluster),
    new LeaseInvariants(cluster),
    metering(cluster),
    replies(cluster),
    new ClientRetries(cluster),
    clientRules(cluster, { untimed: ['count', 'estimate', 'distinct'] }),
    drained(cluster, (node) => node.backlog()),
  ];
}
