/** What an operator is shown is true: the outcome of a membership change, and the status of a node. */
import type { NodeId } from '../../../src/index.ts';
import type { MemberStatus } from '../messages.ts';
import { isReady } from '../node.ts';
import { shardCount } from '../strong/shards.ts';
import type { Cluster, Monitor } from './observed-replica.ts';

/** A client may miss a slow reply, but not this many prompt ones. */
const IGNORED_MAX = 15;

interface Change {
  readonly f: string;
  readonly goal: MemberStatus;
  /** The latest poll that any node has received, and when the leader last replied. */
  lastId: number;
  repliedMs: number;
  isRequested: boolean;
  isDone: boolean;
  ignored: number;
}

/** The nemesis accepts a timeout, so a broken admin client would silently disable membership changes. */
export function adminClient(cluster: Cluster): Monitor {
  const changes = new Map<NodeId, Change>();
  const fail = (message: string) => cluster.fail({ invariant: 'admin-client', message });
  return {
    afterClientTurn({ id, operation }) {
      if (operation?.f !== 'join' && operation?.f !== 'leave') changes.delete(id);
      else if (!changes.has(id)) {
        const { f } = operation;
        const goal = f === 'join' ? 'in' : 'out';
        changes.set(id, { f, goal, lastId: 0, repliedMs: 0, isRequested: false, isDone: false, ignored: 0 });
      }
    },
    onMessage(_node, from, message) {
      if (message.kind !== 'operator' || !changes.has(from)) return;
      const change = changes.get(from)!;
      change.lastId = Math.max(change.lastId, message.id);
      change.isRequested ||= message.step.f === change.f;
    },
    onSend(_node, to, message) {
      if (message.kind !== 'standing' || !changes.has(to)) return;
      const change = changes.get(to)!;
      const isDone = message.standing === change.goal;
      // A node that resumes answers its backlog of polls in a burst.
      const isPrompt = message.id === change.lastId && cluster.timeMs - change.repliedMs > 10;
      change.isDone ||= isDone;
      change.repliedMs = cluster.timeMs;
      if (isPrompt && (isDone || !change.isRequested) && ++change.ignored > IGNORED_MAX)
        fail(
          `${to} does not ${isDone ? 'complete' : 'request'} its ${change.f}, although the leader replies`,
        );
    },
    onCompletion({ id }, { f }, { type }) {
      if (f !== 'join' && f !== 'leave') return;
      if (!changes.has(id)) fail(`${id} ended its ${f} without waiting for a reply`);
      else if (type === 'ok' && !changes.get(id)!.isDone) fail(`${id} completed its ${f} unconfirmed`);
      changes.delete(id);
    },
  };
}

/** Readiness probes and the nemeses that aim at leaders rely on it. */
export function nodeStatus(cluster: Cluster): Monitor {
  return {
    atEnd() {
      for (const { id, program } of cluster.nodes) {
        if (!program?.replica.parts) continue;
        const shards = Array.from({ length: shardCount(cluster) }, (_, shard) => program.shard(shard));
        const led = shards.filter((shard) => shard?.group.isLeader).length;
        const { size } = program.replica.parts.core.store;
        const [role, { shardsLed, keys }] = [program.role(), program.status()];
        if (isReady({ role }) && (role === 'leader') === led > 0 && shardsLed === led && keys === size)
          continue;
        const message = `${id} serves ${size} keys and leads ${led} shards, but reports otherwise`;
        cluster.fail({ invariant: 'node-status', message, nodes: [id] });
      }
    },
  };
}
