/**
 * What a member has told others must be on its disk by then (figure 2 in the Raft paper), and must still be
 * there after a restart. One instance follows one disk.
 */
import type { NodeId } from '../../../src/index.ts';
import type { MemberState } from '../consensus/group.ts';
import type { PeerMessage } from '../consensus/messages.ts';
import type { GroupView } from './group-view.ts';

export class Durability {
  readonly #view: GroupView;
  /** The latest term and vote that the WAL has synced. */
  #syncedTerm = 0;
  #syncedVote = '';
  /** The latest term in which the member has sent a message, and its vote and acknowledgement in it. */
  #sentTerm = 0;
  #sentVote = '';
  #ackedIndex = 0;
  /** Entries up to here are both committed and durable, so nothing may ever remove them. */
  #retainedIndex = 0;

  constructor(view: GroupView) {
    this.#view = view;
  }

  afterTurn(member: MemberState): void {
    this.#noteSynced(member);
    const { commitIndex, durableIndex, snapshotIndex } = member;
    this.#retainedIndex = Math.max(this.#retainedIndex, snapshotIndex, Math.min(commitIndex, durableIndex));
  }

  #noteSynced({ isHardStateDurable, term, vote }: MemberState): void {
    if (!isHardStateDurable) return;
    this.#syncedTerm = term;
    this.#syncedVote = vote;
  }

  /** Whether the term is synced and has been used before, so that an append in it promises nothing new. */
  isSettled(term: number): boolean {
    return term === this.#syncedTerm && term === this.#sentTerm;
  }

  onSend(member: MemberState, to: NodeId, message: PeerMessage): void {
    const isVote = message.kind === 'vote-request' || message.kind === 'vote-reply';
    // A pre-vote binds neither side.
    if (isVote && message.preVote) return;
    this.#noteSynced(member);
    const { kind, term } = message;
    const vote = kind === 'vote-request' ? member.id : kind === 'vote-reply' && message.granted ? to : '';
    if (term > this.#syncedTerm)
      this.#fail(
        'durable-term',
        `${member.id} sent ${kind} to ${to} before its term ${term} was synced to disk`,
      );
    else if (vote !== '' && term === this.#syncedTerm && vote !== this.#syncedVote)
      this.#fail(
        'durable-vote',
        `${member.id} voted for ${vote} in term ${term} before that vote was synced to disk`,
      );
    if (term < this.#sentTerm) return;
    if (term > this.#sentTerm) [this.#sentTerm, this.#sentVote, this.#ackedIndex] = [term, '', 0];
    if (vote !== '') this.#onVote(member, vote);
    if (kind === 'append-reply' && message.ok && term === member.term) this.#onAck(member, message.index);
  }

  #onVote({ id }: MemberState, vote: NodeId): void {
    this.#sentVote ||= vote;
    if (vote !== this.#sentVote)
      this.#fail(
        'single-vote',
        `${id} voted twice in term ${this.#sentTerm}, for ${this.#sentVote} and for ${vote}`,
      );
  }

  #onAck({ id, durableIndex, snapshotIndex }: MemberState, index: number): void {
    this.#ackedIndex = Math.max(this.#ackedIndex, index);
    if (index > Math.max(durableIndex, snapshotIndex))
      this.#fail(
        'durable-log',
        `${id} acknowledged log entry ${index} to the leader before it was on disk: ` +
          `its log was synced only up to entry ${durableIndex}`,
      );
  }

  onRecovered({ id, term, vote, group: { log } }: MemberState): void {
    if (term < this.#sentTerm)
      this.#fail(
        'durable-term',
        `${id} restarted in term ${term}, although it had already sent messages in term ${this.#sentTerm}`,
      );
    const isSameTerm = term === this.#sentTerm;
    if (isSameTerm && this.#sentVote !== '' && vote !== this.#sentVote)
      this.#fail('durable-vote', `${id} restarted without its vote for ${this.#sentVote} in term ${term}`);
    // The leader of a later term may have overwritten entries that were acknowledged but not committed.
    const requiredIndex = Math.max(this.#retainedIndex, isSameTerm ? this.#ackedIndex : 0);
    if (log.lastIndex < requiredIndex)
      this.#fail(
        'durable-log',
        `${id} lost log entries in a restart: its log ends at entry ${log.lastIndex}, ` +
          `but it had acknowledged or committed entry ${requiredIndex}`,
      );
  }

  #fail(invariant: string, message: string): void {
    this.#view.fail({ invariant, message });
  }
}
