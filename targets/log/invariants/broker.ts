/**
 * The monitors that need to see every message. A target that embeds the log does not have them, because its
 * requests to its own broker bypass the network.
 */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { LogNode } from '../node.ts';
import { settingsOf } from '../settings.ts';
import { CoordinatorModel } from './coordinators.ts';
import { FailureDetection } from './failure-detection.ts';
import { Handovers } from './handovers.ts';
import { History } from './history.ts';
import { MetadataRules } from './metadata.ts';
import { ReplicaLogs } from './replica-logs.ts';
import { Replies } from './replies.ts';
import { StorageLayout } from './storage-layout.ts';

export function brokerInvariants(cluster: ObservedCluster<LogNode>): InvariantMonitor<LogNode, Message>[] {
  const metadata = new MetadataRules(cluster);
  const always = [metadata, new FailureDetection(cluster), new Handovers(cluster)];
  const { flush, retentionBytes, retentionMs } = settingsOf(cluster);
  // The history assumes that a committed record is never lost or dropped.
  if (flush === 'background' || retentionBytes > 0 || retentionMs > 0) return always;
  const history = new History(cluster);
  const coordinators = new CoordinatorModel(cluster, history);
  return [
    ...always,
    new ReplicaLogs(cluster, history, metadata),
    new Replies(cluster, history, coordinators),
    coordinators,
    new StorageLayout(cluster),
  ];
}
