/** Nodes agree on each ring, a node leaves only once the shards can spare it, and Raft follows the ring. */
import type { NodeId, RunningNode } from '../../../src/index.ts';
import type { RaftGroup } from '../../raft/system.ts';
import { listed } from '../../shared/invariants/wording.ts';
import type { Ring } from '../eventual/ring.ts';
import type { RingStep } from '../eventual/ring-machine.ts';
import type { Message } from '../messages.ts';
import type { KvNode } from '../node.ts';
import { REPLICAS, shardCount } from '../strong/shards.ts';
import type { Cluster, Monitor } from './observed-replica.ts';

type Node = RunningNode<KvNode>;
type OperatorRequest = Extract<Message, { kind: 'operator' }>;
type StatusReply = Extract<Message, { kind: 'standing' }>;

function formatMembers({ state }: Ring): string {
  return state.members.map(({ node, replicaId, phase }) => `${node}/${replicaId} ${phase}`).join(', ');
}

export function ringChanges(cluster: Cluster): Monitor {
  return new RingChanges(cluster);
}

class RingChanges implements Monitor {
  readonly #cluster: Cluster;
  /** By epoch. */
  readonly #rings: Ring[] = [];
  /** By node: its current start, its ring, and the latest epoch anywhere when it started. */
  readonly #nodes = new Map<
    NodeId,
    { readonly program: KvNode; readonly latestEpoch: number; ring: Ring | null }
  >();
  /** The nodes that a shard has released, as `node shard epoch`. */
  readonly #freed = new Set<string>();
  /** The latest request of each operator. */
  readonly #requests = new Map<NodeId, OperatorRequest>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  onMessage({ id }: Node, from: NodeId, message: Message): void {
    if (message.kind === 'free') this.#freed.add(`${id} ${message.shard} ${message.epoch}`);
    else if (message.kind === 'operator') this.#requests.set(from, message);
  }

  onSend(node: Node, to: NodeId, message: Message): void {
    if (message.kind === 'step') this.#onStep(node.id, message.step);
    else if (message.kind === 'standing') this.#checkStanding(node, to, message);
    else if (message.kind === 'free') {
      const { voters, learners } = node.program.shard(message.shard)!.group.membership;
      if ([...voters, ...learners].includes(to))
        this.#fail(
          `${node.id} allowed ${to} to leave, although ${to} is still in the Raft group of shard ${message.shard}`,
        );
    }
  }

  #onStep(id: NodeId, step: RingStep): void {
    if (step.f !== 'empty') return;
    for (let shard = 0; shard < shardCount(this.#cluster); shard++)
      if (!this.#freed.has(`${id} ${shard} ${step.epoch}`))
        this.#fail(
          `${id} reported that it has handed off its keys before the Raft group of shard ${shard} had removed it`,
        );
  }

  /** An operator may wipe the disk of a node that is reported as out. */
  #checkStanding({ id, program }: Node, to: NodeId, reply: StatusReply): void {
    const request = this.#requests.get(to);
    const ring = this.#rings[reply.epoch];
    if (request?.id !== reply.id || ring === undefined) return;
    const subject = this.#cluster.nodes[request.step.node]!.id;
    const phase = ring.memberAt(request.step.node)?.phase ?? 'out';
    const members = program.ringGroup.stableMembers()?.members;
    const role = members?.voters.includes(subject)
      ? 'member'
      : members?.learners.includes(subject) === false
        ? 'out'
        : null;
    const expected = phase !== role ? 'changing' : phase === 'member' ? 'in' : 'out';
    if (reply.standing !== expected)
      this.#fail(
        `${id} reported the ring membership of ${subject} as "${reply.standing}", but it is "${expected}"`,
      );
  }

  afterTurn({ id, program }: Node): void {
    let known = this.#nodes.get(id);
    if (known?.program !== program) {
      known = { program, latestEpoch: this.#rings.length - 1, ring: null };
      this.#nodes.set(id, known);
    }
    const ring = program.replica.parts?.core.ring;
    if (ring === undefined || ring === known.ring) return;
    if (known.ring?.epoch === 0 && ring.epoch < known.latestEpoch)
      this.#fail(
        `${id} started empty and adopted the outdated ring of epoch ${ring.epoch}, ` +
          `although epoch ${known.latestEpoch} already existed`,
      );
    if (ring.epoch <= (known.ring?.epoch ?? -1))
      this.#fail(
        `${id} replaced its ring of epoch ${known.ring!.epoch} with one of epoch ${ring.epoch}, but epochs must increase`,
      );
    known.ring = ring;
    if (ring.epoch > 0) this.#onRing(id, ring);
  }

  #onRing(id: NodeId, ring: Ring): void {
    this.#rings[ring.epoch] ??= ring;
    if (formatMembers(this.#rings[ring.epoch]!) !== formatMembers(ring))
      this.#fail(`${id} disagrees with another node on the members of the ring in epoch ${ring.epoch}`);
  }

  eventually(): void {
    const cluster = this.#cluster;
    // A node that is down is a finding of its own, and the others wait for it.
    if (cluster.nodes.some(({ program }) => !program?.replica.parts)) return;
    const ring = this.#rings.at(-1);
    if (ring === undefined) this.#fail('the nodes have not formed a ring');
    else this.#checkMembers(ring);
  }

  #checkMembers(ring: Ring): void {
    const cluster = this.#cluster;
    const members = ring.state.members.map(({ node }) => cluster.nodes[node]!);
    const behind = members.find(({ program }) => program!.replica.ringState.epoch !== ring.epoch);
    if (behind !== undefined)
      this.#fail(`${behind.id} has not adopted the latest ring, of epoch ${ring.epoch}`);
    const ids = members.map(({ id }) => id);
    this.#checkVoters(
      'the ring',
      members.map(({ program }) => program!.ringGroup),
      ids,
      ids.length,
    );
    for (let shard = 0; shard < shardCount(cluster); shard++) {
      const groups = members.map(({ program }) => program!.shard(shard)?.group);
      if (groups.includes(undefined)) this.#fail(`a member has not started shard ${shard}`);
      this.#checkVoters(`shard ${shard}`, groups, ids, Math.min(REPLICAS, ids.length));
    }
  }

  #checkVoters(
    name: string,
    groups: readonly (RaftGroup | undefined)[],
    members: readonly NodeId[],
    count: number,
  ): void {
    const voters = groups.find((group) => group?.isLeader)?.membership.voters ?? [];
    if (voters.length !== count || !voters.every((voter) => members.includes(voter)))
      this.#fail(
        `the Raft group of ${name} has ` +
          `${voters.length === 0 ? 'no leader with voters' : `the voters ${listed(voters)}`}, ` +
          `but its voters should be ${count} of ${listed(members, 'none')}`,
      );
  }

  #fail(message: string): void {
    this.#cluster.fail({ invariant: 'ring-changes', message });
  }
}
