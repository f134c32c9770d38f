/**
 * Linearizable reads without a log entry, using ReadIndex (thesis, section 6.4). The leader records its
 * commit index, confirms its leadership with a heartbeat round, and serves the read once it has applied that
 * index. All waiting reads share one round; reads that arrive during it share the next.
 *
 * Lease reads (thesis, section 6.4.1) skip the round. A majority that confirmed a round grants no votes for
 * an election timeout (`Elections.hasRecentLeader`), so no other leader can commit in that time. This is safe
 * as long as clock rates differ by at most `clockDriftRatio`. Leases use the monotonic clock, because the
 * wall clock can jump.
 */
import { Replication } from './replication.ts';

/** Called with true when the state machine can be read, or with false if leadership was lost. */
export type ReadDone = (isReadable: boolean) => void;

interface Round {
  readonly number: number;
  readonly startedMs: number;
}

export abstract class Reads extends Replication {
  #waiting: ReadDone[] = [];
  /** The reads waiting on the round in flight, that round's number, and their read index. */
  #confirming: ReadDone[] = [];
  #readRound = 0;
  #readIndex = 0;
  /** Rounds not yet confirmed by a quorum, oldest first. */
  #rounds: Round[] = [];
  protected leaseUntilMs = Number.NEGATIVE_INFINITY;
  /** Set when a leadership transfer starts; disables lease reads for the rest of the term. */
  #isLeaseDisabled = false;

  /** Calls back once the state machine reflects everything committed before this call. */
  read(done: ReadDone): void {
    if (this.hasLease() && this.hasAppliedAll) done(true);
    else this.#waiting.push(done);
  }

  protected hasLease(): boolean {
    if (!this.config.leaseReads || this.#isLeaseDisabled) return false;
    return this.leaseClockMs() < this.leaseUntilMs && this.hasCommittedInTerm();
  }

  protected leaseClockMs(): number {
    return this.env.monotonic();
  }

  protected override flush(): void {
    if (this.#waiting.length > 0 && this.#confirming.length === 0 && this.hasCommittedInTerm())
      this.#startReadIndex();
    super.flush();
  }

  /**
   * A new leader holds all committed entries, but does not know the commit index until it commits an entry in
   * its own term (paper, section 8).
   */
  protected hasCommittedInTerm(): boolean {
    return this.state === 'leader' && this.commitIndex >= this.termStartIndex;
  }

  #startReadIndex(): void {
    this.#confirming = this.#waiting;
    this.#waiting = [];
    this.#readIndex = this.commitIndex;
    this.startHeartbeatRound();
    this.#readRound = this.round;
    this.onRoundConfirmed();
  }

  protected override startHeartbeatRound(): void {
    super.startHeartbeatRound();
    this.#rounds.push({ number: this.round, startedMs: this.leaseClockMs() });
  }

  protected override onRoundConfirmed(): void {
    this.#extendLease();
    if (this.#confirming.length === 0 || !this.isLeadershipConfirmed(this.#readRound)) return;
    if (this.appliedIndex < this.#readIndex) return;
    const reads = this.#confirming;
    this.#confirming = [];
    for (const done of reads) done(true);
  }

  protected override onBatchApplied(): void {
    super.onBatchApplied();
    if (this.#confirming.length > 0) this.onRoundConfirmed();
  }

  #extendLease(): void {
    const confirmed = this.confirmedRound();
    while (this.#rounds.length > 0 && this.#rounds[0]!.number <= confirmed)
      this.leaseUntilMs = this.leaseStartMs(this.#rounds.shift()!) + this.leaseMs();
  }

  /** A follower's promise starts when the heartbeat arrives, however long its reply then takes. */
  protected leaseStartMs(round: Round): number {
    return round.startedMs;
  }

  /** The minimum election timeout, reduced by the allowed clock drift. */
  protected leaseMs(): number {
    return this.config.electionMinMs * (1 - this.config.clockDriftRatio);
  }

  /** A quorum has replied to a heartbeat sent after the reads arrived. */
  protected isLeadershipConfirmed(round: number): boolean {
    return this.confirmedRound() >= round;
  }

  protected override onNewTerm(): void {
    super.onNewTerm();
    this.#rounds = [];
    this.leaseUntilMs = Number.NEGATIVE_INFINITY;
    this.#isLeaseDisabled = false;
  }

  /** The transferee can be elected before the lease expires, so reads must use ReadIndex from now on. */
  protected disableLease(): void {
    this.#isLeaseDisabled = true;
  }

  protected override onLeadershipLost(): void {
    super.onLeadershipLost();
    const reads = [...this.#confirming, ...this.#waiting];
    this.#confirming = [];
    this.#waiting = [];
    for (const done of reads) done(false);
  }
}
