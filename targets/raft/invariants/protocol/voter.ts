/** RequestVote from the voter's side: which requests must be granted, denied or ignored. */
import type { NodeId } from '../../../../src/index.ts';
import type { MemberState } from '../../consensus/group.ts';
import type { VoteReply, VoteRequest } from '../../consensus/messages.ts';
import type { Turn } from './turn.ts';

interface Ballot {
  readonly candidate: NodeId;
  readonly request: VoteRequest;
  /** Why it must be denied; empty if it may be granted. */
  readonly objection: string;
  /** Two pre-candidates with equal logs: the one with the lower id may deny. */
  readonly isTie: boolean;
}

export class VoterRules {
  readonly #turn: Turn;
  /** Replies wait for the disk, in order. */
  readonly #unanswered: Ballot[] = [];

  constructor(turn: Turn) {
    this.#turn = turn;
  }

  /** Returns what the voter has to do. It ignores a request together with its term. */
  onRequest(candidate: NodeId, request: VoteRequest): 'ignore' | 'deny' | 'grant' {
    const { id, before, group } = this.#turn;
    const hasLeader = before.isLeader || group.stickinessRemainingMs > 0;
    if (hasLeader && !request.preVote && !request.leadershipTransfer) return 'ignore';
    const lead = request.lastTerm - group.log.lastTerm || request.lastIndex - before.lastIndex;
    const objection = hasLeader && request.preVote ? 'it has a leader' : this.#objection(request, lead);
    const isTie = request.preVote && before.state === 'pre-candidate' && lead === 0 && id < candidate;
    this.#unanswered.push({ candidate, request, objection, isTie });
    return objection === '' ? 'grant' : 'deny';
  }

  #objection({ term, bootstrap }: VoteRequest, lead: number): string {
    const { before, from } = this.#turn;
    if (term < before.term) return `it is in term ${before.term}`;
    if (term === before.term && before.vote !== '' && before.vote !== from)
      return `it has voted for ${before.vote}`;
    if (before.lastIndex === 0) return bootstrap ? '' : 'it may have lost its disk';
    return lead < 0 ? 'its own log is more up to date' : '';
  }

  onReply(to: NodeId, { granted, preVote, term }: VoteReply): void {
    const ballot = this.#unanswered.shift();
    if (ballot?.candidate !== to || ballot.request.preVote !== preVote) {
      this.#turn.fail('voting', `sent ${to} a vote reply that matches no request`);
      return;
    }
    const { request, objection, isTie } = ballot;
    const vote = `${to} a ${preVote ? 'pre-vote' : 'vote'} for term ${request.term}`;
    if (granted && objection !== '') this.#turn.fail('voting', `granted ${vote} although ${objection}`);
    else if (granted && term !== request.term) this.#turn.fail('voting', `granted ${vote} in term ${term}`);
    else if (!granted && objection === '' && !isTie)
      this.#turn.fail('voting', `denied ${vote} for no reason`);
  }

  afterTurn({ isHardStateDurable }: MemberState): void {
    if (isHardStateDurable && this.#unanswered.length > 0)
      this.#turn.fail('voting', `did not reply to the vote request of ${this.#unanswered.pop()!.candidate}`);
  }
}
