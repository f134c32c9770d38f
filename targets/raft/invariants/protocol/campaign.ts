/** When a node may change its term, start a pre-vote or an election, and take office, and when it must. */
import type { NodeId } from '../../../../src/index.ts';
import type { MemberState } from '../../consensus/group.ts';
import { isVoter } from '../../consensus/members.ts';
import type { VoteReply, VoteRequest } from '../../consensus/messages.ts';
import { isQuorum } from '../group-view.ts';
import { FAST_CLOCK, SLOW_CLOCK, type Turn } from './turn.ts';

export class CampaignRules {
  readonly #turn: Turn;
  /** The highest term that it has entered or been told of. */
  #term: number;
  /** The grants that it has received since it entered its term. */
  readonly #preVotes = new Set<NodeId>();
  readonly #votes = new Set<NodeId>();
  /** The nodes that it has asked in this turn. */
  readonly #asked = new Set<NodeId>();
  #askedMs = 0;
  /** When it last heard from a leader or cast a vote. */
  #postponedMs: number;
  #isTransferee = false;

  constructor(turn: Turn) {
    this.#turn = turn;
    this.#term = turn.before.term;
    this.#postponedMs = turn.cluster.timeMs;
  }

  onTerm(term: number): void {
    if (term > this.#term) this.#term = term;
  }

  onLeaderContact(): void {
    this.#postponedMs = this.#turn.cluster.timeMs;
  }

  onReply(from: NodeId, { granted, preVote, term }: VoteReply): void {
    const { before } = this.#turn;
    if (!granted || !preVote) this.onTerm(term);
    if (granted && term === before.term + (preVote ? 1 : 0))
      (preVote ? this.#preVotes : this.#votes).add(from);
  }

  onRequest(to: NodeId, request: VoteRequest): void {
    const { term, isBootstrapped, group } = this.#turn.group.inspect();
    this.#asked.add(to);
    const isTruthful =
      request.term === term + (request.preVote ? 1 : 0) &&
      request.lastIndex === group.log.lastIndex &&
      request.lastTerm === group.log.lastTerm &&
      request.bootstrap === !isBootstrapped;
    if (!isTruthful) this.#fail(`misstated its term or its log to ${to}`);
    else if (request.leadershipTransfer !== (this.#isTransferee && !request.preVote))
      this.#fail(`misstated to ${to} whether its campaign is a leadership transfer`);
  }

  afterTurn(after: MemberState): void {
    const { before, message, cluster } = this.#turn;
    const isInvited =
      message?.kind === 'timeout-now' &&
      message.term === before.term &&
      before.state === 'follower' &&
      isVoter(before.members, before.id);
    if (isInvited && after.state !== 'candidate') this.#fail('did not campaign on TimeoutNow');
    if (after.term !== this.#term) this.#onCampaign(after, isInvited);
    else if (after.term > before.term && after.state !== 'follower')
      this.#fail(`is still a ${after.state} after learning of term ${after.term}`);
    if (after.term !== before.term) {
      this.#preVotes.clear();
      this.#votes.clear();
      this.#term = after.term;
    }
    if (after.state !== before.state) this.#onNewState(after);
    else if (after.state === 'candidate' && message?.kind === 'vote-reply' && this.#votes.size > 0)
      if (this.#hasWon(this.#votes)) this.#fail(`did not take office with the votes of term ${after.term}`);
    if (message?.kind === 'vote-request' && after.vote !== before.vote && after.vote !== '')
      this.#postponedMs = cluster.timeMs;
    if (this.#asked.size > 0) this.#checkAsked(after);
    else if (after.state === 'pre-candidate' && cluster.isFaultFree) this.#checkRetransmission();
  }

  #onCampaign({ term, state }: MemberState, isInvited: boolean): void {
    this.#isTransferee = isInvited;
    if (state !== 'candidate' || term !== this.#term + 1)
      this.#fail(`is in term ${term}, but the highest that it has seen is ${this.#term}`);
    else if (!isInvited && !this.#hasWon(this.#preVotes))
      this.#fail(`campaigned in term ${term} without winning a pre-vote`);
  }

  #onNewState({ state, term }: MemberState): void {
    const { before, cluster, config } = this.#turn;
    if (state === 'leader' && !this.#hasWon(this.#votes))
      this.#fail(`took office in term ${term} without a quorum of votes`);
    if (state !== 'pre-candidate') return;
    const waitedMs = cluster.timeMs - this.#postponedMs;
    if (!isVoter(before.members, before.id)) this.#fail('started a pre-vote although it is no voter');
    else if (before.isInstalling) this.#fail('started a pre-vote while it was installing a snapshot');
    else if (waitedMs < SLOW_CLOCK * config.electionMinMs)
      this.#fail(`started a pre-vote after an election timeout of only ${Math.round(waitedMs)} ms`);
  }

  #hasWon(grants: ReadonlySet<NodeId>): boolean {
    const { id, members, isBootstrapped } = this.#turn.before;
    const hasGranted = (node: NodeId) => node === id || grants.has(node);
    return isBootstrapped ? isQuorum(members, hasGranted) : members.voters.every(hasGranted);
  }

  #checkAsked({ id, state, members }: MemberState): void {
    const grants = state === 'pre-candidate' ? this.#preVotes : this.#votes;
    for (const node of [...members.voters, ...members.outgoing])
      if (node !== id && !this.#asked.has(node) && !grants.has(node))
        this.#fail(`did not ask ${node} for its vote`);
    this.#asked.clear();
    this.#askedMs = this.#turn.cluster.timeMs;
  }

  #checkRetransmission(): void {
    const { cluster, config } = this.#turn;
    if (cluster.timeMs - this.#askedMs > FAST_CLOCK * config.heartbeatMs)
      this.#fail('did not repeat its pre-vote requests within a heartbeat interval');
  }

  #fail(deed: string): void {
    this.#turn.fail('campaign', deed);
  }
}
