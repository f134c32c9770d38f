/**
 * Linearizable reads without a log entry, using ReadIndex (thesis, section 6.4). The leader records its
 * commit index, confirms its leadership with a heartbeat round, and serves the read once it has applied that
 * index. All waiting reads share one round; reads that arrive during it share the next.
 *
 * Lease reads (thesis, section 6.4.1) skip the round. A majority that confirmed a round grants no votes for
 * an election timeout (`RaftCore.hasRecentLeader`), so no other leader can commit in that time. This is safe
 * as long as clock rates differ by at most `clockDriftRatio`. Leases use the monotonic clock, because the
 * wall clock can jump.
 */
import type { Applier } from './apply.ts';
import type { RaftCore } from './core.ts';
import type { Replication } from './replication.ts';
import type { ProgressTracker } from './tracker.ts';

/** Called with true when the state machine can be read, or with false if this node does not lead. */
export type ReadDone = (isReadable: boolean) => void;

interface Round {
  readonly number: number;
  readonly startedMs: number;
}

export interface ReadsOptions {
  readonly tracker: ProgressTracker;
  readonly applier: Applier;
  readonly replication: Replication;
}

export class Reads {
  protected readonly core: RaftCore;
  readonly #tracker: ProgressTracker;
  readonly #applier: Applier;
  readonly #replication: Replication;
  #waiting: ReadDone[] = [];
  /** The reads waiting on the round in flight, that round's number, and their read index. */
  #confirming: ReadDone[] = [];
  #readRound = 0;
  #readIndex = 0;
  /** Rounds not yet confirmed by a quorum, oldest first. */
  #rounds: Round[] = [];
  #leaseUntilMs = Number.NEGATIVE_INFINITY;
  /** Set when a leadership transfer starts; disables lease reads for the rest of the term. */
  #isLeaseDisabled = false;

  constructor(core: RaftCore, { tracker, applier, replication }: ReadsOptions) {
    this.core = core;
    this.#tracker = tracker;
    this.#applier = applier;
    this.#replication = replication;
  }

  /** Calls back once the state machine reflects everything committed before this call. */
  read(done: ReadDone): void {
    if (this.core.state !== 'leader') done(false);
    else if (this.#hasLease() && this.#applier.hasAppliedAll) done(true);
    else this.#waiting.push(done);
  }

  get pendingCount(): number {
    return this.#waiting.length + this.#confirming.length;
  }

  flush(): void {
    if (this.#waiting.length > 0 && this.#confirming.length === 0 && this.#replication.hasCommittedInTerm())
      this.#startReadIndex();
  }

  #startReadIndex(): void {
    this.#confirming = this.#waiting;
    this.#waiting = [];
    this.#readIndex = this.core.commitIndex;
    this.core.assert(
      this.core.log.termAt(this.#readIndex) === this.core.term,
      'the read index is an entry of the current term',
    );
    this.#tracker.startHeartbeatRound();
    this.#readRound = this.#tracker.round;
    this.onRoundConfirmed();
  }

  onRoundStarted(number: number): void {
    this.#rounds.push({ number, startedMs: this.leaseClockMs() });
  }

  onRoundConfirmed(): void {
    this.#extendLease();
    if (this.#confirming.length === 0 || !this.isLeadershipConfirmed(this.#readRound)) return;
    if (this.#applier.appliedIndex < this.#readIndex) return;
    this.core.assert(this.core.state === 'leader', 'only a leader serves reads');
    this.core.assert(this.#tracker.confirmedRound() >= this.#readRound, 'a quorum confirms each read');
    const reads = this.#confirming;
    this.#confirming = [];
    for (const done of reads) done(true);
  }

  onBatchApplied(): void {
    if (this.#confirming.length > 0) this.onRoundConfirmed();
  }

  /** A quorum has replied to a heartbeat sent after the reads arrived. */
  protected isLeadershipConfirmed(round: number): boolean {
    return this.#tracker.confirmedRound() >= round;
  }

  onNewTerm(): void {
    this.#rounds = [];
    this.#leaseUntilMs = Number.NEGATIVE_INFINITY;
    this.#isLeaseDisabled = false;
  }

  onLeadershipLost(): void {
    const reads = [...this.#confirming, ...this.#waiting];
    this.#confirming = [];
    this.#waiting = [];
    for (const done of reads) done(false);
  }

  // ---- the lease --------------------------------------------------------------------------------

  #hasLease(): boolean {
    if (!this.core.config.leaseReads || this.#isLeaseDisabled) return false;
    return this.leaseClockMs() < this.#leaseUntilMs && this.#replication.hasCommittedInTerm();
  }

  /** For how much longer this node would serve reads without contacting a quorum, by its own clock. */
  get leaseRemainingMs(): number {
    return this.#hasLease() ? this.#leaseUntilMs - this.leaseClockMs() : 0;
  }

  protected leaseClockMs(): number {
    return this.core.env.monotonic();
  }

  #extendLease(): void {
    const confirmed = this.#tracker.confirmedRound();
    while (this.#rounds.length > 0 && this.#rounds[0]!.number <= confirmed)
      this.#leaseUntilMs = this.leaseStartMs(this.#rounds.shift()!) + this.leaseMs();
  }

  /** A follower's promise starts when the heartbeat arrives, however long its reply then takes. */
  protected leaseStartMs(round: Round): number {
    return round.startedMs;
  }

  /** The minimum election timeout, reduced by the allowed clock drift. */
  protected leaseMs(): number {
    return this.core.config.electionMinMs * (1 - this.core.config.clockDriftRatio);
  }

  /** The transferee can be elected before the lease expires, so reads must use ReadIndex from now on. */
  disableLease(): void {
    this.#isLeaseDisabled = true;
  }
}
