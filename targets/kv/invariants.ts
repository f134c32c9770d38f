/** The invariants of Raft for each shard and for the ring's group, and those of the eventual replicas. */

import { hashBytes, type InvariantMonitor, type NodeId, type ObservedCluster } from '../../src/index.ts';
import { RaftInvariants } from '../raft/index.ts';
import { drained } from '../shared/drained.ts';
import { DurableProgress } from '../shared/durable-progress.ts';
import { covers } from '../shared/version-vector.ts';
import type { Sibling } from './eventual/key-state.ts';
import { LEAVES, PARTITIONS } from './eventual/merkle-tree.ts';
import type { Store } from './eventual/store.ts';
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
  const eventual = [uniqueDots, durableAcks, sessionTokens, convergence].map((monitor) => monitor(cluster));
  return [ring, ...shards, ...eventual, drained(cluster, (node) => node.replica.backlog())];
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

/** A session depends on what it has read, and on everything that the writers of that depended on. */
function sessionTokens(cluster: Cluster): Monitor {
  return {
    onSend({ id }, to, message) {
      if (message.kind !== 'replies') return;
      for (const { session, state } of message.items) {
        if (session === null) continue;
        const needed = [state.seen, ...state.siblings.map(({ dependencies }) => dependencies)];
        const missing = needed.find((vector) => !covers(session, vector));
        if (missing === undefined) continue;
        const text = `${id} gave ${to} the token [${session}] for a state that depends on [${missing}]`;
        cluster.fail({ invariant: 'session-tokens', message: text });
      }
    },
  };
}

/** Membership changes end, the owners of a partition have the same keys, and no other node has any. */
function convergence(cluster: Cluster): Monitor {
  const fail = (message: string, nodes: readonly NodeId[]) =>
    cluster.fail({ invariant: 'replica-convergence', message, nodes });
  return {
    eventually() {
      const replicas = cluster.nodes.flatMap(({ id, program }, index) => {
        const data = program?.replica.data ?? null;
        return data === null ? [] : [{ id, index, ring: data.ring, store: data.store }];
      });
      // A node that is down is a finding of its own, and the others wait for it.
      if (replicas.length < cluster.nodes.length) return;
      const { ring } = replicas.reduce((a, b) => (b.ring.epoch > a.ring.epoch ? b : a));
      const changing = ring.state.members.find(({ phase }) => phase !== 'member');
      if (changing !== undefined) {
        const { id } = replicas[changing.node]!;
        return fail(`${id} is still ${changing.phase}`, [id]);
      }
      for (let partition = 0; partition < PARTITIONS; partition++) {
        const owner = replicas[ring.ownersOf(partition)[0] ?? 0]!;
        const expected = digestOf(owner.store, partition);
        for (const { id, index, store } of replicas) {
          const isOwner = ring.owns(index, partition);
          if (digestOf(store, partition) === (isOwner ? expected : EMPTY)) continue;
          const what = isOwner ? `differs from ${owner.id} in` : 'has not handed off';
          return fail(`${id} ${what} partition ${partition}`, isOwner ? [id, owner.id] : [id]);
        }
      }
      for (const { id, store } of replicas) checkIndex(cluster, id, store);
    },
  };
}

const EMPTY = '0 0';

function digestOf(store: Store, partition: number): string {
  const { low, high } = store.sumOf(partition);
  return `${low} ${high}`;
}

/** Anti-entropy trusts the sums of the Merkle tree, and never looks at the keys under an equal one. */
function checkIndex(cluster: Cluster, id: NodeId, store: Store): void {
  let keys = 0;
  for (let leaf = 0; leaf < PARTITIONS * LEAVES; leaf++) {
    const sum = store.leafAt(leaf);
    if (sum === undefined) continue;
    const digests = store.digestsAt(leaf);
    keys += digests.length;
    const rest = digests.reduce((all, { low, high }) => ({ low: all.low - low, high: all.high - high }), sum);
    if ((rest.low | rest.high) !== 0)
      cluster.fail({
        invariant: 'merkle-tree',
        message: `leaf ${leaf} is not the sum of its keys`,
        nodes: [id],
      });
  }
  if (keys === store.size) return;
  const message = `the leaves hold ${keys} keys, but the store counts ${store.size}`;
  cluster.fail({ invariant: 'merkle-tree', message, nodes: [id] });
}
