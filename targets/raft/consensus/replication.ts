/**
 * The leader's side of log replication (paper, sections 5.3 and 5.4.2), with pipelining. The leader sends
 * entries in parallel with its own fsync, and counts itself towards the quorum only when that completes
 * (thesis, section 10.2.1). The commit index is piggybacked on the next append or heartbeat.
 */
import type { NodeId } from '../../../src/index.ts';
import type { Applier } from './apply.ts';
import type { RaftCore } from './core.ts';
import { noop } from './entry.ts';
import type { Append, AppendReply } from './messages.ts';
import type { Progress } from './progress.ts';
import type { SnapshotSender } from './snapshot-sender.ts';
import type { ProgressTracker } from './tracker.ts';

export interface ReplicationOptions {
  readonly tracker: ProgressTracker;
  readonly applier: Applier;
  readonly snapshots: SnapshotSender;
  /** Whether a follower that has asked for admission may have it; see `admission.ts`. */
  mayAdmit(follower: Progress): boolean;
  /** A follower has confirmed a new heartbeat round. */
  onRoundConfirmed(): void;
  /** A follower has acknowledged an append. */
  onAccepted(follower: Progress): void;
  /** The commit index has been recomputed, and may have advanced. */
  onCommitChecked(): void;
}

export class Replication {
  protected readonly core: RaftCore;
  protected readonly tracker: ProgressTracker;
  readonly #options: ReplicationOptions;
  /** Index of the no-op that this leader appended on election. */
  protected termStartIndex = 0;
  /** The last index broadcast. */
  #sentIndex = 0;

  constructor(core: RaftCore, options: ReplicationOptions) {
    this.core = core;
    this.tracker = options.tracker;
    this.#options = options;
  }

  onElected(): void {
    this.core.assert(this.core.state === 'candidate', 'only a candidate is elected');
    this.core.assert(this.core.wal.hardStateDurable, 'a leader has synced its term');
    this.core.assert(this.core.log.lastTerm < this.core.term, 'a new leader has no entry of its term');
    this.core.state = 'leader';
    this.core.leader = this.core.env.id;
    this.core.env.log({ name: 'became-leader', term: this.core.term });
    this.#sentIndex = -1;
    this.tracker.onElected();
    this.appendTermStart();
    this.core.armTimer(this.core.config.heartbeatMs);
  }

  /** Appends a no-op, because entries from earlier terms commit only through an entry of the current term. */
  protected appendTermStart(): void {
    this.termStartIndex = this.core.log.lastIndex + 1;
    this.core.appendEntry(noop(this.core.term));
  }

  /**
   * A new leader holds all committed entries, but does not know the commit index until it commits an entry in
   * its own term (paper, section 8).
   */
  hasCommittedInTerm(): boolean {
    return this.core.state === 'leader' && this.core.commitIndex >= this.termStartIndex;
  }

  // ---- sending ----------------------------------------------------------------------------------

  flush(): void {
    if (
      this.core.state === 'leader' &&
      (this.tracker.isHeartbeatDue || this.#sentIndex !== this.core.log.lastIndex)
    ) {
      for (const each of this.tracker.followers) this.#sendTo(each, this.tracker.isHeartbeatDue);
      this.tracker.isHeartbeatDue = false;
      this.#sentIndex = this.core.log.lastIndex;
    }
  }

  onHeartbeatTimer(): void {
    if (!this.tracker.isQuorumActive()) {
      this.core.leader = '';
      this.core.becomeFollower();
      return;
    }
    this.tracker.startHeartbeatRound();
  }

  /** Sends the entries or snapshot that the follower needs, subject to flow control. */
  #sendTo(to: Progress, sendIfEmpty: boolean): void {
    // A leader that commits its own removal steps down in mid-turn, and still finishes that turn.
    this.core.assert(this.core.state === 'leader' || !this.core.isVoter, 'only a leader replicates');
    this.core.assert(to.match < to.next, 'match < next');
    this.core.assert(to.next <= this.core.log.lastIndex + 1, 'next <= lastIndex + 1');
    this.core.assert((to.mode === 'snapshot') === (to.source !== null), 'only a transfer holds a snapshot');
    if (to.mode !== 'snapshot' && to.next <= this.core.log.baseIndex) this.#options.snapshots.start(to);
    else if (to.mode === 'snapshot') {
      if (sendIfEmpty) this.#sendAppend(to, { prevIndex: 0, count: 0 });
    } else if (!this.#sendEntries(to) && sendIfEmpty) {
      if (to.mode === 'probe') to.probing = to.next - 1;
      this.#sendAppend(to, { prevIndex: to.next - 1, count: 0 });
    }
  }

  #sendEntries(to: Progress): boolean {
    const { batchEntries, batchBytes } = this.core.config;
    const before = to.next;
    while (to.next <= this.core.log.lastIndex) {
      const count = this.core.log.countWithin(to.next, { entries: batchEntries, bytes: batchBytes });
      if (to.mode === 'probe' ? to.probing >= 0 : !this.#hasInflightCapacity(to, count)) break;
      this.core.assert(count > 0 && count <= batchEntries, 'a batch has 1 to batchEntries entries');
      this.core.assert(to.mode !== 'probe' || to.inflight.length === 0, 'one probe is in flight at a time');
      this.#sendAppend(to, { prevIndex: to.next - 1, count });
      if (to.mode === 'probe') to.probing = to.next - 1;
      to.next += count;
      to.inflight.push(to.next - 1);
    }
    return to.next > before;
  }

  /** Few small appends may be in flight, which encourages batching. Full batches get a larger window. */
  #hasInflightCapacity({ inflight, next, match }: Progress, count: number): boolean {
    const { batchEntries, inflightAppends, inflightEntries } = this.core.config;
    if (inflight.length < inflightAppends) return true;
    return count === batchEntries && next + count - match <= inflightEntries;
  }

  #sendAppend(to: Progress, { prevIndex, count }: { prevIndex: number; count: number }): void {
    this.core.env.send(to.id, {
      kind: 'append',
      term: this.core.term,
      prevIndex,
      prevTerm: prevIndex === 0 ? 0 : this.core.log.termAt(prevIndex),
      commitIndex: this.core.commitIndex,
      round: this.tracker.round,
      admittedNonce: this.#options.mayAdmit(to) ? to.admissionNonce : 0,
      entries: count === 0 ? NO_ENTRIES : this.core.log.slice(prevIndex + 1, count),
    });
  }

  // ---- replies and commits ----------------------------------------------------------------------

  onAppendReply(from: NodeId, reply: AppendReply): void {
    if (this.core.state !== 'leader' || reply.term !== this.core.term) return;
    const follower = this.tracker.followerOf(from);
    if (follower === undefined || reply.round < follower.minRound) return;
    follower.lastContactMs = this.core.env.monotonic();
    if (reply.ok) {
      this.#onAccepted(follower, reply.index);
      this.#options.onAccepted(follower);
    } else if (follower.isCurrentRejection(reply.index)) this.onRejected(follower, reply);
    if (reply.round > follower.round) {
      follower.round = reply.round;
      this.#options.onRoundConfirmed();
    }
  }

  #onAccepted(follower: Progress, index: number): void {
    if (index > this.core.log.lastIndex) {
      this.core.invariantViolated(
        `${follower.id} acknowledges entry ${index}, the log ends at ${this.core.log.lastIndex}`,
      );
      return;
    }
    if (follower.mode === 'snapshot') {
      if (index < follower.source!.checkpoint.number) return;
      follower.probeFrom(index + 1);
    }
    if (follower.accepted(index)) this.#tryCommit();
    this.#sendTo(follower, false);
  }

  /** Backtracks using the conflict hint (`Log.lastIndexWithin`), or falls back to a snapshot. */
  protected onRejected(follower: Progress, { hintIndex, hintTerm }: AppendReply): void {
    const { baseIndex, baseTerm } = this.core.log;
    const agreed = this.core.log.lastIndexWithin(hintIndex, hintTerm);
    const isKnown = agreed > baseIndex || (hintIndex >= baseIndex && hintTerm >= baseTerm);
    follower.probeFrom(Math.max(isKnown ? agreed + 1 : baseIndex, follower.match + 1));
    this.#sendTo(follower, false);
  }

  onSynced(): void {
    if (this.core.state === 'leader') this.#tryCommit();
  }

  #tryCommit(): void {
    const index = this.tracker.quorumIndex();
    if (index > this.core.commitIndex && this.isCommittable(index)) {
      this.core.assert(this.core.state === 'leader', 'only a leader commits by counting replicas');
      this.core.assert(index >= this.termStartIndex, 'a leader commits through an entry of its own term');
      // Tell all members immediately that bootstrap is complete.
      if (!this.core.isBootstrapped) this.tracker.isHeartbeatDue = true;
      this.#options.applier.advanceCommit(index);
    }
    this.#options.onCommitChecked();
  }

  /**
   * An entry from an earlier term can be stored on a majority and still be overwritten (paper, section 5.4.2
   * and figure 8). Only entries of the current term commit by counting replicas; earlier ones commit with
   * them.
   */
  protected isCommittable(index: number): boolean {
    return this.core.log.termAt(index) === this.core.term;
  }
}

const NO_ENTRIES: Append['entries'] = [];
