/**
 * Leader election (paper, sections 5.2 and 5.4.1) with pre-vote (thesis, section 9.6). A node checks that it
 * could win before it increments its term, so a partitioned node cannot depose a healthy leader when it
 * rejoins.
 *
 * Leader stickiness (thesis, section 4.2.3): a node that has recently heard from a leader grants no votes.
 * This stops removed members from disrupting the group, and lease reads depend on it. Only a leadership
 * transfer (thesis, section 3.10) bypasses it.
 */
import type { NodeId } from '../../../src/index.ts';
import type { RaftCore } from './core.ts';
import type { Members } from './members.ts';
import type { VoteReply, VoteRequest } from './messages.ts';

export class Elections {
  protected readonly core: RaftCore;
  readonly #onElected: () => void;
  readonly #votes = new Set<NodeId>();
  /** When the current pre-vote started. */
  #preVoteStartedMs = 0;
  /** A candidate requests votes only after its own vote is durable. */
  #hasRequestedVotes = false;
  /** This campaign was started by TimeoutNow from the leader. */
  #isLeadershipTransfer = false;
  #bootstrapVoteTerm = 0;

  constructor(core: RaftCore, onElected: () => void) {
    this.core = core;
    this.#onElected = onElected;
  }

  /** The latest term in which this process granted a bootstrap vote. */
  get bootstrapVoteTerm(): number {
    return this.#bootstrapVoteTerm;
  }

  // ---- campaigning ------------------------------------------------------------------------------

  onElectionTimeout(): void {
    this.core.assert(this.core.state !== 'leader', 'a leader has no election timeout');
    this.core.assert(this.core.isVoter, 'only a voter starts a pre-vote');
    this.core.state = 'pre-candidate';
    this.core.leader = '';
    this.#isLeadershipTransfer = false;
    this.#preVoteStartedMs = this.core.env.monotonic();
    this.#startVoteRound();
  }

  /** Leadership transfer: campaigns immediately, without a pre-vote. */
  onTimeoutNow(): void {
    if (!this.core.isVoter) return;
    this.#isLeadershipTransfer = true;
    this.#campaign();
    this.core.armTimer(this.core.config.heartbeatMs);
  }

  #campaign(): void {
    this.core.assert(
      this.core.state === (this.#isLeadershipTransfer ? 'follower' : 'pre-candidate'),
      'a campaign follows a pre-vote or a TimeoutNow',
    );
    this.core.state = 'candidate';
    this.core.enterTerm(this.core.term + 1, this.core.env.id);
    this.core.env.log({ name: 'became-candidate', term: this.core.term });
    this.core.resetElectionTimer();
    this.#hasRequestedVotes = false;
  }

  onSynced(): void {
    if (this.core.state === 'candidate' && !this.#hasRequestedVotes && this.core.wal.hardStateDurable) {
      this.#hasRequestedVotes = true;
      this.#startVoteRound();
    }
  }

  #startVoteRound(): void {
    this.#votes.clear();
    this.#requestVotes();
    this.#countVote(this.core.env.id);
  }

  /** Retransmits. A request may have been lost, or rejected by a voter that has since lost its leader. */
  onCandidateTimer(): void {
    if (this.core.state === 'pre-candidate' || this.#hasRequestedVotes) this.#requestVotes();
  }

  #requestVotes(): void {
    const { lastIndex, lastTerm } = this.core.log;
    const preVote = this.core.state === 'pre-candidate';
    if (!preVote) {
      this.core.assert(this.core.state === 'candidate', 'only a candidate requests votes');
      this.core.assert(this.core.wal.hardStateDurable, 'a candidate syncs its own vote first');
    }
    const term = preVote ? this.core.term + 1 : this.core.term;
    const leadershipTransfer = this.#isLeadershipTransfer;
    const bootstrap = !this.core.isBootstrapped;
    const { voters, outgoing } = this.core.members.latest;
    for (const node of new Set([...voters, ...outgoing]))
      if (node !== this.core.env.id && !this.#votes.has(node))
        this.core.env.send(node, {
          kind: 'vote-request',
          term,
          preVote,
          leadershipTransfer,
          bootstrap,
          lastIndex,
          lastTerm,
        });
  }

  #countVote(from: NodeId): void {
    this.#votes.add(from);
    if (!this.#hasVoteQuorum(this.#votes, this.core.members.latest)) return;
    if (this.core.state === 'pre-candidate') this.#campaign();
    else if (this.core.vote === this.core.env.id) this.#onElected();
    else this.core.invariantViolated(`elected in term ${this.core.term} without its own vote`);
  }

  /** A joint configuration needs a majority of both voter sets. Bootstrap needs every voter. */
  #hasVoteQuorum(votes: ReadonlySet<NodeId>, { voters, outgoing }: Members): boolean {
    if (!this.core.isBootstrapped) return voters.every((voter) => votes.has(voter));
    return isMajority(votes, voters) && (outgoing.length === 0 || isMajority(votes, outgoing));
  }

  onVoteReply(from: NodeId, reply: VoteReply): void {
    if (!reply.granted) return;
    const isAwaited = reply.preVote
      ? this.core.state === 'pre-candidate'
      : this.core.state === 'candidate' && this.#hasRequestedVotes;
    const term = reply.preVote ? this.core.term + 1 : this.core.term;
    if (isAwaited && reply.term === term) this.#countVote(from);
  }

  // ---- voting -----------------------------------------------------------------------------------

  /** True if the request must be ignored, including its term, because this node has a live leader. */
  isDisruptive({ preVote, leadershipTransfer }: VoteRequest): boolean {
    return !preVote && !leadershipTransfer && this.core.hasRecentLeader();
  }

  onVoteRequest(from: NodeId, request: VoteRequest): void {
    const granted = request.preVote ? this.#grantsPreVote(from, request) : this.#grantsVote(from, request);
    this.core.assert(!granted || this.core.state !== 'leader', 'a leader grants no vote');
    if (granted && !request.preVote && request.bootstrap) this.#bootstrapVoteTerm = request.term;
    if (granted && !request.preVote && this.core.vote !== from) {
      this.core.castVote(from);
      this.core.resetElectionTimer();
      this.core.env.log({ name: 'voted', term: this.core.term, for: from });
    }
    const term = granted ? request.term : this.core.term;
    this.core.sendWhenDurable(from, { kind: 'vote-reply', term, preVote: request.preVote, granted });
  }

  #grantsVote(candidate: NodeId, request: VoteRequest): boolean {
    return request.term === this.core.term && this.isFreeToVote(candidate) && this.isUpToDate(request);
  }

  /** At most one vote per term (paper, section 5.2). */
  protected isFreeToVote(candidate: NodeId): boolean {
    return this.core.vote === '' || this.core.vote === candidate;
  }

  /**
   * The election restriction (paper, section 5.4.1). A node with an empty log votes only in a bootstrap
   * election, because it may have lost committed entries with its disk; see `admission.ts`.
   */
  protected isUpToDate({ bootstrap, lastIndex, lastTerm }: VoteRequest): boolean {
    const { log } = this.core;
    if (log.lastIndex === 0) return bootstrap;
    return lastTerm > log.lastTerm || (lastTerm === log.lastTerm && lastIndex >= log.lastIndex);
  }

  #grantsPreVote(candidate: NodeId, request: VoteRequest): boolean {
    if (request.term < this.core.term || this.core.hasRecentLeader() || !this.isUpToDate(request))
      return false;
    if (this.#winsPreVoteTie(candidate, request)) return false;
    return request.term > this.core.term || this.isFreeToVote(candidate);
  }

  /**
   * Breaks the tie between simultaneous pre-candidates with equal logs, which would otherwise split the vote
   * and waste an election timeout. The lower id wins, but only for one heartbeat interval, in case it cannot
   * reach a quorum.
   */
  #winsPreVoteTie(candidate: NodeId, { lastIndex, lastTerm }: VoteRequest): boolean {
    const { log, env } = this.core;
    if (this.core.state !== 'pre-candidate' || lastIndex !== log.lastIndex || lastTerm !== log.lastTerm)
      return false;
    return env.id < candidate && env.monotonic() - this.#preVoteStartedMs < this.core.config.heartbeatMs;
  }
}

function isMajority(votes: ReadonlySet<NodeId>, of: readonly NodeId[]): boolean {
  let count = 0;
  for (const node of of) if (votes.has(node)) count++;
  return 2 * count > of.length;
}
