/**
 * The ring changes one member at a time, on request and in the steps of `ring-machine.ts`; the Raft groups
 * follow it.
 */
import type { NodeId, RunningNode } from '../../../src/index.ts';
import type { RaftGroup } from '../../raft/system.ts';
import { PARTITIONS } from '../eventual/merkle-tree.ts';
import type { Ring } from '../eventual/ring.ts';
import type { RingStep } from '../eventual/ring-machine.ts';
import type { Message } from '../messages.ts';
import type { KvNode } from '../node.ts';
import { REPLICAS, shardCount } from '../strong/shards.ts';
import type { Cluster, Monitor } from './observed-replica.ts';
import { preferenceList } from './placement.ts';

/** Longer than the interval at which nodes repeat a step. */
const QUIET_MS = 250;
/** An operator's request that a leader leaves unanswered this often is not just slow. */
const UNANSWERED_MAX = 3;

type Node = RunningNode<KvNode>;
type OperatorRequest = Extract<Message, { kind: 'operator' }>;

function formatMembers({ state }: Ring): string {
  return state.members.map(({ node, replicaId, phase }) => `${node}/${replicaId} ${phase}`).join(', ');
}

function nameOfStep({ f, node, epoch }: RingStep): string {
  return `${f} ${node} ${epoch}`;
}

export function ringChanges(cluster: Cluster): Monitor {
  return new RingChanges(cluster);
}

class RingChanges implements Monitor {
  readonly #cluster: Cluster;
  /** By epoch. */
  readonly #rings: Ring[] = [];
  /** The steps that nodes and operators have submitted. */
  readonly #steps = new Set<string>();
  /** By node: its current start, its ring, and the latest epoch anywhere when it started. */
  readonly #nodes = new Map<
    NodeId,
    { readonly program: KvNode; readonly latestEpoch: number; ring: Ring | null }
  >();
  /** The nodes that a shard has released, as `node shard epoch`. */
  readonly #freed = new Set<string>();
  /** The latest request of each operator. */
  readonly #requests = new Map<NodeId, OperatorRequest>();
  /** The leader that has received operators' requests since its last reply. */
  #unanswered = { group: null as RaftGroup | null, term: 0, count: 0 };
  /** A step that the leader must propose in the current turn. */
  #applicable: { readonly step: RingStep; readonly group: RaftGroup; readonly lastIndex: number } | null =
    null;
  #lastActivityMs = Number.NEGATIVE_INFINITY;

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  onMessage({ id, program }: Node, from: NodeId, message: Message): void {
    if (message.kind === 'free') this.#freed.add(`${id} ${message.shard} ${message.epoch}`);
    if (message.kind !== 'operator') return;
    const { step } = message;
    const { ringGroup: group } = program;
    const { epoch, members } = program.replica.ringState;
    this.#steps.add(nameOfStep(step));
    if (!group.isLeader || epoch === 0) return;
    this.#requests.set(from, message);
    const last = this.#unanswered;
    const isSameLeader = last.group === group && last.term === group.currentTerm;
    this.#unanswered = { group, term: group.currentTerm, count: isSameLeader ? last.count + 1 : 1 };
    const isMember = members.some(({ node }) => node === step.node);
    const isChange = step.f === 'join' ? !isMember : step.f === 'leave' && isMember && members.length > 1;
    // The leader's state machine may still be replaying its log.
    if (group.pendingCount > 0 || program.replica.parts === null) return;
    if (
      isChange &&
      step.epoch === epoch &&
      epoch === this.#rings.length - 1 &&
      members.every(({ phase }) => phase === 'member')
    )
      this.#applicable = { step, group, lastIndex: group.log.lastIndex };
  }

  onSend(node: Node, to: NodeId, message: Message): void {
    if (message.kind === 'step') this.#onStep(node.id, message.step);
    else if (message.kind === 'standing') this.#checkStanding(node, to, message);
    else if (message.kind === 'free') {
      const { voters, learners } = node.program.shard(message.shard)!.group.membership;
      if ([...voters, ...learners].includes(to))
        this.#fail(`${node.id} releases ${to}, which is still in shard ${message.shard}`);
    } else if (message.kind !== 'operator') return;
    this.#lastActivityMs = this.#cluster.timeMs;
  }

  #onStep(id: NodeId, step: RingStep): void {
    this.#steps.add(nameOfStep(step));
    if (step.f !== 'empty') return;
    for (let shard = 0; shard < shardCount(this.#cluster); shard++)
      if (!this.#freed.has(`${id} ${shard} ${step.epoch}`))
        this.#fail(`${id} reports that it is empty before shard ${shard} has removed it`);
  }

  #checkStanding({ id, program }: Node, to: NodeId, reply: Extract<Message, { kind: 'standing' }>): void {
    this.#unanswered.count = 0;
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
      this.#fail(`${id} reports ${subject} as "${reply.standing}", but it is "${expected}"`);
  }

  afterTurn({ id, program }: Node): void {
    if (this.#applicable !== null) this.#checkProposed(id, program);
    let known = this.#nodes.get(id);
    if (known?.program !== program) {
      known = { program, latestEpoch: this.#rings.length - 1, ring: null };
      this.#nodes.set(id, known);
    }
    const ring = program.replica.parts?.core.ring;
    if (ring === undefined || ring === known.ring) return;
    if (known.ring?.epoch === 0 && ring.epoch < known.latestEpoch)
      this.#fail(
        `${id} started empty and adopted epoch ${ring.epoch}, although ${known.latestEpoch} existed`,
      );
    if (ring.epoch <= (known.ring?.epoch ?? -1))
      this.#fail(`${id} went from epoch ${known.ring!.epoch} to ${ring.epoch}`);
    known.ring = ring;
    if (ring.epoch > 0) this.#onRing(id, ring);
  }

  #checkProposed(id: NodeId, program: KvNode): void {
    const { step, group, lastIndex } = this.#applicable!;
    this.#applicable = null;
    if (program.ringGroup === group && group.log.lastIndex === lastIndex)
      this.#fail(`${id} leads the ring, but ignored the step "${nameOfStep(step)}"`);
  }

  #onRing(id: NodeId, ring: Ring): void {
    const same = this.#rings[ring.epoch];
    if (same !== undefined) {
      if (formatMembers(same) !== formatMembers(ring))
        this.#fail(`${id} has another ring of epoch ${ring.epoch} than others`);
      return;
    }
    this.#rings[ring.epoch] = ring;
    this.#checkOwners(ring);
    this.#checkPlacement(ring);
    const before = this.#rings[ring.epoch - 1];
    if (before !== undefined) this.#checkTransition(before, ring);
  }

  /** Each group has N distinct owners, and a change moves only the partitions of the member that changes. */
  #checkOwners(ring: Ring): void {
    const { members, nextReplicaId } = ring.state;
    const changing = members.filter(({ phase }) => phase !== 'member');
    if (changing.length > 1 || members.some(({ replicaId }) => replicaId >= nextReplicaId))
      this.#fail(`the ring has the members ${formatMembers(ring)}`);
    const among = (phase: string) =>
      members.filter((each) => each.phase === 'member' || each.phase === phase).map(({ node }) => node);
    const [old, next] = [among('leaving'), among('joining')];
    const isValid = (group: readonly number[], nodes: readonly number[]) =>
      group.length === Math.min(Number(this.#cluster.settings.replicas), nodes.length) &&
      nodes.filter((node) => group.includes(node)).length === group.length;
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const groups = ring.groupsOf(partition);
      const isMinimal =
        groups.length === 1 || groups.filter((group) => group.includes(changing[0]?.node ?? -1)).length === 1;
      if (!isValid(groups[0]!, old) || !isValid(groups.at(-1)!, next) || !isMinimal)
        this.#fail(
          `partition ${partition} has the owners [${groups.join('], [')}] among ${formatMembers(ring)}`,
        );
    }
  }

  #checkPlacement(ring: Ring): void {
    const { members } = ring.state;
    if (members.some(({ phase }) => phase !== 'member')) return;
    const nameOf = (node: number) => this.#cluster.nodes[node]!.id;
    const names = members.map(({ node }) => nameOf(node));
    for (let partition = 0; partition < PARTITIONS; partition++) {
      const owners = ring.ownersOf(partition).map(nameOf);
      const expected = preferenceList(partition, names).slice(0, owners.length);
      if (owners.join() !== expected.join())
        this.#fail(`partition ${partition} has the owners [${owners}], not [${expected}]`);
    }
  }

  #checkTransition(before: Ring, after: Ring): void {
    const { epoch } = before;
    const submitted = (f: RingStep['f'], node: number) => this.#steps.has(nameOfStep({ f, node, epoch }));
    const isReady = () => before.gainers().every((node) => submitted('ready', node));
    const changed = this.#cluster.nodes.flatMap((_, node) => {
      const [was, is] = [before.memberAt(node), after.memberAt(node)];
      if (was?.phase === is?.phase && was?.replicaId === is?.replicaId) return [];
      const transitions: Readonly<Record<string, () => boolean>> = {
        'out joining': () => submitted('join', node) && is!.replicaId >= before.state.nextReplicaId,
        'joining member': isReady,
        'member leaving': () => submitted('leave', node),
        'leaving emptying': isReady,
        'emptying out': () => submitted('empty', node),
      };
      return [transitions[`${was?.phase ?? 'out'} ${is?.phase ?? 'out'}`]?.() ?? false];
    });
    if (changed.length !== 1 || !changed[0])
      this.#fail(
        `the ring went from ${formatMembers(before)} to ${formatMembers(after)} without the steps for that`,
      );
  }

  eventually(): void {
    const cluster = this.#cluster;
    // A node that is down is a finding of its own, and the others wait for it.
    if (cluster.nodes.some(({ program }) => !program?.replica.parts)) return;
    if (cluster.timeMs - this.#lastActivityMs < QUIET_MS)
      this.#fail('nodes still exchange steps of a ring change');
    const { group, term, count } = this.#unanswered;
    const isLeading =
      cluster.nodes.some(({ program }) => program!.ringGroup === group) &&
      group!.isLeader &&
      group!.currentTerm === term;
    if (isLeading && count > UNANSWERED_MAX)
      this.#fail(`the ring's leader has not answered ${count} requests of operators`);
    const ring = this.#rings.at(-1);
    if (ring === undefined) this.#fail('there is no ring');
    else this.#checkMembers(ring);
  }

  #checkMembers(ring: Ring): void {
    const cluster = this.#cluster;
    const members = ring.state.members.map(({ node }) => cluster.nodes[node]!);
    const behind = members.find(({ program }) => program!.replica.ringState.epoch !== ring.epoch);
    if (behind !== undefined) this.#fail(`${behind.id} lacks the ring of epoch ${ring.epoch}`);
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
      this.#fail(`${name} has the voters [${voters}], not ${count} of [${members}]`);
  }

  #fail(message: string): void {
    this.#cluster.fail({ invariant: 'ring-changes', message });
  }
}
