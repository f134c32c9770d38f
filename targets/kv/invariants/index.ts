/** The invariants of Raft for each shard and for the ring's group, and those of the eventual replicas. */

import { RaftInvariants } from '../../raft/index.ts';
import { drained } from '../../shared/drained.ts';
import { clientRules } from '../../shared/invariants/clients.ts';
import type { Message } from '../messages.ts';
import type { KvNode } from '../node.ts';
import { shardCount } from '../strong/shards.ts';
import { convergence } from './convergence.ts';
import { DurabilityCheck } from './durability.ts';
import { HandoffCheck } from './handoff.ts';
import { type CheckClass, type Cluster, type Monitor, replicaChecks } from './observed-replica.ts';
import { QuorumsCheck } from './quorums.ts';
import { sessionTokens, uniqueDots } from './replies.ts';
import { ringChanges } from './ring.ts';
import { StalenessCheck } from './staleness.ts';
import { TombstoneGcCheck } from './tombstone-gc.ts';
import { WatermarksCheck } from './watermarks.ts';

const CHECKS: readonly CheckClass[] = [
  DurabilityCheck,
  WatermarksCheck,
  TombstoneGcCheck,
  HandoffCheck,
  StalenessCheck,
  QuorumsCheck,
];

export function invariants(cluster: Cluster): Monitor[] {
  const ring = new RaftInvariants<KvNode, Message>(cluster, {
    name: 'the ring',
    groupOf: (node) => node.ringGroup,
    messageOf: (sent) => (sent.kind === 'ring' ? sent.message : undefined),
  });
  const shards = Array.from({ length: shardCount(cluster) }, (_, shard) => shardInvariants(cluster, shard));
  const eventual = [uniqueDots, sessionTokens, convergence, ringChanges].map((monitor) => monitor(cluster));
  return [
    ring,
    ...shards,
    ...eventual,
    replicaChecks(cluster, CHECKS),
    clientRules(cluster),
    drained(cluster, (node) => node.replica.backlog()),
  ];
}

function shardInvariants(cluster: Cluster, shard: number): Monitor {
  return new RaftInvariants<KvNode, Message>(cluster, {
    name: `shard ${shard}`,
    groupOf: (node) => node.shard(shard)?.group,
    messageOf: (sent) => (sent.kind === 'strong' && sent.shard === shard ? sent.message : undefined),
    stateOf: (node) => node.shard(shard)!.replicatedState(),
    digestOf: (node) => node.shard(shard)!.digest(),
  });
}
