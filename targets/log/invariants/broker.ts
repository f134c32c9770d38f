/**
 * The monitors that need to see every message. A target that embeds the log does not have them, because its
 * requests to its own broker bypass the network.
 */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { LogNode } from '../node.ts';
import { settingsOf } from '../settings.ts';
import { clientLibrary } from './client-library.ts';
import { CoordinatorModel } from './coordinators.ts';
import { FailureDetection } from './failure-detection.ts';
import { Handovers } from './handovers.ts';
import { History } from './history.ts';
import { MetadataRules } from './metadata.ts';
import { quotaAccounts } from './quota-accounts.ts';
import { ReplicaLogs } from './replica-logs.ts';
import { Replies } from './replies.ts';
import { StorageLayout } from './storage-layout.ts';

export function brokerInvariants(cluster: ObservedCluster<LogNode>): InvariantMonitor<LogNode, Message>[] {
  const metadata = new MetadataRules(cluster);
  const always = [metadata, new FailureDetection(cluster), new Handovers(cluster), ...quotaAccounts(cluster)];
  // The coordinators' model assumes that their committed state is never lost.
  if (settingsOf(cluster).flush === 'background') return always;
  const history = new History(cluster);
  const coordinators = new CoordinatorModel(cluster, history);
  return [
    ...always,
    new ReplicaLogs(cluster, history, metadata),
    new Replies(cluster, history, coordinators),
    coordinators,
    new StorageLayout(cluster),
    clientLibrary(cluster, history),
  ];
}
