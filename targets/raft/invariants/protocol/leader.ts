/**
 * The duties of a leader during one term: heartbeats, prompt commits, CheckQuorum and leadership transfer.
 */
import type { NodeId } from '../../../../src/index.ts';
import type { MemberState } from '../../consensus/group.ts';
import { allMembers, isVoter } from '../../consensus/members.ts';
import type { Append, AppendReply } from '../../consensus/messages.ts';
import { isQuorum } from '../group-view.ts';
import { Peer } from './peer.ts';
import { FAST_CLOCK, SLOW_CLOCK, type Turn } from './turn.ts';

/** A paused leader acts late, so a duty counts as missed only if this many inspections in a row say so. */
const STRIKES_MAX = 4;

export class LeaderRules {
  readonly term: number;
  /** The index of its first entry. */
  readonly firstIndex: number;
  /** The latest heartbeat round that it has sent, and when it first did. */
  round = 0;
  roundMs = 0;
  /** The round of its first append, which may have started in an earlier term and then grants no lease. */
  firstRound = -1;
  /** The configuration has not changed in this term, and no member has asked for admission. */
  isUndisturbed = true;
  hasHandedOver = false;
  readonly #turn: Turn;
  readonly #peers: Peer[];
  /** The index that a follower has newly acknowledged in this turn. */
  #newAck = 0;
  #inspectionMs = 0;
  #strikes = 0;
  #reconfiguredMs = 0;

  /** Call when the node is elected, before it appends anything. */
  constructor(turn: Turn) {
    const { group, id } = turn;
    this.#turn = turn;
    this.term = group.currentTerm;
    this.firstIndex = group.log.lastIndex + 1;
    const others = allMembers(group.membership).filter((each) => each !== id);
    this.#peers = others.map((each) => new Peer(turn, each, true));
  }

  peer(id: NodeId): Peer {
    for (const peer of this.#peers) if (peer.id === id) return peer;
    this.#peers.push(new Peer(this.#turn, id, false));
    return this.#peers.at(-1)!;
  }

  /** Whether the leader and the followers that satisfy `counts` are a quorum. */
  hasQuorum({ id, members }: MemberState, counts: (peer: Peer) => boolean): boolean {
    return isQuorum(members, (node) => node === id || counts(this.peer(node)));
  }

  onAppend(to: NodeId, append: Append): void {
    const turn = this.#turn;
    if (this.firstRound < 0) this.firstRound = append.round;
    if (append.round > this.round) {
      this.round = append.round;
      this.roundMs = turn.cluster.timeMs;
    }
    if (append.commitIndex < turn.before.commitIndex)
      turn.fail('leader-duties', `sent ${to} the outdated commit index ${append.commitIndex}`);
    if (append.admittedNonce !== 0) this.#onAdmitted(to);
    this.peer(to).onAppend(append);
  }

  #onAdmitted(node: NodeId): void {
    const { members, membersIndex, commitIndex, isBootstrapped } = this.#turn.group.inspect();
    if (isBootstrapped && (isVoter(members, node) || membersIndex > commitIndex))
      this.#turn.fail('admission', `admitted ${node} before its demotion was committed`);
  }

  onAppendReply(from: NodeId, reply: AppendReply): void {
    const peer = this.peer(from);
    peer.heardMs = this.#turn.cluster.timeMs;
    if (reply.ok && reply.index > peer.acked && peer.isSteady) this.#newAck = reply.index;
    peer.onReply(reply);
  }

  onAdmissionRequest(from: NodeId): void {
    this.isUndisturbed = false;
    this.peer(from).reset();
  }

  onTimeoutNow(to: NodeId): void {
    const { id, group } = this.#turn;
    const { voters } = group.membership;
    this.hasHandedOver = true;
    if (group.leaseRemainingMs > 0)
      this.#turn.fail('lease-exclusion', `handed over to ${to} but kept its lease`);
    else if (!voters.includes(to) && !isVoter(this.#turn.before.members, to) && this.isUndisturbed)
      this.#turn.fail('leadership-transfer', `handed over to ${to}, which is no voter`);
    else if (voters.includes(id) && this.peer(to).acked < group.log.lastIndex)
      this.#turn.fail('leadership-transfer', `handed over to ${to} before it had caught up`);
  }

  afterTurn(after: MemberState): void {
    const { before, cluster } = this.#turn;
    if (after.members !== before.members) this.#onReconfigured(after);
    else if (before.isBootstrapped) {
      if (this.#newAck > after.commitIndex) this.#checkCommitted(after, this.#newAck);
      if (after.durableIndex > before.durableIndex) this.#checkCommitted(after, after.durableIndex);
    }
    this.#newAck = 0;
    for (const peer of this.#peers) peer.checkSent(after.lastIndex);
    if (cluster.timeMs >= this.#inspectionMs) this.#inspect(after);
  }

  #onReconfigured({ members }: MemberState): void {
    this.isUndisturbed = false;
    this.#reconfiguredMs = this.#turn.cluster.timeMs;
    const [old, current] = [allMembers(this.#turn.before.members), allMembers(members)];
    for (const peer of this.#peers) {
      peer.heardMs = this.#turn.cluster.timeMs;
      if (!old.includes(peer.id) || !current.includes(peer.id)) peer.reset();
    }
  }

  #checkCommitted({ id, members, commitIndex, durableIndex }: MemberState, index: number): void {
    if (index <= commitIndex || index < this.firstIndex) return;
    const isDurableOn = (node: NodeId) => {
      if (node === id) return durableIndex >= index;
      const peer = this.peer(node);
      return peer.isSteady && peer.acked >= index;
    };
    if (isQuorum(members, isDurableOn))
      this.#turn.fail('leader-duties', `did not commit entry ${index}, which a quorum has acknowledged`);
  }

  #inspect(after: MemberState): void {
    const { cluster, config } = this.#turn;
    this.#inspectionMs = cluster.timeMs + 2 * config.heartbeatMs;
    const neglect = this.#neglect(after);
    this.#strikes = neglect === '' ? 0 : this.#strikes + 1;
    if (this.#strikes >= (cluster.isFaultFree ? 1 : STRIKES_MAX)) this.#turn.fail('leader-duties', neglect);
  }

  #neglect(after: MemberState): string {
    const { cluster, config } = this.#turn;
    const silenceMs = FAST_CLOCK * (config.checkQuorumMs + config.heartbeatMs);
    if (!this.hasQuorum(after, ({ heardMs }) => cluster.timeMs - heardMs <= silenceMs))
      return 'still leads although no quorum replies';
    // A node that is resumed handles its messages before its overdue timer.
    if (!cluster.isFaultFree) return '';
    const starved = this.#peers.find(
      ({ isSteady, sentMs }) => isSteady && cluster.timeMs - sentMs > FAST_CLOCK * config.heartbeatMs,
    );
    return starved === undefined ? '' : `missed a heartbeat to ${starved.id}`;
  }

  /** It has stepped down without having seen a later term. */
  onResigned(after: MemberState): void {
    const { cluster, config } = this.#turn;
    const isActive = ({ heardMs }: Peer) => cluster.timeMs - heardMs < SLOW_CLOCK * config.checkQuorumMs;
    if (after.leader !== '')
      this.#turn.fail('leader-duties', `stepped down but names ${after.leader} as leader`);
    else if (!isVoter(after.members, after.id)) {
      // Without a quorum it cannot commit its removal, and steps down on its timer like any leader.
      const hasReplied = (peer: Peer) =>
        peer.isSteady && peer.heardMs > this.#reconfiguredMs && isActive(peer);
      const hasLostQuorum = this.#turn.message === null && !this.hasQuorum(after, hasReplied);
      if (after.membersIndex > after.commitIndex ? !hasLostQuorum : !this.hasHandedOver)
        this.#turn.fail('leader-duties', 'left before it had committed its removal and named a successor');
    } else if (this.isUndisturbed && this.hasQuorum(after, isActive))
      this.#turn.fail('leader-duties', 'stepped down although a quorum replies');
  }
}
