/**
 * Applies committed entries to the state machine in log order and notifies the owner. Periodically takes a
 * snapshot and compacts the log (paper, section 7).
 */
import { type CheckpointSource, Checkpoints } from '../../../src/index.ts';
import type { RaftCore } from './core.ts';
import { ENTRY } from './entry.ts';
import { NO_SNAPSHOT, type Snapshot, snapshotHeader } from './snapshot.ts';

/** An applied command and its log index. */
export interface Applied {
  readonly index: number;
  readonly command: Uint8Array;
}

/** Estimated size of an entry, excluding its command. */
const ENTRY_OVERHEAD_BYTES = 8;
/** No snapshot is taken until the log since the last one has reached this fraction of the state's size. */
const MIN_LOG_TO_STATE_RATIO = 0.25;
/** After less log than this, a snapshot takes a few writes, and need not wait for the node's turn. */
const STAGGER_BYTES_MIN = 128 << 10;

export interface ApplierEvents {
  onBatchApplied(): void;
  /** The index after which the slowest live follower still needs entries; infinite if there is none. */
  slowestFollowerIndex(): number;
}

export class Applier {
  readonly checkpoints: Checkpoints;
  /** The last durable snapshot. */
  snapshot: Snapshot = NO_SNAPSHOT;
  appliedIndex = 0;
  /** A snapshot from the leader is being verified and loaded. No entries can be applied until it is done. */
  isInstalling = false;
  /** The second half of an installation: the state machine has been cleared, and is being restored. */
  isLoading = false;
  protected readonly core: RaftCore;
  readonly #events: ApplierEvents;
  /** Log bytes applied since the last snapshot started. */
  #bytesSinceSnapshot = 0;
  /** The index for which a due snapshot waits; null if none is due. */
  #turnIndex: number | null = null;
  /** A timer is pending that will apply the next batch. */
  #isApplyScheduled = false;

  constructor(core: RaftCore, events: ApplierEvents) {
    this.core = core;
    this.#events = events;
    this.checkpoints = new Checkpoints(core.env, {
      name: 'snapshot',
      isPaced: true,
      onDiskError: (operation, error) => core.onDiskError(operation, error),
    });
  }

  advanceCommit(index: number): void {
    if (index <= this.core.commitIndex) return;
    if (index > this.core.log.lastIndex)
      this.core.invariantViolated(
        `commit index ${index} would be past the log's end, ${this.core.log.lastIndex}`,
      );
    this.core.commitIndex = index;
    if (!this.core.isBootstrapRecorded) {
      this.core.isBootstrapRecorded = true;
      this.core.saveHardState();
    }
    if (!this.#isApplyScheduled) this.#apply();
  }

  /**
   * Applies one batch, then yields so that the node can handle messages and send heartbeats. The backlog can
   * be large after a restart.
   */
  #apply(): void {
    this.core.assert(!this.isInstalling, 'nothing is applied while a snapshot is installed');
    const end = Math.min(this.core.commitIndex, this.appliedIndex + this.core.config.applyEntries);
    while (this.appliedIndex < end) this.applyNext();
    this.#isApplyScheduled = !this.hasAppliedAll;
    if (this.#isApplyScheduled) this.core.env.after(0, this.#applyMore);
    this.#events.onBatchApplied();
  }

  readonly #applyMore = (): void => {
    this.#isApplyScheduled = false;
    if (this.mayApply()) this.#apply();
  };

  /** False once the node has stopped, and while it installs a snapshot. */
  mayApply(): boolean {
    return !this.isInstalling && this.core.state !== 'stopped';
  }

  /** The applied index has reached the commit index. */
  get hasAppliedAll(): boolean {
    return this.appliedIndex >= this.core.commitIndex;
  }

  protected applyNext(): void {
    const index = this.appliedIndex + 1;
    if (index > this.core.commitIndex)
      this.core.invariantViolated(`uncommitted entry ${index} would be applied`);
    const { kind, data } = this.core.log.at(index);
    this.appliedIndex = index;
    this.#bytesSinceSnapshot += data.length + ENTRY_OVERHEAD_BYTES;
    if (kind === ENTRY.command) this.core.owner.onApplied(data, this.core.machine.apply(data, index), index);
    if (this.isSnapshotDue(index)) this.takeSnapshot(index);
  }

  // ---- snapshots --------------------------------------------------------------------------------

  /**
   * Scaling the threshold with the state keeps the amortized snapshot cost per entry constant, and limits
   * replay after a restart to a fraction of the state's size.
   */
  protected isSnapshotDue(index: number): boolean {
    const { snapshotEntries, snapshotBytes } = this.core.config;
    const isOverThreshold =
      index - this.snapshot.index >= snapshotEntries || this.#bytesSinceSnapshot >= snapshotBytes;
    if (!isOverThreshold || this.checkpoints.isSaving) return false;
    if (this.#bytesSinceSnapshot < this.core.machine.sizeBytes * MIN_LOG_TO_STATE_RATIO) return false;
    this.#turnIndex ??= this.#bytesSinceSnapshot < STAGGER_BYTES_MIN ? index : this.#nextTurn(index);
    return index >= this.#turnIndex;
  }

  /**
   * All nodes apply the same log, so their snapshots fall due together and would slow every quorum. Instead
   * the voters take turns along the log, which delays a snapshot by less than half its interval. The length
   * of a turn is a power of two, so that nodes with slightly different intervals agree on it.
   */
  #nextTurn(index: number): number {
    const { voters } = this.core.members.at(index);
    const rank = voters.indexOf(this.core.env.id);
    if (rank < 0 || voters.length === 1) return index;
    let turn = 1;
    while (4 * turn * voters.length <= index - this.snapshot.index) turn *= 2;
    const round = turn * voters.length;
    return Math.ceil((index - rank * turn) / round) * round + rank * turn;
  }

  /** Saves the state as of `index` in the background, while later entries are applied. */
  protected takeSnapshot(index: number): void {
    this.core.assert(index === this.appliedIndex, 'a snapshot is taken at the applied index');
    this.core.assert(index > this.snapshot.index, 'a snapshot is newer than the previous one');
    const snapshot = { index, term: this.core.log.termAt(index), members: this.core.members.at(index) };
    const capture = this.core.machine.capture(index, this.checkpoints.since);
    this.#bytesSinceSnapshot = 0;
    this.#turnIndex = null;
    this.checkpoints.save({ number: index, header: snapshotHeader(snapshot), capture }, () => {
      // A newer snapshot from the leader may have been installed in the meantime.
      if (index <= this.snapshot.index) return;
      this.snapshot = snapshot;
      this.core.env.log({ name: 'snapshot-taken', index, bytes: this.checkpoints.current!.bytes });
      this.core.compactTo(this.#compactionIndex(index));
      this.core.wal.dropUpTo(index);
    });
  }

  /** How far to compact after a snapshot at `index`. Retains trailing entries for lagging followers. */
  #compactionIndex(index: number): number {
    const { trailingEntries, laggingEntries, trailingBytes } = this.core.config;
    const slowest = Math.min(this.appliedIndex, this.#events.slowestFollowerIndex());
    const wanted = Math.min(index - trailingEntries, Math.max(index - laggingEntries, slowest));
    return Math.min(index, Math.max(wanted, this.core.log.indexBefore(trailingBytes)));
  }

  /** Records that the state machine has been restored from this snapshot. */
  resetToSnapshot(snapshot: Snapshot): void {
    this.core.assert(snapshot.index >= this.core.commitIndex, 'the commit index never decreases');
    this.snapshot = snapshot;
    this.#turnIndex = null;
    this.core.commitIndex = snapshot.index;
    this.appliedIndex = snapshot.index;
  }

  // ---- backups ----------------------------------------------------------------------------------

  /** Opens the latest snapshot, which is retained until closed. Null if there is none. */
  openSnapshot(): CheckpointSource | null {
    return this.checkpoints.current === null ? null : this.checkpoints.open();
  }

  /** The commands applied after `index`, or null if some of them have been compacted. */
  appliedSince(index: number): readonly Applied[] | null {
    if (index < this.core.log.baseIndex) return null;
    const commands: Applied[] = [];
    for (let at = index + 1; at <= this.appliedIndex; at++) {
      const { kind, data } = this.core.log.at(at);
      if (kind === ENTRY.command) commands.push({ index: at, command: data });
    }
    return commands;
  }
}
