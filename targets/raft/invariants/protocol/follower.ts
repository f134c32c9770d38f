/** AppendEntries and InstallSnapshot from the receiver's side, and the admission of an empty log. */
import type { MemberState } from '../../consensus/group.ts';
import type {
  AdmissionRequest,
  Append,
  AppendReply,
  SnapshotChunk,
  VoteRequest,
} from '../../consensus/messages.ts';
import { SLOW_CLOCK, type Turn } from './turn.ts';

/** What the receiver has to do with an append. */
type Duty = 'accept' | 'reject' | 'confirm-round';

export class FollowerRules {
  readonly #turn: Turn;
  #duty: Duty = 'reject';
  /** The log must survive the append up to here. */
  #keptIndex = 0;
  /** Of the replies in this turn. */
  #hasReplied = false;
  #reply: AppendReply | null = null;
  #hasAskedAdmission = false;
  /** The latest acknowledgement, and the round of the latest accepted append in this term. */
  #ackedTerm = 0;
  #ackedIndex = 0;
  #round = 0;
  #nonce = 0;
  /** Whether a leader has admitted it, and the latest term in which it voted in a bootstrap election. */
  #isAdmitted = false;
  #votedTerm = 0;

  constructor(turn: Turn) {
    this.#turn = turn;
  }

  onAppend({ term, prevIndex, prevTerm, entries, admittedNonce }: Append): void {
    const turn = this.#turn;
    const { before } = turn;
    if (admittedNonce !== 0 && admittedNonce === this.#nonce) this.#isAdmitted = true;
    if (term < before.term) this.#duty = 'reject';
    else if (before.isInstalling) this.#duty = 'confirm-round';
    else
      this.#duty =
        prevIndex <= before.commitIndex || turn.hasEntry(prevIndex, prevTerm) ? 'accept' : 'reject';
    this.#keptIndex = before.lastIndex;
    if (this.#duty !== 'accept') return;
    // Only a conflict may shorten the log: the append may be a delayed duplicate.
    const overlap = Math.min(entries.length, before.lastIndex - prevIndex);
    for (let i = overlap; i > 0 && prevIndex + i > before.commitIndex; i--)
      if (!turn.hasEntry(prevIndex + i, entries[i - 1]!.term)) this.#keptIndex = 0;
  }

  onAppendReply(reply: AppendReply): void {
    this.#hasReplied = true;
    this.#reply = reply;
    if (!reply.ok) return;
    this.#ackedTerm = reply.term;
    this.#ackedIndex = reply.index;
  }

  onSnapshotReply(): void {
    this.#hasReplied = true;
  }

  /** It must grant this request. */
  onVoteDue({ preVote, bootstrap, term }: VoteRequest): void {
    if (bootstrap && !preVote) this.#votedTerm = term;
  }

  onAdmissionRequest({ nonce }: AdmissionRequest): void {
    this.#hasAskedAdmission = true;
    if (nonce === 0 || (this.#nonce !== 0 && nonce !== this.#nonce))
      this.#turn.fail('admission', `asked for admission with the nonce ${nonce} after ${this.#nonce}`);
    this.#nonce = nonce;
  }

  afterTurn(after: MemberState): void {
    const { before, message } = this.#turn;
    if (after.term !== before.term) this.#round = 0;
    if (message?.kind === 'append' || message?.kind === 'snapshot-chunk')
      this.#afterLeaderMessage(after, message);
    else if (after.durableIndex > before.durableIndex) this.#checkAcknowledged(after);
    this.#hasReplied = false;
    this.#hasAskedAdmission = false;
    this.#reply = null;
  }

  #afterLeaderMessage(after: MemberState, message: Append | SnapshotChunk): void {
    const { before, from, group, config } = this.#turn;
    const isCurrent = message.term >= before.term;
    if (isCurrent) {
      const isSticky = group.stickinessRemainingMs > SLOW_CLOCK * config.electionMinMs;
      if (after.state !== 'follower' || group.leaderId !== from || !isSticky || after.vote === '')
        this.#fail(`does not follow ${from}, the leader of term ${message.term}`);
    }
    if (isCurrent && before.lastIndex === 0 && !this.#mayFillEmptyLog(message.term)) {
      if (after.lastIndex > 0 || this.#hasReplied)
        this.#turn.fail('admission', `served ${from} with an empty log before it was admitted`);
      else if (after.isHardStateDurable && !this.#hasAskedAdmission)
        this.#turn.fail('admission', `did not ask ${from} for admission`);
    } else if (message.kind === 'append') this.#afterAppend(after, message);
    else if (after.isHardStateDurable && !this.#hasReplied && !before.isInstalling)
      this.#fail(`did not reply to a snapshot chunk of ${from}`);
  }

  #mayFillEmptyLog(term: number): boolean {
    return this.#isAdmitted || (this.#votedTerm === term && this.#turn.before.vote === this.#turn.from);
  }

  #afterAppend(after: MemberState, append: Append): void {
    const { before, from } = this.#turn;
    const isAccepted = this.#duty === 'accept';
    if (isAccepted) this.#afterAccepted(after, append);
    else if (after.lastIndex !== before.lastIndex || after.commitIndex !== before.commitIndex)
      this.#fail(`changed its log or commit index for an append of ${from} that it must not accept`);
    const isUrgent = !isAccepted || append.entries.length === 0 || append.round > this.#round;
    if (this.#duty !== 'reject') this.#round = append.round;
    const reply = this.#reply;
    if (reply === null) {
      if (isUrgent && after.isHardStateDurable) this.#fail(`did not reply at once to an append of ${from}`);
    } else if (reply.ok === (this.#duty === 'reject'))
      this.#fail(`wrongly ${reply.ok ? 'accepted' : 'rejected'} an append after entry ${append.prevIndex}`);
    else if (reply.round !== append.round)
      this.#fail(`confirmed round ${reply.round} in reply to round ${append.round}`);
    else if (!reply.ok && !this.#turn.hasEntry(reply.hintIndex, reply.hintTerm))
      this.#fail(`hinted at entry ${reply.hintIndex} of term ${reply.hintTerm}, which it does not have`);
  }

  #afterAccepted(after: MemberState, { prevIndex, entries, commitIndex }: Append): void {
    const { before } = this.#turn;
    const last = prevIndex + entries.length;
    const hasEntries =
      entries.length === 0 || last <= before.commitIndex || this.#turn.hasEntry(last, entries.at(-1)!.term);
    const expected = Math.max(before.commitIndex, Math.min(commitIndex, last));
    if (!hasEntries || after.matchIndex < last) this.#fail(`did not take the entries up to ${last}`);
    else if (after.lastIndex < this.#keptIndex)
      this.#fail(`truncated its log from ${this.#keptIndex} to ${after.lastIndex} without a conflict`);
    else if (after.commitIndex !== expected)
      this.#fail(`has commit index ${after.commitIndex} instead of ${expected}`);
    else if (after.matchIndex > before.matchIndex || after.term > before.term) this.#checkAcknowledged(after);
  }

  /** Once everything that it has matched is durable, the leader must not have to ask again. */
  #checkAcknowledged(after: MemberState): void {
    const { term, matchIndex, durableIndex, snapshotIndex } = after;
    if (after.state !== 'follower' || !after.isHardStateDurable || after.leader === '') return;
    if (matchIndex > durableIndex || matchIndex <= snapshotIndex) return;
    if (this.#ackedTerm === term && this.#ackedIndex >= matchIndex) return;
    // A sync that only reaches beyond the match index has nothing new to report.
    if (this.#turn.message === null && this.#turn.before.durableIndex >= matchIndex) return;
    this.#fail(`did not acknowledge entry ${matchIndex} once it was durable`);
  }

  #fail(deed: string): void {
    this.#turn.fail('append-entries', deed);
  }
}
