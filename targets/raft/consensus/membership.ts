/**
 * Membership changes. A new node joins as a learner (thesis, section 4.2.1) and is
 * promoted to voter once it has caught up. Voters change by joint consensus (paper, section 6), one change at
 * a time. A new leader completes any change that its predecessor left unfinished.
 *
 * A leader starts a change only after committing an entry in its own term. Otherwise two leaders could each
 * have a majority (Ongaro, "bug in single-server membership changes", raft-dev, 2015).
 */
import type { NodeId } from '../../../src/index.ts';
import type { RaftCore } from './core.ts';
import { isJoint, type Members, maySucceed, membersEntry } from './members.ts';
import type { Replication } from './replication.ts';
import type { ProgressTracker } from './tracker.ts';
import type { LeadershipTransfer } from './transfer.ts';

/**
 * - `done`: the change is committed.
 * - `impossible`: the node is unknown, or is the last voter.
 * - `outdated`: the configuration has changed since the request was made.
 * - `busy`: not started, because another change is in progress or the leader is new.
 * - `deposed`: the outcome is unknown; the change may still complete.
 */
export type ChangeOutcome = 'done' | 'impossible' | 'outdated' | 'busy' | 'deposed';

export interface MemberChange {
  readonly node: NodeId;
  readonly joins: boolean;
  /**
   * Index of the configuration that the request expects; see `stableMembers`. It works as a compare-and-set,
   * so that a delayed request cannot undo later changes.
   */
  readonly since: number;
}

interface PendingChange extends MemberChange {
  readonly done: (outcome: ChangeOutcome) => void;
}

export interface MembershipOptions {
  readonly tracker: ProgressTracker;
  readonly replication: Replication;
  readonly transfer: LeadershipTransfer;
}

export class Membership {
  readonly #core: RaftCore;
  readonly #tracker: ProgressTracker;
  readonly #replication: Replication;
  readonly #transfer: LeadershipTransfer;
  #change: PendingChange | null = null;

  constructor(core: RaftCore, { tracker, replication, transfer }: MembershipOptions) {
    this.#core = core;
    this.#tracker = tracker;
    this.#replication = replication;
    this.#transfer = transfer;
  }

  /** The committed configuration and its index, or null while a change is in progress. */
  stableMembers(): { readonly since: number; readonly members: Members } | null {
    const members = this.#core.members.latest;
    const since = this.#core.members.latestIndex;
    // A dead learner never catches up, so waiting for one must not block its removal.
    const isWaiting = this.#change?.joins === true && members.learners.includes(this.#change.node);
    return (this.#change !== null && !isWaiting) || isJoint(members) || since > this.#core.commitIndex
      ? null
      : { since, members };
  }

  /** Adds or removes a voter. One change runs at a time, and the last voter cannot be removed. */
  changeMember(change: MemberChange, done: (outcome: ChangeOutcome) => void): void {
    const { node, joins, since } = change;
    const { voters } = this.#core.members.latest;
    const isLast = !joins && voters.length === 1 && voters[0] === node;
    if (isLast || !this.#core.isAllowedMember(node)) done('impossible');
    else if (!this.#replication.hasCommittedInTerm() || this.stableMembers() === null) done('busy');
    else if (since !== this.#core.members.latestIndex) done('outdated');
    else {
      this.#change?.done('deposed');
      this.#change = { ...change, done };
      this.advance();
    }
  }

  /** An acknowledgement may show that a learner has caught up. */
  onAccepted(): void {
    if (this.#change !== null || this.#core.members.latest.learners.length > 0) this.advance();
  }

  /** Proposes the next configuration once the previous one is committed. */
  advance(): void {
    if (!this.#replication.hasCommittedInTerm() || this.#core.members.latestIndex > this.#core.commitIndex)
      return;
    const members = this.#core.members.latest;
    if (isJoint(members)) this.#propose({ ...members, outgoing: [] });
    else if (!members.voters.includes(this.#core.env.id)) this.#stepDownAfterRemoval();
    else if (this.#change !== null) this.#advanceChange(this.#change, members);
    else this.#promote(members.learners.find((each) => this.#hasCaughtUp(each)));
  }

  /** Promotes a learner that has caught up, including one added by an earlier leader. */
  #promote(learner: NodeId | undefined): void {
    if (learner === undefined || !this.#hasCaughtUp(learner)) return;
    const { voters, learners } = this.#core.members.latest;
    const others = learners.filter((each) => each !== learner);
    this.#propose({ voters: [...voters, learner], outgoing: voters, learners: others });
  }

  /** Demotes a voter to learner until it has caught up. Does nothing while another change is in progress. */
  demote(node: NodeId): void {
    const { voters, learners } = this.#core.members.latest;
    if (!this.#replication.hasCommittedInTerm() || this.stableMembers() === null) return;
    const rest = voters.filter((voter) => voter !== node);
    this.#propose({ voters: rest, outgoing: voters, learners: [...learners, node] });
  }

  #advanceChange({ node, joins, done }: PendingChange, members: Members): void {
    const { voters, learners } = members;
    if (voters.includes(node) === joins && !learners.includes(node)) {
      this.#change = null;
      done('done');
    } else if (!joins) {
      const rest = voters.filter((voter) => voter !== node);
      // A voter with an empty log cannot vote. Wait until a majority of the remaining voters can.
      const eligible = rest.filter(
        (voter) => voter === this.#core.env.id || (this.#tracker.followerOf(voter)?.match ?? 0) > 0,
      );
      if (2 * eligible.length <= rest.length) return;
      const isVoter = rest.length < voters.length;
      const others = learners.filter((learner) => learner !== node);
      this.#propose({ voters: rest, outgoing: isVoter ? voters : [], learners: others });
    } else if (!learners.includes(node)) this.#propose({ ...members, learners: [...learners, node] });
    else this.#promote(node);
  }

  /** True if the learner is close enough to the commit index not to delay commits as a voter. */
  #hasCaughtUp(node: NodeId): boolean {
    const match = this.#tracker.followerOf(node)?.match ?? 0;
    return match > 0 && match >= this.#core.commitIndex - this.#core.config.batchEntries;
  }

  #propose(members: Members): void {
    const { voters, outgoing, learners } = members;
    if (voters.length === 0) this.#core.invariantViolated('a configuration would have no voters');
    const { latest, latestIndex } = this.#core.members;
    this.#core.assert(latestIndex <= this.#core.commitIndex, 'one configuration is uncommitted at a time');
    this.#core.assert(this.#replication.hasCommittedInTerm(), 'a leader commits before it reconfigures');
    this.#core.assert(maySucceed(members, latest), 'voters change only through a joint configuration');
    this.#core.assert(!learners.some((each) => voters.includes(each)), 'no learner is a voter');
    const text = [voters, outgoing, learners].map((nodes) => nodes.join(',')).join('/');
    this.#core.env.log({ name: 'members-changed', term: this.#core.term, members: text });
    this.#core.appendEntry(membersEntry(this.#core.term, members));
  }

  /** A removed leader steps down once its removal is committed (paper, section 6). */
  #stepDownAfterRemoval(): void {
    this.#core.assert(!this.#core.isVoter, 'a leader leaves only after its removal');
    this.#transfer.handOverNow();
    const change = this.#change;
    this.#change = null;
    change?.done('done');
    this.#core.leader = '';
    this.#core.becomeFollower();
  }

  onLeadershipLost(): void {
    const change = this.#change;
    this.#change = null;
    change?.done('deposed');
  }
}
