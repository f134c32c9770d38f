/** The invariants of Raft for each shard and for the ring's group, and those of the eventual replicas. */
import { hashBytes, type InvariantMonitor, type NodeId, type ObservedCluster } from '../../src/index.ts';
import { RaftInvariants } from '../raft/index.ts';
import { DurableProgress } from '../shared/durable-progress.ts';
import type { Sibling } from './eventual/key-state.ts';
import type { Message } from './messages.ts';
import type { KvNode } from './node.ts';
import { shardCount } from './strong/shards.ts';

type Cluster = ObservedCluster<KvNode>;
type Monitor = InvariantMonitor<KvNode, Message>;

export function invariants(cluster: Cluster): Monitor[] {
  const ring = new RaftInvariants<KvNode, Message>(cluster, {
    name: 'the ring',
    groupOf: (node) => node.ringGroup,
    messageOf: (sent) => (sent.kind === 'ring' ? sent.message : undefined),
  });
  const shards = Array.from({ length: shardCount(cluster) }, (_, shard) => shardInvariants(cluster, shard));
  return [ring, ...shards, uniqueDots(cluster), durableAcks(cluster)];
}

function shardInvariants(cluster: Cluster, shard: number): Monitor {
  return new RaftInvariants<KvNode, Message>(cluster, {
    name: `shard ${shard}`,
    groupOf: (node) => node.shard(shard)?.group,
    messageOf: (sent) => (sent.kind === 'strong' && sent.shard === shard ? sent.message : undefined),
    stateOf: (node) => node.shard(shard)!.replicatedState(),
  });
}

/** A dot identifies one write. If it were used twice, a merge would silently drop one of the two values. */
function uniqueDots(cluster: Cluster): Monitor {
  const seen = new Map<string, { readonly hash: number; readonly on: NodeId }>();
  const check = (on: NodeId, { node, seq, value }: Sibling) => {
    const dot = `(${node}, ${seq})`;
    const hash = hashBytes(value, 0, value.length);
    const first = seen.get(dot);
    if (first === undefined) seen.set(dot, { hash, on });
    else if (first.hash !== hash) {
      const message = `${first.on} and ${on} returned different values for the dot ${dot}`;
      cluster.fail({ invariant: 'unique-dots', message, nodes: [first.on, on] });
    }
  };
  return {
    onSend({ id }, _to, message) {
      if (message.kind !== 'replies') return;
      for (const { state } of message.items) for (const sibling of state.siblings) check(id, sibling);
    },
  };
}

/** The coordinator of a write counts the acknowledgement of a batch towards W. */
function durableAcks(cluster: Cluster): Monitor {
  const ids = cluster.nodes.map(({ id }) => id);
  /** For each start of a node, how far it has received the stream of each peer. */
  const progress = new WeakMap<KvNode, readonly DurableProgress[]>();
  return {
    afterTurn({ program }) {
      const { received } = program.replica;
      if (received === null) return;
      const byPeer = progress.get(program) ?? ids.map(() => new DurableProgress());
      progress.set(program, byPeer);
      for (let peer = 0; peer < ids.length; peer++)
        byPeer[peer]!.observe(received.streams[peer]!.to, received.journal);
    },
    onSend({ id, program }, to, message) {
      const { received } = program.replica;
      if (message.kind !== 'eventual' || received === null) return;
      const stream = progress.get(program)?.[ids.indexOf(to)];
      for (const item of message.items) {
        if (item.kind !== 'batch-ack' || !stream?.isUnsynced(item.to, received.journal)) continue;
        const text = `${id} acknowledged the writes of ${to} up to ${item.to} before they were synced`;
        cluster.fail({ invariant: 'durable-acks', message: text });
      }
    },
  };
}
