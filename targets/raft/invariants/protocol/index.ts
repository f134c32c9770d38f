/**
 * Checks each turn of each node against the rules of the protocol: what it may do on a message, and what it
 * must. Retries and elections mask most broken rules, and several faults must coincide before the rest lose
 * data. Targets that embed Raft run the same code, and do without these checks.
 */
import type { InvariantMonitor, NodeId, ObservedCluster, RunningNode } from '../../../../src/index.ts';
import type { MemberState } from '../../consensus/group.ts';
import { allMembers, isVoter } from '../../consensus/members.ts';
import type { PeerMessage, VoteRequest } from '../../consensus/messages.ts';
import type { Message, Request } from '../../messages.ts';
import type { RaftServer } from '../../server.ts';
import { configOf } from '../../settings.ts';
import { CampaignRules } from './campaign.ts';
import { Configurations } from './configurations.ts';
import { FollowerRules } from './follower.ts';
import { LeaderRules } from './leader.ts';
import { RequestRules } from './requests.ts';
import { StorageRules } from './storage.ts';
import { Turn } from './turn.ts';
import { VoterRules } from './voter.ts';

type Node = RunningNode<RaftServer>;

export function protocolRules(cluster: ObservedCluster<RaftServer>): InvariantMonitor<RaftServer, Message> {
  const config = configOf(cluster.settings);
  const configurations = new Configurations(cluster.nodes.map(({ id }) => id));
  const processes = new Map<NodeId, ProcessRules>();
  const rulesOf = ({ id, program: { group } }: Node) => {
    const rules = processes.get(id);
    return rules?.turn.group === group && group.isRunning ? rules : undefined;
  };
  return {
    onMessage: (node, from, message) => rulesOf(node)?.onMessage(from, message),
    onSend: (node, to, message) => rulesOf(node)?.onSend(to, message),
    onLog: (node, event) => rulesOf(node)?.onLog(event),
    afterTurn(node) {
      const rules = rulesOf(node);
      if (rules !== undefined) rules.afterTurn(node);
      else if (node.program.group.isRunning) {
        const turn = new Turn(cluster, config, node.program.group.inspect());
        processes.set(node.id, new ProcessRules(turn, configurations));
        configurations.checkLatest(turn, turn.before);
      }
    },
  };
}

/** Dispatches the events of one process, from the end of its recovery, to the rules of its roles. */
class ProcessRules {
  readonly turn: Turn;
  readonly #configurations: Configurations;
  readonly #voter: VoterRules;
  readonly #campaign: CampaignRules;
  readonly #follower: FollowerRules;
  readonly #storage: StorageRules;
  /** Null unless it leads. */
  #leader: LeaderRules | null = null;
  #requests: RequestRules | null = null;

  constructor(turn: Turn, configurations: Configurations) {
    this.turn = turn;
    this.#configurations = configurations;
    this.#voter = new VoterRules(turn);
    this.#campaign = new CampaignRules(turn);
    this.#follower = new FollowerRules(turn);
    this.#storage = new StorageRules(turn);
  }

  onMessage(from: NodeId, message: Message): void {
    this.turn.from = from;
    this.turn.message = message;
    switch (message.kind) {
      case 'request':
        this.#onRequest(message);
        return;
      case 'vote-reply':
        this.#campaign.onReply(from, message);
        return;
      case 'vote-request':
        this.#onVoteRequest(from, message);
        return;
      case 'reply':
      case 'timeout-now':
        return;
      default:
        this.#onReplication(from, message);
    }
  }

  #onVoteRequest(from: NodeId, request: VoteRequest): void {
    const duty = this.#voter.onRequest(from, request);
    if (duty === 'grant') this.#follower.onVoteDue(request);
    if (duty !== 'ignore' && !request.preVote) this.#campaign.onTerm(request.term);
  }

  #onRequest(request: Request): void {
    this.#requests?.onRequest(request, this.#configurations.commitIndex);
    if (request.f === 'join' || request.f === 'leave') this.#configurations.onRequest(request);
  }

  #onReplication(from: NodeId, message: PeerMessage): void {
    this.#campaign.onTerm(message.term);
    if (message.kind === 'append' || message.kind === 'snapshot-chunk') {
      if (message.term >= this.turn.before.term) this.#campaign.onLeaderContact();
      if (message.kind === 'append') this.#follower.onAppend(message);
      return;
    }
    const leader = this.#leader;
    if (leader?.term !== message.term) return;
    if (message.kind === 'append-reply') leader.onAppendReply(from, message);
    else if (message.kind === 'admission-request') leader.onAdmissionRequest(from);
    else if (message.kind === 'snapshot-reply') leader.peer(from).onSnapshotReply(message);
  }

  onSend(to: NodeId, message: Message): void {
    switch (message.kind) {
      case 'append':
        this.#leaderFor(message)?.onAppend(to, message);
        return;
      case 'append-reply':
        this.#follower.onAppendReply(message);
        return;
      case 'reply':
        this.#requests?.onReply(message);
        this.#configurations.onReply(this.turn, message);
        return;
      case 'vote-request':
        this.#campaign.onRequest(to, message);
        return;
      case 'vote-reply':
        this.#voter.onReply(to, message);
        return;
      case 'admission-request':
        this.#follower.onAdmissionRequest(message);
        return;
      case 'snapshot-chunk':
        this.#leaderFor(message)?.peer(to).onChunk(message);
        return;
      case 'snapshot-reply':
        this.#follower.onSnapshotReply();
        return;
      case 'timeout-now':
        this.#leaderFor(message)?.onTimeoutNow(to);
    }
  }

  /** The rules of the leader that alone may send this message. */
  #leaderFor({ kind, term }: PeerMessage): LeaderRules | null {
    const { group, id } = this.turn;
    const hasLed = this.#leader?.term === term;
    if (hasLed && group.isLeader) return this.#leader;
    // A leader that commits its own removal steps down in mid-turn, and still finishes that turn.
    if (hasLed && !isVoter(group.membership, id)) return null;
    this.turn.fail('leader-duties', `sent ${kind} although it does not lead term ${term}`);
    return null;
  }

  onLog({ name, to }: { readonly name: string; readonly to?: unknown }): void {
    if (name === 'snapshot-sent') this.#leader?.peer(String(to)).onSnapshotStarted();
    else if (name === 'became-leader') {
      this.#leader = new LeaderRules(this.turn);
      this.#requests = new RequestRules(this.turn, this.#leader);
    }
  }

  afterTurn(node: Node): void {
    const { turn } = this;
    const { before } = turn;
    const after = turn.group.inspect();
    if (after.commitIndex > before.commitIndex) this.#configurations.onCommit(after);
    this.#voter.afterTurn(after);
    this.#campaign.afterTurn(after);
    this.#follower.afterTurn(after);
    this.#storage.afterTurn(after);
    if (this.#leader !== null) this.#afterLeaderTurn(this.#leader, after);
    const isNewSnapshot = after.snapshotIndex > before.snapshotIndex;
    // An append may overwrite an uncommitted configuration.
    const mayRevert = before.membersIndex > before.commitIndex && turn.message?.kind === 'append';
    if (after.members !== before.members || after.term !== before.term || isNewSnapshot || mayRevert)
      this.#configurations.checkLatest(turn, after);
    if (isNewSnapshot && !before.isInstalling) this.#storage.onSnapshotTaken(node, after, this.#slowestAck());
    turn.before = after;
    turn.message = null;
  }

  #afterLeaderTurn(leader: LeaderRules, after: MemberState): void {
    if (after.isLeader) {
      if (after.members !== this.turn.before.members)
        this.#configurations.onProposed(this.turn, leader, after);
      leader.afterTurn(after);
      this.#requests!.afterTurn(after);
      return;
    }
    if (after.term === leader.term) leader.onResigned(after);
    if (after.pendingReads > 0) this.turn.fail('read-index', 'keeps reads waiting after it stepped down');
    this.#leader = null;
    this.#requests = null;
  }

  #slowestAck(): number {
    const leader = this.#leader;
    if (leader === null) return Number.POSITIVE_INFINITY;
    if (!leader.isUndisturbed) return 0;
    const followers = allMembers(this.turn.before.members).filter((id) => id !== this.turn.id);
    return Math.min(...followers.map((id) => (leader.peer(id).isSteady ? leader.peer(id).acked : 0)));
  }
}
