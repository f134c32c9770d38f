/**
 * One node's instance of a Raft group: recovery from disk, and message dispatch. See `core.ts` for the class
 * chain. The embedding server calls `onStart` once, `onMessage` for each peer message, and `flush` at the end
 * of each turn.
 */
import { CorruptFileError, type NodeId } from '../../../src/index.ts';
import { Admission } from './admission.ts';
import type { Entry } from './entry.ts';
import type { Members } from './members.ts';
import type { PeerMessage } from './messages.ts';
import { RecoveredLog } from './recovered-log.ts';
import { type Snapshot, snapshotOf } from './snapshot.ts';

/** The state of one member at an instant. */
export interface MemberState {
  readonly id: NodeId;
  readonly group: RaftGroup;
  readonly isLeader: boolean;
  readonly members: Members;
  readonly term: number;
  readonly vote: NodeId;
  readonly isHardStateDurable: boolean;
  readonly durableIndex: number;
  /** A follower's log is known to match its leader's up to here. */
  readonly matchIndex: number;
  readonly snapshotIndex: number;
  readonly commitIndex: number;
  /** Null while the state machine is being replaced by a snapshot. */
  readonly appliedIndex: number | null;
}

export class RaftGroup extends Admission {
  // ---- recovery ---------------------------------------------------------------------------------

  onStart(): void {
    this.checkpoints.load(
      (part) => this.machine.restore(part),
      (checkpoint) => {
        if (checkpoint !== null) {
          const snapshot = snapshotOf(checkpoint);
          this.resetToSnapshot(snapshot);
          this.members.reset(snapshot.index, snapshot.members);
          this.recovered = new RecoveredLog(snapshot.index);
        }
        this.wal.recover(() => this.#recoverLog());
      },
    );
  }

  #recoverLog(): void {
    const { snapshot, log } = this;
    const { state, first } = this.recovered;
    if (snapshot.index > 0 && this.wal.isNew)
      throw new CorruptFileError('the log is missing beside a snapshot');
    if (first > snapshot.index + 1)
      throw new CorruptFileError(
        `the log begins with entry ${first}, the snapshot ends at ${snapshot.index}`,
      );
    // A snapshot can become durable before its term does. The node has sent nothing in that term yet.
    this.term = Math.max(state.term, snapshot.term);
    this.vote = this.term === state.term ? state.vote : '';
    this.isBootstrapped = state.isBootstrapped || snapshot.index > 0;
    log.reset(snapshot.index, snapshot.term);
    for (const entry of this.entriesAfter(snapshot)) {
      log.append(entry);
      this.members.append(log.lastIndex, entry);
    }
    // The node crashed after installing a snapshot but before resetting its log.
    if (!this.recovered.reaches(snapshot)) this.wal.reset(snapshot.index);
    this.recovered = new RecoveredLog();
    const entries = log.lastIndex - log.baseIndex;
    this.env.log({ name: 'recovered', term: this.term, snapshotIndex: snapshot.index, entries });
    this.#startAsFollower();
  }

  /** Keeps every entry after the snapshot, committed or not: any of them may have been acknowledged. */
  protected entriesAfter(snapshot: Snapshot): readonly Entry[] {
    const { recovered } = this;
    return recovered.reaches(snapshot) ? recovered.entries.slice(snapshot.index + 1 - recovered.first) : [];
  }

  #startAsFollower(): void {
    if (this.mayHaveGrantedLease()) this.leaderContactMs = this.env.monotonic();
    this.becomeFollower();
    this.armTimer(this.timeoutMs);
  }

  /** Leader stickiness must survive a restart, because a leader's lease may depend on this node. */
  protected mayHaveGrantedLease(): boolean {
    return this.term > 0;
  }

  // ---- messages ---------------------------------------------------------------------------------

  onMessage(from: NodeId, message: PeerMessage): void {
    if (this.state === 'starting' || this.state === 'stopped') return;
    switch (message.kind) {
      case 'append':
        this.observeTerm(message.term);
        this.onAppend(from, message);
        return;
      case 'append-reply':
        this.observeTerm(message.term);
        this.onAppendReply(from, message);
        return;
      case 'vote-request':
        if (this.isDisruptive(message)) return;
        // A pre-vote carries a term that the sender has not entered yet.
        if (!message.preVote) this.observeTerm(message.term);
        this.onVoteRequest(from, message);
        return;
      case 'vote-reply':
        if (!message.preVote || !message.granted) this.observeTerm(message.term);
        this.onVoteReply(from, message);
        return;
      case 'admission-request':
        this.observeTerm(message.term);
        this.onAdmissionRequest(from, message);
        return;
      case 'snapshot-chunk':
        this.observeTerm(message.term);
        this.onSnapshotChunk(from, message);
        return;
      case 'snapshot-reply':
        this.observeTerm(message.term);
        this.onSnapshotReply(from, message);
        return;
      case 'timeout-now':
        if (message.term === this.term && this.state === 'follower') this.onTimeoutNow();
        return;
    }
  }

  /** Sends the messages and starts the fsync for this turn. */
  override flush(): void {
    if (this.state !== 'stopped') super.flush();
  }

  // ---- status -----------------------------------------------------------------------------------

  /** False until recovery has finished, and after a disk failure. */
  get isRunning(): boolean {
    return this.state !== 'starting' && this.state !== 'stopped';
  }

  get isLeader(): boolean {
    return this.state === 'leader';
  }

  /** The leader to redirect clients to. Empty unless this node has heard from one recently. */
  get leaderId(): NodeId {
    return this.hasRecentLeader() ? this.leader : '';
  }

  get currentTerm(): number {
    return this.term;
  }

  get lastApplied(): number {
    return this.appliedIndex;
  }

  /** What the invariants in `../invariants` read. */
  inspect(): MemberState {
    return {
      id: this.env.id,
      group: this,
      isLeader: this.isLeader,
      members: this.members.latest,
      term: this.term,
      vote: this.vote,
      isHardStateDurable: this.wal.hardStateDurable,
      durableIndex: this.wal.durableIndex,
      matchIndex: this.matchedIndex,
      snapshotIndex: this.snapshot.index,
      commitIndex: this.commitIndex,
      appliedIndex: this.mayApply() ? this.appliedIndex : null,
    };
  }

  /** For how much longer this node would serve reads without contacting a quorum, by its own clock. */
  get leaseRemainingMs(): number {
    return this.hasLease() ? this.leaseUntilMs - this.leaseClockMs() : 0;
  }

  /** For how much longer this node will deny its vote after hearing from a leader, by its own clock. */
  get stickinessRemainingMs(): number {
    return this.leaderContactMs + this.config.electionMinMs - this.env.monotonic();
  }

  role(): string {
    if (this.state === 'pre-candidate') return 'candidate';
    return this.state === 'starting' ? 'follower' : this.state;
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return {
      role: this.role(),
      term: this.term,
      leader: this.leader === '' ? null : this.leader,
      commitIndex: this.commitIndex,
      appliedIndex: this.appliedIndex,
      lastIndex: this.log.lastIndex,
      durableIndex: this.wal.durableIndex,
      snapshotIndex: this.snapshot.index,
      members: this.members.latest.voters.join(' '),
    };
  }
}
