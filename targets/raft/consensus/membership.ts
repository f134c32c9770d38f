/**
 * Changes of the members, and of the leader. A node that joins is a learner first (thesis, 4.2.1): it gets
 * the log while the others go on without it, and has a vote only when it has caught up. Voters come and go
 * by joint consensus (section 6 of the paper), one change at a time, and only after the leader has
 * committed an entry of its own term: without that, two leaders could each have a majority of their own
 * (Ongaro, "bug in single-server membership changes", raft-dev 2015). A change that one leader leaves half
 * done the next one completes.
 */
import type { NodeId } from '../../../src/index.ts';
import { isJoint, type Members, membersEntry } from './members.ts';
import type { Progress } from './progress.ts';
import { Transfer } from './transfer.ts';

/**
 * `done`: it is committed. `impossible`: it cannot be. `outdated`: the members are others than those that the
 * change was meant for. `busy`: nothing was begun, as another change is under way. `deposed`: nobody waits
 * for it any more; it may be completed, or not.
 */
export type ChangeOutcome = 'done' | 'impossible' | 'outdated' | 'busy' | 'deposed';

export interface MemberChange {
  readonly node: NodeId;
  readonly joins: boolean;
  /**
   * Index of the members that it is meant for, see `settledMembers`. A request that arrives late, after
   * others have been answered, changes nothing by that.
   */
  readonly since: number;
}

interface Change extends MemberChange {
  readonly done: (outcome: ChangeOutcome) => void;
}

export abstract class Membership extends Transfer {
  #change: Change | null = null;
  /** Who shall lead next, and until when this node waits for it to catch up. */
  #heir: { readonly id: NodeId; readonly untilMs: number } | null = null;

  /** Who belongs to the group and since which entry; null while that is changing. */
  settledMembers(): { readonly since: number; readonly members: Members } | null {
    const members = this.members.latest;
    const since = this.members.latestIndex;
    // A learner that has died never catches up, and it must be possible to let it leave.
    const isWaiting = this.#change?.joins === true && members.learners.includes(this.#change.node);
    return (this.#change !== null && !isWaiting) || isJoint(members) || since > this.commitIndex
      ? null
      : { since, members };
  }

  /** Lets a node join the voters, or leave them. One change at a time; the last voter cannot leave. */
  changeMember(change: MemberChange, done: (outcome: ChangeOutcome) => void): void {
    const { node, joins, since } = change;
    const { voters } = this.members.latest;
    const isLast = !joins && voters.length === 1 && voters[0] === node;
    if (isLast || !this.mayBelong(node)) done('impossible');
    else if (!this.knowsCommitted() || this.settledMembers() === null) done('busy');
    else if (since !== this.members.latestIndex) done('outdated');
    else {
      this.#change?.done('deposed');
      this.#change = { ...change, done };
      this.#advance();
    }
  }

  protected override tryCommit(): void {
    super.tryCommit();
    this.#advance();
  }

  protected override onAccepted(follower: Progress, index: number): void {
    super.onAccepted(follower, index);
    if (this.#heir?.id === follower.id) this.#handOverNow(follower);
    if (this.#change !== null || this.members.latest.learners.length > 0) this.#advance();
  }

  /** Takes the next step, once the one before it is committed. */
  #advance(): void {
    if (!this.knowsCommitted() || this.members.latestIndex > this.commitIndex) return;
    const members = this.members.latest;
    if (isJoint(members)) this.#propose({ ...members, outgoing: [] });
    else if (!members.voters.includes(this.env.id)) this.#resign();
    else if (this.#change !== null) this.#advanceChange(this.#change, members);
    else this.#promote(members.learners.find((each) => this.hasCaughtUp(each)));
  }

  /** Whoever learns is to have a vote. An earlier leader may have begun that. */
  #promote(learner: NodeId | undefined): void {
    if (learner === undefined || !this.hasCaughtUp(learner)) return;
    const { voters, learners } = this.members.latest;
    const others = learners.filter((each) => each !== learner);
    this.#propose({ voters: [...voters, learner], outgoing: voters, learners: others });
  }

  /** Takes the vote from a member until it has caught up again; it must be the next change, or none. */
  protected demote(node: NodeId): void {
    const { voters, learners } = this.members.latest;
    if (!this.knowsCommitted() || this.settledMembers() === null) return;
    const rest = voters.filter((voter) => voter !== node);
    this.#propose({ voters: rest, outgoing: voters, learners: [...learners, node] });
  }

  #advanceChange({ node, joins, done }: Change, members: Members): void {
    const { voters, learners } = members;
    if (voters.includes(node) === joins && !learners.includes(node)) {
      this.#change = null;
      done('done');
    } else if (!joins) {
      const rest = voters.filter((voter) => voter !== node);
      // Who has nothing yet votes for nobody: without a majority of others there would be no next leader.
      const able = rest.filter((voter) => voter === this.env.id || (this.followerOf(voter)?.match ?? 0) > 0);
      if (2 * able.length <= rest.length) return;
      const isVoter = rest.length < voters.length;
      const others = learners.filter((learner) => learner !== node);
      this.#propose({ voters: rest, outgoing: isVoter ? voters : [], learners: others });
    } else if (!learners.includes(node)) this.#propose({ ...members, learners: [...learners, node] });
    else this.#promote(node);
  }

  /** Whether the learner would not hold up the others if its vote were needed. */
  protected hasCaughtUp(node: NodeId): boolean {
    const match = this.followerOf(node)?.match ?? 0;
    return match > 0 && match >= this.commitIndex - this.config.batchEntries;
  }

  #propose(members: Members): void {
    const { voters, outgoing, learners } = members;
    const text = [voters, outgoing, learners].map((nodes) => nodes.join(',')).join('/');
    this.env.log({ name: 'members-changed', term: this.term, members: text });
    this.appendEntry(membersEntry(this.term, members));
  }

  /** A leader that has been voted out has done its last duty when that is committed (section 6). */
  #resign(): void {
    this.forgoLease();
    const heir = this.#bestFollower();
    if (heir !== undefined) this.env.send(heir.id, { kind: 'take-over', term: this.term });
    const change = this.#change;
    this.#change = null;
    change?.done('done');
    this.leader = '';
    this.becomeFollower();
  }

  // ---- leadership -------------------------------------------------------------------------------

  /** Gives the office to this member, or to the one that is furthest. False: there is nobody to take it. */
  handOver(to?: NodeId): boolean {
    const heir = to === undefined ? this.#bestFollower() : this.followerOf(to);
    if (this.state !== 'leader' || heir === undefined || !this.members.latest.voters.includes(heir.id))
      return false;
    this.#heir = { id: heir.id, untilMs: this.env.monotonic() + this.config.electionMaxMs };
    this.#handOverNow(heir);
    return true;
  }

  /** No new commands are taken then: the heir must have all of the log. */
  get isHandingOver(): boolean {
    if (this.#heir !== null && this.#heir.untilMs <= this.env.monotonic()) this.#heir = null;
    return this.#heir !== null;
  }

  #handOverNow(heir: Progress): void {
    if (!this.isHandingOver || heir.match < this.log.lastIndex) return;
    this.forgoLease();
    this.env.log({ name: 'handed-over', term: this.term, to: heir.id });
    this.env.send(heir.id, { kind: 'take-over', term: this.term });
  }

  #bestFollower(): Progress | undefined {
    const { voters } = this.members.latest;
    const able = this.followers.filter(({ id }) => voters.includes(id));
    return able.sort((a, b) => b.match - a.match)[0];
  }

  protected override onDeposed(): void {
    super.onDeposed();
    const change = this.#change;
    this.#change = null;
    this.#heir = null;
    change?.done('deposed');
  }
}
