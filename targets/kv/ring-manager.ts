/**
 * Ring membership. A Raft group of all members replicates the ring, and its leader keeps the group's own
 * membership in line with it. Nodes submit the steps that they are ready for to the leader; operators submit
 * joins and leaves.
 *
 * A node with an empty disk adopts its first ring only after the leader confirms that it is the latest. The
 * node may have left and lost its disk, while an old ring still lists it as a bootstrap member. Two such
 * nodes could bootstrap a shard again and lose its data.
 */
import { type Env, type NodeId, scopedEnv, Writer } from '../../src/index.ts';
import { CONFIG, type GroupOwner, type PeerMessage, RaftGroup } from '../raft/system.ts';
import type { Replica } from './eventual/replica.ts';
import { isBootstrapMember, type Phase } from './eventual/ring.ts';
import { RingMachine, type RingStep, ringStep } from './eventual/ring-machine.ts';
import type { Message } from './messages.ts';
import { settingsOf } from './settings.ts';
import type { Shards } from './strong/shards.ts';

const POLL_MS = 100;
const ID_RANGE = 0x8000_0000;

type AdminRequest = Extract<Message, { kind: 'operator' }>;
type StatusReply = Extract<Message, { kind: 'standing' }>;

export class RingManager implements GroupOwner {
  readonly #env: Env<Message>;
  readonly #machine: RingMachine;
  readonly #group: RaftGroup;
  readonly #replica: Replica;
  readonly #shards: Shards;
  /** The shards from which this node has been removed, as of a ring epoch. */
  readonly #free = { epoch: 0, shards: new Set<number>() };

  /** The id of the request that confirms this node's first ring. */
  readonly #confirmationId: number;
  #isConfirmed = false;

  constructor(env: Env<Message>, { replica, shards }: { replica: Replica; shards: Shards }) {
    this.#env = env;
    this.#confirmationId = env.random.int(ID_RANGE);
    this.#replica = replica;
    this.#shards = shards;
    this.#machine = new RingMachine({ nodes: env.nodes, replicas: settingsOf(env).replicas });
    const wrap = (message: PeerMessage): Message => ({ kind: 'ring', message });
    this.#group = new RaftGroup(scopedEnv(env, { files: 'ring-', wrap }), {
      machine: this.#machine,
      config:
        env.settings.ringSnapshots === 'eager'
          ? { ...CONFIG, snapshotEntries: 1, trailingEntries: 0 }
          : CONFIG,
      owner: this,
    });
  }

  get group(): RaftGroup {
    return this.#group;
  }

  start(): void {
    this.#group.onStart();
    this.#poll();
  }

  onMessage(from: NodeId, message: PeerMessage): void {
    if (this.#env.peers.includes(from)) this.#group.onMessage(from, message);
  }

  endTurn(): void {
    this.#group.flush();
    const { state } = this.#machine;
    if (state !== null && (this.#isConfirmed || this.#hasRing)) this.#replica.adopt(state);
    if (!this.#shards.hasStarted) this.#startShards();
  }

  get #hasRing(): boolean {
    return this.#replica.ringState.epoch > 0;
  }

  /** Asks the leader, which may be this node, for the latest epoch. */
  #confirm(): void {
    const request = { id: this.#confirmationId, step: { f: 'bootstrap', node: 0, epoch: 0 } } as const;
    this.#handleAdmin(request, (standing) => this.onStanding(standing));
    for (const peer of this.#env.peers) this.#env.send(peer, { kind: 'operator', ...request });
  }

  onStanding({ id, epoch }: Omit<StatusReply, 'kind'>): void {
    if (id === this.#confirmationId && epoch <= (this.#machine.state?.epoch ?? 0)) this.#isConfirmed = true;
  }

  #startShards(): void {
    const me = this.#env.nodes.indexOf(this.#env.id);
    const member = this.#replica.ringState.members.find(({ node }) => node === me);
    if (member !== undefined) this.#shards.start(isBootstrapMember(member));
  }

  onApplied(): void {}
  onLeadershipLost(): void {}

  readonly #poll = (): void => {
    this.#env.after(POLL_MS, this.#poll);
    const step = this.#replica.nextStep();
    if (step !== null && (step.f !== 'empty' || this.#isFree())) this.#submit(step);
    this.#leadShards();
    if (this.#machine.state !== null && !this.#hasRing) this.#confirm();
    if (!this.#group.isLeader) return;
    if (this.#machine.state === null) this.onStep({ f: 'bootstrap', node: 0, epoch: 0 });
    else this.#alignMembers();
  };

  /** Broadcasts the step, because this node may not know the leader. */
  #submit(step: RingStep): void {
    this.onStep(step);
    for (const peer of this.#env.peers) this.#env.send(peer, { kind: 'step', step });
  }

  onStep(step: RingStep): void {
    if (!this.#group.isLeader || !this.#machine.wouldChange(step)) return;
    const writer = new Writer(16);
    ringStep.encode(step, writer);
    this.#group.propose(writer.bytesCopy());
  }

  /** Aligns the membership of the shards that this node leads with the ring. */
  #leadShards(): void {
    const { epoch, members } = this.#replica.ringState;
    if (epoch === 0) return;
    const inPhases = (phases: readonly Phase[]) =>
      members.filter(({ phase }) => phases.includes(phase)).map(({ node }) => this.#env.nodes[node]!);
    const free = this.#shards.follow(inPhases(['member', 'joining']), inPhases(['emptying']));
    for (const { shard, node } of free) this.#env.send(node, { kind: 'free', shard, epoch });
  }

  onFree(shard: number, epoch: number): void {
    if (epoch !== this.#free.epoch) this.#free.shards.clear();
    this.#free.epoch = epoch;
    this.#free.shards.add(shard);
  }

  #isFree(): boolean {
    return (
      this.#free.epoch === this.#replica.ringState.epoch && this.#free.shards.size === this.#shards.count
    );
  }

  /** Makes one change at a time. A failed change is retried at the next poll. */
  #alignMembers(): void {
    const stable = this.#group.stableMembers();
    if (stable === null) return;
    const members = this.#machine.state!.members.map(({ node }) => this.#env.nodes[node]!);
    const { voters, learners } = stable.members;
    const joining = members.find((node) => !voters.includes(node));
    const leaving = [...voters, ...learners].find((node) => !members.includes(node));
    const node = joining ?? leaving;
    if (node === undefined) return;
    this.#group.changeMember({ node, joins: node === joining, since: stable.since }, () => {});
  }

  // ---- admin requests ---------------------------------------------------------------------------

  onOperator(from: NodeId, request: AdminRequest): void {
    this.#handleAdmin(request, (standing) => this.#env.send(from, standing));
  }

  #handleAdmin({ id, step }: Omit<AdminRequest, 'kind'>, reply: (standing: StatusReply) => void): void {
    if (!this.#group.isLeader) return;
    if (step.f !== 'bootstrap') this.onStep(step);
    this.#group.read((isReadable) => {
      const { state } = this.#machine;
      if (!isReadable || state === null) return;
      const { voters, learners } = this.#group.membership;
      const node = this.#env.nodes[step.node]!;
      const isVoter = voters.includes(node);
      const phase = state.members.find((member) => member.node === step.node)?.phase;
      const isStable = this.#group.stableMembers() !== null;
      const isIn = isStable && isVoter && phase === 'member';
      const isOut = isStable && !isVoter && !learners.includes(node) && phase === undefined;
      const standing = isIn ? 'in' : isOut ? 'out' : 'changing';
      reply({ kind: 'standing', id, epoch: state.epoch, standing });
    });
  }

  get isLeader(): boolean {
    return this.#group.isLeader;
  }
}
