/**
 * Every constant of the protocol in one record, so that a test can shrink them and a reader can find them.
 * Timeouts follow the rule of the Raft paper, section 5.6: a round trip and a sync take far less than an
 * election timeout, and an election timeout far less than the time between failures.
 */
export interface RaftConfig {
  /** Election timeouts are drawn from this range. */
  readonly electionMinMs: number;
  readonly electionMaxMs: number;
  readonly heartbeatMs: number;
  /** A leader that has not heard from a majority for this long steps down. */
  readonly quorumMs: number;
  /** Entries in one append, and their bytes. */
  readonly batchEntries: number;
  readonly batchBytes: number;
  /** Appends under way to one follower; where all are full, as many as have so many entries together. */
  readonly inflightAppends: number;
  readonly inflightEntries: number;
  /** Entries that may wait for their commit; more requests than that are refused. */
  readonly pendingEntries: number;
  /** Entries that are applied in one go. */
  readonly applyEntries: number;
  /** A snapshot is due after so many entries, at the earliest; see `Commits.isSnapshotDue`. */
  readonly snapshotEntries: number;
  /** Or after so many bytes of them: an entry may be a large batch. */
  readonly snapshotBytes: number;
  /** So many entries before a snapshot stay in the log, for followers that lag a little. */
  readonly trailingEntries: number;
  /** So many at the most, where a member that answers is further behind, or takes in a snapshot. */
  readonly laggingEntries: number;
  /** What stays has no more bytes than this, whoever may want it. */
  readonly trailingBytes: number;
  /** A snapshot travels in pieces of this size, so many of them under way. */
  readonly chunkBytes: number;
  readonly inflightChunks: number;
  /** The log lies in files of about this size. */
  readonly segmentBytes: number;
  /** Reads need no round of messages while the leader holds a lease. */
  readonly leaseReads: boolean;
  /** No two clocks of the group may run apart by more than this part of the time: what leases rely on. */
  readonly clockDriftRatio: number;
}

export const CONFIG: RaftConfig = {
  electionMinMs: 300,
  electionMaxMs: 600,
  heartbeatMs: 100,
  quorumMs: 1000,
  batchEntries: 256,
  batchBytes: 1_048_576,
  inflightAppends: 8,
  inflightEntries: 2048,
  pendingEntries: 8192,
  applyEntries: 1000,
  snapshotEntries: 25_000,
  snapshotBytes: 16 << 20,
  trailingEntries: 10_000,
  laggingEntries: 250_000,
  trailingBytes: 64 << 20,
  chunkBytes: 65_536,
  inflightChunks: 16,
  segmentBytes: 16_777_216,
  leaseReads: false,
  clockDriftRatio: 0.1,
};
