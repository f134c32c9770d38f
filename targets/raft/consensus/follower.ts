/**
 * The follower's side of log replication: the AppendEntries receiver (paper, section 5.3 and figure 2). A
 * follower acknowledges only durable entries, and commits only entries known to match the leader's log.
 */
import type { NodeId } from '../../../src/index.ts';
import type { Applier } from './apply.ts';
import type { RaftCore } from './core.ts';
import type { Append } from './messages.ts';

export class Follower {
  protected readonly core: RaftCore;
  protected readonly applier: Applier;
  /** The log is known to match the current leader's up to this index. */
  protected matchedIndex = 0;
  /** The latest heartbeat round received from the leader. Replies echo it, for ReadIndex. */
  #round = 0;
  /** Accepted entries are waiting for an fsync before they can be acknowledged. */
  #isAckPending = false;

  constructor(core: RaftCore, applier: Applier) {
    this.core = core;
    this.applier = applier;
  }

  get matchIndex(): number {
    return this.matchedIndex;
  }

  onNewTerm(): void {
    this.matchedIndex = 0;
    this.#round = 0;
    this.#isAckPending = false;
  }

  onAppend(from: NodeId, append: Append): void {
    if (append.term < this.core.term) {
      // The sender may have restarted and lead the current term, whose rounds count from 0 again. It would
      // take the round of this old append for a confirmation of its leadership.
      this.#rejectAppend(from, { ...append, round: 0 });
      return;
    }
    this.core.follow(from);
    if (this.applier.isInstalling) {
      // Reply to heartbeats, but accept no entries until the snapshot is loaded.
      this.#round = append.round;
      this.#acknowledge();
    } else if (this.#hasEntry(append.prevIndex, append.prevTerm)) {
      this.#appendMissing(append);
      this.#onMatched(append);
    } else this.onMismatch(from, append);
  }

  protected onMismatch(from: NodeId, append: Append): void {
    this.#rejectAppend(from, append);
  }

  /**
   * Rejects with a conflict hint. Local entries with a term above `prevTerm` cannot match, so it skips them.
   */
  #rejectAppend(to: NodeId, { prevIndex, prevTerm, round }: Append): void {
    const hintIndex = this.core.log.lastIndexWithin(prevIndex, prevTerm);
    this.core.sendWhenDurable(to, {
      kind: 'append-reply',
      term: this.core.term,
      ok: false,
      index: prevIndex,
      hintIndex,
      hintTerm: this.core.log.termAt(hintIndex),
      round,
    });
  }

  /**
   * Appends the missing entries. Truncates only on a real conflict: the message may be a delayed duplicate,
   * and the entries that follow it may already be acknowledged.
   */
  #appendMissing({ prevIndex, entries }: Append): void {
    let at = 0;
    while (at < entries.length && this.#hasEntry(prevIndex + 1 + at, entries[at]!.term)) at++;
    if (at === entries.length) return;
    if (prevIndex + at < this.core.log.lastIndex) {
      this.core.truncateAfter(prevIndex + at);
      this.matchedIndex = Math.min(this.matchedIndex, prevIndex + at);
    }
    for (; at < entries.length; at++) this.core.appendEntry(entries[at]!);
  }

  /** Committed entries match by definition, even if they have been compacted. */
  #hasEntry(index: number, term: number): boolean {
    const { log, commitIndex } = this.core;
    const isSame = log.has(index) && log.termAt(index) === term;
    if (!isSame && index <= commitIndex && index > log.baseIndex)
      this.core.invariantViolated(
        `committed entry ${index} is of term ${log.termAt(index)} here, and of ${term} there`,
      );
    return isSame || index <= commitIndex;
  }

  /** The logs match up to the message's last entry. A stale tail may follow it, so commit no further. */
  #onMatched({ prevIndex, entries, commitIndex, round }: Append): void {
    const last = prevIndex + entries.length;
    this.core.assert(last <= this.core.log.lastIndex, 'an accepted append is in the log');
    if (last > this.matchedIndex) this.matchedIndex = last;
    this.applier.advanceCommit(Math.min(commitIndex, last));
    const isNewRound = round > this.#round;
    this.#round = round;
    this.#isAckPending = this.#ackIndex() < this.matchedIndex;
    // Heartbeats and ReadIndex rounds must not wait for a slow disk: reply now with the durable index.
    if (entries.length === 0 || isNewRound || this.#ackIndex() >= last) this.#acknowledge();
  }

  /** The log matches the leader's up to the snapshot's index, which this node has committed. */
  onSnapshotCovered(index: number): void {
    this.core.assert(index <= this.core.commitIndex, 'a snapshot is skipped only if it is committed here');
    this.matchedIndex = Math.max(this.matchedIndex, index);
    this.#acknowledge();
  }

  /** The acknowledgement follows once the new log is durable. */
  onSnapshotInstalled(index: number): void {
    this.matchedIndex = Math.max(this.matchedIndex, index);
    this.#isAckPending = true;
  }

  /** The highest index that both matches the leader's log and is durable. */
  #ackIndex(): number {
    return Math.min(this.matchedIndex, this.core.wal.durableIndex);
  }

  #acknowledge(): void {
    this.core.assert(this.core.state === 'follower', 'only a follower acknowledges');
    this.core.assert(this.matchedIndex <= this.core.log.lastIndex, 'only entries of the log are matched');
    this.core.sendWhenDurable(this.core.leader, {
      kind: 'append-reply',
      term: this.core.term,
      ok: true,
      index: this.#ackIndex(),
      hintIndex: 0,
      hintTerm: 0,
      round: this.#round,
    });
  }

  onSynced(): void {
    if (!this.#isAckPending || this.core.state !== 'follower' || this.core.leader === '') return;
    this.#acknowledge();
    this.#isAckPending = this.#ackIndex() < this.matchedIndex;
  }
}
