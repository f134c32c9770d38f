/**
 * One node's instance of a Raft group: its components, and the dispatch of messages and events to them. The
 * embedding server calls `onStart` once, `onMessage` for each peer message, and `flush` at the end of each
 * turn, which batches the messages and the fsync of that turn.
 */
import { assert, type CheckpointSource, type Env, type NodeId } from '../../../src/index.ts';
import { Admission } from './admission.ts';
import { type Applied, Applier } from './apply.ts';
import { type CoreEvents, type GroupOptions, RaftCore } from './core.ts';
import { Elections } from './election.ts';
import { ENTRY } from './entry.ts';
import { Follower } from './follower.ts';
import type { Log } from './log.ts';
import type { Members } from './members.ts';
import { type ChangeOutcome, type MemberChange, Membership } from './membership.ts';
import type { PeerMessage } from './messages.ts';
import { type ReadDone, Reads } from './reads.ts';
import { Recovery } from './recovery.ts';
import { Replication } from './replication.ts';
import { SnapshotReceiver } from './snapshot-receiver.ts';
import { SnapshotSender } from './snapshot-sender.ts';
import { ProgressTracker } from './tracker.ts';
import { LeadershipTransfer } from './transfer.ts';

/** The state of one member at an instant. */
export interface MemberState {
  readonly id: NodeId;
  readonly group: RaftGroup;
  readonly isLeader: boolean;
  /** The latest configuration in the log, and the index of its entry. */
  readonly members: Members;
  readonly membersIndex: number;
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

/** The components that planted bugs replace. */
const COMPONENTS = {
  RaftCore,
  Elections,
  Applier,
  Follower,
  ProgressTracker,
  Replication,
  Reads,
  Admission,
  Recovery,
  /** Crashes the node. */
  onInvariantViolated: (reason: string): void => assert(false, reason),
} as const;
export type Components = typeof COMPONENTS;

export class RaftGroup {
  readonly log: Log;
  readonly isAllowedMember: (node: NodeId) => boolean;
  readonly #core: RaftCore;
  readonly #elections: Elections;
  readonly #applier: Applier;
  readonly #follower: Follower;
  readonly #tracker: ProgressTracker;
  readonly #replication: Replication;
  readonly #reads: Reads;
  readonly #snapshotSender: SnapshotSender;
  readonly #snapshotReceiver: SnapshotReceiver;
  readonly #transfer: LeadershipTransfer;
  readonly #membership: Membership;
  readonly #admission: Admission;
  readonly #recovery: Recovery;

  constructor(env: Env<PeerMessage>, options: GroupOptions, overrides: Partial<Components> = {}) {
    const parts = { ...COMPONENTS, ...overrides };
    const core = new parts.RaftCore(env, options, this.#coreEvents(parts.onInvariantViolated));
    const elections = new parts.Elections(core, () => replication.onElected());
    const tracker = new parts.ProgressTracker(core, (round) => reads.onRoundStarted(round));
    const applier = new parts.Applier(core, {
      onBatchApplied: () => reads.onBatchApplied(),
      slowestFollowerIndex: () => tracker.slowestFollowerIndex(),
    });
    const follower = new parts.Follower(core, applier);
    const snapshots = new SnapshotSender(core, tracker, applier);
    const replication: Replication = new parts.Replication(core, {
      tracker,
      applier,
      snapshots,
      mayAdmit: (progress) => this.#admission.mayAdmit(progress),
      onRoundConfirmed: () => reads.onRoundConfirmed(),
      onAccepted(progress) {
        transfer.onAccepted(progress);
        membership.onAccepted();
      },
      onCommitChecked: () => membership.advance(),
    });
    const reads: Reads = new parts.Reads(core, { tracker, applier, replication });
    const transfer = new LeadershipTransfer(core, tracker, reads);
    const membership: Membership = new Membership(core, { tracker, replication, transfer });
    this.log = core.log;
    this.isAllowedMember = core.isAllowedMember;
    this.#core = core;
    this.#elections = elections;
    this.#applier = applier;
    this.#follower = follower;
    this.#tracker = tracker;
    this.#replication = replication;
    this.#reads = reads;
    this.#snapshotSender = snapshots;
    this.#snapshotReceiver = new SnapshotReceiver(core, applier, follower);
    this.#transfer = transfer;
    this.#membership = membership;
    this.#admission = new parts.Admission(core, { elections, tracker, membership });
    this.#recovery = new parts.Recovery(core, applier);
  }

  // ---- events -----------------------------------------------------------------------------------

  #coreEvents(onInvariantViolated: (reason: string) => void): CoreEvents {
    return {
      onInvariantViolated,
      onNewTerm: () => {
        this.#follower.onNewTerm();
        this.#reads.onNewTerm();
      },
      onLeadershipLost: () => {
        this.#reads.onLeadershipLost();
        this.#snapshotSender.onLeadershipLost();
        this.#transfer.onLeadershipLost();
        this.#membership.onLeadershipLost();
      },
      onMembersChanged: () => this.#tracker.onMembersChanged(),
      onSynced: () => {
        this.#elections.onSynced();
        this.#follower.onSynced();
        this.#replication.onSynced();
      },
      onHeartbeatTimer: () => {
        this.#replication.onHeartbeatTimer();
        this.#snapshotSender.onHeartbeatTimer();
      },
      onCandidateTimer: () => this.#elections.onCandidateTimer(),
      onElectionTimeout: () => {
        // A node with a partially loaded state must not campaign.
        if (!this.#applier.isInstalling) this.#elections.onElectionTimeout();
      },
    };
  }

  onStart(): void {
    this.#recovery.start();
  }

  onMessage(from: NodeId, message: PeerMessage): void {
    if (!this.#core.isRunning) return;
    switch (message.kind) {
      case 'append':
        this.#core.observeTerm(message.term);
        if (this.#admission.screen(from, message)) this.#follower.onAppend(from, message);
        return;
      case 'append-reply':
        this.#core.observeTerm(message.term);
        this.#replication.onAppendReply(from, message);
        return;
      case 'vote-request':
        if (this.#elections.isDisruptive(message)) return;
        // A pre-vote carries a term that the sender has not entered yet.
        if (!message.preVote) this.#core.observeTerm(message.term);
        this.#elections.onVoteRequest(from, message);
        return;
      case 'vote-reply':
        if (!message.preVote || !message.granted) this.#core.observeTerm(message.term);
        this.#elections.onVoteReply(from, message);
        return;
      case 'admission-request':
        this.#core.observeTerm(message.term);
        this.#admission.onAdmissionRequest(from, message);
        return;
      case 'snapshot-chunk':
        this.#core.observeTerm(message.term);
        if (this.#admission.screen(from, message)) this.#snapshotReceiver.onChunk(from, message);
        return;
      case 'snapshot-reply':
        this.#core.observeTerm(message.term);
        this.#snapshotSender.onReply(from, message);
        return;
      case 'timeout-now':
        if (
          message.term === this.#core.term &&
          this.#core.state === 'follower' &&
          !this.#applier.isInstalling
        )
          this.#elections.onTimeoutNow();
        return;
    }
  }

  /** Sends the messages and starts the fsync for this turn. */
  flush(): void {
    if (this.#core.state === 'stopped') return;
    this.#reads.flush();
    this.#replication.flush();
    this.#core.wal.flush();
    if (this.#core.state !== 'starting') this.#assertConsistent();
  }

  /** What holds between any two turns. */
  #assertConsistent(): void {
    const core = this.#core;
    const { state, commitIndex } = core;
    const { baseIndex, lastIndex } = core.log;
    const { snapshot, appliedIndex, isInstalling } = this.#applier;
    core.assert(baseIndex <= snapshot.index, 'a snapshot covers the compacted entries');
    core.assert(snapshot.index <= appliedIndex, 'snapshot index <= applied index');
    core.assert(appliedIndex <= commitIndex, 'applied index <= commit index');
    core.assert(commitIndex <= lastIndex, 'commit index <= last index');
    core.assert(core.wal.durableIndex <= lastIndex, 'durable index <= last index');
    core.assert(state === 'follower' || !isInstalling, 'only a follower installs a snapshot');
    if (state === 'leader') core.assert(core.vote === core.env.id, 'a leader has voted for itself');
    else core.assert(this.#reads.pendingCount === 0, 'reads wait only on a leader');
  }

  // ---- requests ---------------------------------------------------------------------------------

  /** On the leader: appends a command. `GroupOwner.onApplied` is called if it commits. */
  propose(command: Uint8Array): void {
    this.#core.assert(this.isLeader, 'only a leader proposes');
    this.#core.appendEntry({ term: this.#core.term, kind: ENTRY.command, data: command });
  }

  /** Calls back once the state machine reflects everything committed before this call. */
  read(done: ReadDone): void {
    this.#reads.read(done);
  }

  changeMember(change: MemberChange, done: (outcome: ChangeOutcome) => void): void {
    this.#membership.changeMember(change, done);
  }

  transferLeadership(to?: NodeId): boolean {
    return this.#transfer.start(to);
  }

  openSnapshot(): CheckpointSource | null {
    return this.#applier.openSnapshot();
  }

  appliedSince(index: number): readonly Applied[] | null {
    return this.#applier.appliedSince(index);
  }

  // ---- status -----------------------------------------------------------------------------------

  get isRunning(): boolean {
    return this.#core.isRunning;
  }

  /** The latest configuration in this node's log, committed or not. */
  get membership(): Members {
    return this.#core.members.latest;
  }

  stableMembers(): ReturnType<Membership['stableMembers']> {
    return this.#membership.stableMembers();
  }

  get isTransferringLeadership(): boolean {
    return this.#transfer.isInProgress;
  }

  get leaseRemainingMs(): number {
    return this.#reads.leaseRemainingMs;
  }

  /** The number of entries not yet applied. */
  get pendingCount(): number {
    return this.#core.log.lastIndex - this.#applier.appliedIndex;
  }

  get isLeader(): boolean {
    return this.#core.state === 'leader';
  }

  /** The leader to redirect clients to. Empty unless this node has heard from one recently. */
  get leaderId(): NodeId {
    return this.#core.hasRecentLeader() ? this.#core.leader : '';
  }

  get currentTerm(): number {
    return this.#core.term;
  }

  get lastApplied(): number {
    return this.#applier.appliedIndex;
  }

  /** The state machine holds only a part of a snapshot, and must not be read. */
  get isLoadingSnapshot(): boolean {
    return this.#applier.isLoading;
  }

  /** What the invariants in `../invariants` read. */
  inspect(): MemberState {
    return {
      id: this.#core.env.id,
      group: this,
      isLeader: this.isLeader,
      members: this.#core.members.latest,
      membersIndex: this.#core.members.latestIndex,
      term: this.#core.term,
      vote: this.#core.vote,
      isHardStateDurable: this.#core.wal.hardStateDurable,
      durableIndex: this.#core.wal.durableIndex,
      matchIndex: this.#follower.matchIndex,
      snapshotIndex: this.#applier.snapshot.index,
      commitIndex: this.#core.commitIndex,
      appliedIndex: this.#applier.mayApply() ? this.#applier.appliedIndex : null,
    };
  }

  /** For how much longer this node will deny its vote after hearing from a leader, by its own clock. */
  get stickinessRemainingMs(): number {
    return this.#core.leaderContactMs + this.#core.config.electionMinMs - this.#core.env.monotonic();
  }

  role(): string {
    if (this.#core.state === 'pre-candidate') return 'candidate';
    return this.#core.state === 'starting' ? 'follower' : this.#core.state;
  }

  status(): Readonly<Record<string, string | number | boolean | null>> {
    return {
      role: this.role(),
      term: this.#core.term,
      leader: this.#core.leader === '' ? null : this.#core.leader,
      commitIndex: this.#core.commitIndex,
      appliedIndex: this.#applier.appliedIndex,
      lastIndex: this.#core.log.lastIndex,
      durableIndex: this.#core.wal.durableIndex,
      snapshotIndex: this.#applier.snapshot.index,
      members: this.#core.members.latest.voters.join(' '),
    };
  }
}
