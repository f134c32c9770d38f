/**
 * The receiver of InstallSnapshot (paper, section 7). It writes the chunks to disk, and then replaces the
 * state machine and, unless it matches, the log.
 */
import type { IncomingCheckpoint, NodeId } from '../../../src/index.ts';
import type { Applier } from './apply.ts';
import type { RaftCore } from './core.ts';
import type { Follower } from './follower.ts';
import type { SnapshotChunk } from './messages.ts';
import { type Snapshot, snapshotOf } from './snapshot.ts';

export class SnapshotReceiver {
  readonly #core: RaftCore;
  readonly #applier: Applier;
  readonly #follower: Follower;
  #incoming: IncomingCheckpoint | null = null;

  constructor(core: RaftCore, applier: Applier, follower: Follower) {
    this.#core = core;
    this.#applier = applier;
    this.#follower = follower;
  }

  onChunk(from: NodeId, chunk: SnapshotChunk): void {
    const { term } = this.#core;
    const index = chunk.checkpoint.number;
    if (chunk.term < term) {
      this.#core.sendWhenDurable(from, { kind: 'snapshot-reply', term, index, offset: 0 });
      return;
    }
    this.#core.follow(from);
    if (this.#applier.isInstalling) return;
    if (index <= this.#core.commitIndex) this.#follower.onSnapshotCovered(index);
    else this.#receive(from, chunk);
  }

  #receive(from: NodeId, { checkpoint, offset, data }: SnapshotChunk): void {
    const known = this.#incoming?.checkpoint;
    if (known?.number !== checkpoint.number || known.sum !== checkpoint.sum)
      this.#incoming = this.#applier.checkpoints.receive(checkpoint);
    const incoming = this.#incoming!;
    incoming.write(offset, data);
    const { term } = this.#core;
    this.#core.sendWhenDurable(from, {
      kind: 'snapshot-reply',
      term,
      index: checkpoint.number,
      offset: incoming.received,
    });
    if (incoming.isComplete) this.#adopt(incoming);
  }

  #adopt(incoming: IncomingCheckpoint): void {
    this.#core.assert(!this.#applier.isInstalling, 'one snapshot is installed at a time');
    this.#incoming = null;
    this.#applier.isInstalling = true;
    this.#applier.checkpoints.adopt(incoming, (isAdopted) => {
      if (!isAdopted) this.#applier.isInstalling = false;
      else this.#install();
    });
  }

  #install(): void {
    this.#applier.isLoading = true;
    this.#core.machine.clear();
    this.#applier.checkpoints.load(
      (part) => this.#core.machine.restore(part),
      (checkpoint) => {
        const snapshot = snapshotOf(checkpoint!);
        this.#applier.isInstalling = false;
        this.#applier.isLoading = false;
        this.#applier.resetToSnapshot(snapshot);
        this.#alignLog(snapshot);
        this.#follower.onSnapshotInstalled(snapshot.index);
        this.#core.env.log({ name: 'snapshot-installed', index: snapshot.index, bytes: checkpoint!.bytes });
      },
    );
  }

  /** Keeps the entries after the snapshot if the log matches it; otherwise discards the whole log. */
  #alignLog(snapshot: Snapshot): void {
    const { index, term } = snapshot;
    if (this.#core.log.has(index) && this.#core.log.termAt(index) === term) this.#core.compactTo(index);
    else this.#core.resetLog(snapshot);
    this.#core.wal.dropUpTo(index);
  }
}
