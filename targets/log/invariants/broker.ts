/**
 * The monitors that need to see every message. A target that embeds the log does not have them, because its
 * requests to its own broker bypass the network.
 */
import type { InvariantMonitor, ObservedCluster } from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import type { LogNode } from '../node.ts';
import { settingsOf } from '../settings.ts';
import { CoordinatorModel } from './coordinators.ts';
import { History } from './history.ts';
import { housekeeping } from './housekeeping.ts';
import { ReplicaLogs } from './replica-logs.ts';
import { Replies } from './replies.ts';

export function brokerInvariants(cluster: ObservedCluster<LogNode>): InvariantMonitor<LogNode, Message>[] {
  // The coordinators' model assumes that their committed state is never lost.
  if (settingsOf(cluster).flush === 'background') return [housekeeping(cluster)];
  const history = new History(cluster);
  const coordinators = new CoordinatorModel(cluster, history);
  const replies = new Replies(cluster, history, coordinators);
  return [new ReplicaLogs(cluster, history), replies, coordinators, housekeeping(cluster)];
}
