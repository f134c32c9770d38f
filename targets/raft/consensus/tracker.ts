/**
 * The leader's view of all members, like etcd's `ProgressTracker`: their progress, the heartbeat rounds that
 * they confirm, and the quorums over both.
 */
import type { NodeId } from '../../../src/index.ts';
import type { RaftCore } from './core.ts';
import { allMembers } from './members.ts';
import { majorityValue, Progress, type ProgressField } from './progress.ts';

export class ProgressTracker {
  /** Whether the next flush must send a heartbeat even without new entries. */
  isHeartbeatDue = false;
  protected readonly core: RaftCore;
  readonly #onRoundStarted: (round: number) => void;
  readonly #self: Progress;
  /** All other members, including learners. */
  #followers: readonly Progress[] = [];
  /** One voter set, or two in a joint configuration. Includes this node if it is a voter. */
  #voterSets: readonly (readonly Progress[])[] = [];
  /** The current heartbeat round, which replies echo. */
  #round = 0;

  constructor(core: RaftCore, onRoundStarted: (round: number) => void) {
    this.core = core;
    this.#onRoundStarted = onRoundStarted;
    this.#self = new Progress(core.env.id);
  }

  get followers(): readonly Progress[] {
    return this.#followers;
  }

  get round(): number {
    return this.#round;
  }

  /** Undefined if the node is not a member. */
  followerOf(id: NodeId): Progress | undefined {
    for (const each of this.#followers) if (each.id === id) return each;
    return undefined;
  }

  /** Forgets all progress from earlier terms. */
  onElected(): void {
    this.#followers = this.#others().map((id) => this.#newProgress(id));
    this.onMembersChanged();
  }

  onMembersChanged(): void {
    if (this.core.state !== 'leader') return;
    const members = this.core.members.latest;
    const known = new Map(this.#followers.filter((each) => each.isMember).map((each) => [each.id, each]));
    const others = this.#others();
    for (const id of others) if (!known.has(id)) known.set(id, this.#addedProgress(id));
    this.#followers = [...others.map((id) => known.get(id)!), ...this.#removedFollowers(others)];
    known.set(this.core.env.id, this.#self);
    this.#voterSets = [members.voters, members.outgoing]
      .filter((voters) => voters.length > 0)
      .map((voters) => voters.map((id) => known.get(id)!));
  }

  #newProgress(id: NodeId): Progress {
    const progress = new Progress(id);
    progress.reset(this.core.log.lastIndex + 1, this.core.env.monotonic());
    return progress;
  }

  /** The node may have been a member earlier in this term and lost its disk since. */
  #addedProgress(id: NodeId): Progress {
    const progress = this.#newProgress(id);
    this.resetProgress(progress);
    return progress;
  }

  /** Discards the follower's progress, and ignores its replies to earlier rounds. */
  resetProgress(follower: Progress): void {
    follower.reset(this.core.isBootstrapped ? this.core.log.lastIndex + 1 : 1, follower.lastContactMs);
    this.startHeartbeatRound();
    follower.minRound = this.#round;
  }

  #others(): readonly NodeId[] {
    return allMembers(this.core.members.latest).filter((id) => id !== this.core.env.id);
  }

  /** Removed members keep receiving the log up to their removal, so that they stop campaigning. */
  #removedFollowers(members: readonly NodeId[]): readonly Progress[] {
    const removed = this.#followers.filter(
      ({ id, match }) => !members.includes(id) && match < this.core.members.latestIndex,
    );
    for (const each of removed) each.isMember = false;
    return removed;
  }

  /** Schedules a heartbeat to all members. Their replies confirm that this node is still the leader. */
  startHeartbeatRound(): void {
    this.core.assert(this.core.state === 'leader', 'only a leader starts a heartbeat round');
    this.#round++;
    this.isHeartbeatDue = true;
    this.#onRoundStarted(this.#round);
  }

  // ---- quorums ----------------------------------------------------------------------------------

  /** CheckQuorum: a leader that cannot reach a quorum steps down, so that the others can elect a new one. */
  isQuorumActive(): boolean {
    this.#self.lastContactMs = this.core.env.monotonic();
    return this.#quorumValue('lastContactMs') >= this.#self.lastContactMs - this.core.config.checkQuorumMs;
  }

  /** The highest index that is durable on a quorum. During bootstrap, the quorum is every voter. */
  quorumIndex(): number {
    this.core.assert(this.#voterSets.length > 0, 'a quorum needs voters');
    this.#self.match = this.core.wal.durableIndex;
    return this.core.isBootstrapped ? this.#quorumValue('match') : this.#lowestMatch();
  }

  #lowestMatch(): number {
    return Math.min(...this.#voterSets.flat().map(({ match }) => match));
  }

  /** The latest heartbeat round that a quorum has confirmed. */
  confirmedRound(): number {
    this.#self.round = this.#round;
    return this.#quorumValue('round');
  }

  /** The highest value that a majority has reached, in both voter sets if the configuration is joint. */
  #quorumValue(field: ProgressField): number {
    let lowest = Number.POSITIVE_INFINITY;
    for (const voters of this.#voterSets) lowest = Math.min(lowest, majorityValue(voters, field));
    return lowest;
  }

  /** Compacting further would force a follower that is slow to install a snapshot to need another one. */
  slowestFollowerIndex(): number {
    const sinceMs = this.core.env.monotonic() - this.core.config.checkQuorumMs;
    const active =
      this.core.state === 'leader' ? this.#followers.filter((each) => each.lastContactMs >= sinceMs) : [];
    return Math.min(...active.map((each) => each.effectiveMatch));
  }
}
