/** Restores a node from its snapshot and write-ahead log. */
import { CorruptFileError } from '../../../src/index.ts';
import type { Applier } from './apply.ts';
import type { RaftCore } from './core.ts';
import type { Entry } from './entry.ts';
import { RecoveredLog } from './recovered-log.ts';
import { type Snapshot, snapshotOf } from './snapshot.ts';

export class Recovery {
  readonly #core: RaftCore;
  readonly #applier: Applier;

  constructor(core: RaftCore, applier: Applier) {
    this.#core = core;
    this.#applier = applier;
  }

  start(): void {
    this.#applier.checkpoints.load(
      (part) => this.#core.machine.restore(part),
      (checkpoint) => {
        if (checkpoint !== null) {
          const snapshot = snapshotOf(checkpoint);
          this.#applier.resetToSnapshot(snapshot);
          this.#core.members.reset(snapshot.index, snapshot.members);
          this.#core.recovered = new RecoveredLog(snapshot.index);
        }
        this.#core.wal.recover(() => this.#recoverLog());
      },
    );
  }

  #recoverLog(): void {
    const { snapshot } = this.#applier;
    const { log } = this.#core;
    const { state, first } = this.#core.recovered;
    if (snapshot.index > 0 && this.#core.wal.isNew)
      throw new CorruptFileError('the log is missing beside a snapshot');
    if (first > snapshot.index + 1)
      throw new CorruptFileError(
        `the log begins with entry ${first}, the snapshot ends at ${snapshot.index}`,
      );
    // A snapshot can become durable before its term does. The node has sent nothing in that term yet.
    this.#core.term = Math.max(state.term, snapshot.term);
    this.#core.vote = this.#core.term === state.term ? state.vote : '';
    this.#core.isBootstrapRecorded = state.isBootstrapped || snapshot.index > 0;
    log.reset(snapshot.index, snapshot.term);
    for (const entry of this.entriesAfter(snapshot)) {
      log.append(entry);
      this.#core.members.append(log.lastIndex, entry);
    }
    // The node crashed after installing a snapshot but before resetting its log.
    if (!this.#core.recovered.reaches(snapshot)) this.#core.wal.reset(snapshot.index);
    this.#core.recovered = new RecoveredLog();
    const entries = log.lastIndex - log.baseIndex;
    this.#core.env.log({ name: 'recovered', term: this.#core.term, snapshotIndex: snapshot.index, entries });
    this.#core.startAsFollower();
  }

  /** Keeps every entry after the snapshot, committed or not: any of them may have been acknowledged. */
  protected entriesAfter(snapshot: Snapshot): readonly Entry[] {
    const { recovered } = this.#core;
    return recovered.reaches(snapshot) ? recovered.entries.slice(snapshot.index + 1 - recovered.first) : [];
  }
}
