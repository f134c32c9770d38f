/**
 * Point-in-time recovery. Rebuilds a state machine from a full backup and any incremental backups, by
 * restoring the snapshot and replaying the commands.
 */
import { BadInputError } from '../../../src/index.ts';
import type { Applied } from '../consensus/apply.ts';
import type { StateMachine } from '../state-machine.ts';
import { BackupReader, type BackupVisitor, type Extent, unrelated } from './backup-file.ts';

/** Where recovery stops. Defaults to the end of the last backup. */
export interface RestorePoint {
  /** The last log index to apply. */
  readonly index?: number | undefined;
  /** Backups taken after this time, in Unix milliseconds, are skipped. */
  readonly timeMs?: number | undefined;
}

export class Recovery implements BackupVisitor {
  readonly #machine: StateMachine;
  readonly #until: { readonly index: number; readonly timeMs: number };
  #reader = new BackupReader(this);
  /** The last backup that was not skipped. */
  #reached: Extent | null = null;
  /** The last index of all backups so far, and of those that were not skipped. */
  #covered = 0;
  #usable = 0;
  /** The last index that the state machine reflects. */
  #index = 0;
  /** Commands after this index are skipped. */
  #end = 0;

  constructor(machine: StateMachine, { index = Infinity, timeMs = Infinity }: RestorePoint = {}) {
    this.#machine = machine;
    this.#until = { index, timeMs };
  }

  /** Consumes the next chunk. If this throws `BadInputError`, discard the state machine. */
  push(piece: Uint8Array): void {
    this.#reader.push(piece);
  }

  /** Ends one backup; another may follow. Returns the extent recovered so far. */
  end(): Extent {
    this.#reader.end();
    this.#reader = new BackupReader(this);
    this.#index = Math.max(this.#index, this.#end);
    return { ...this.#reached!, index: this.#index };
  }

  /** Call after the last backup. Throws `BadInputError` if they end before the requested index. */
  finish(): void {
    const { index } = this.#until;
    if (index !== Infinity && index > this.#covered)
      throw gap(`the backups end at log entry ${this.#covered}, before index ${index}`);
  }

  onExtent(extent: Extent): void {
    const isLate = extent.timeMs > this.#until.timeMs;
    if (this.#reached === null) this.#onFullBackup(extent, isLate);
    else this.#onIncrementalBackup(extent, this.#reached);
    this.#covered = Math.max(this.#covered, extent.index);
    // Clocks differ between nodes, so a backup that builds on a late one may not look late itself.
    const isSkipped = isLate || extent.since > this.#usable;
    this.#end = isSkipped ? 0 : Math.min(extent.index, this.#until.index);
    if (isSkipped) return;
    this.#reached = extent;
    this.#usable = Math.max(this.#usable, extent.index);
  }

  #onFullBackup({ since, stateIndex }: Extent, isLate: boolean): void {
    if (since > 0) throw gap(`a full backup must come first, but this one starts after entry ${since}`);
    if (isLate || stateIndex > this.#until.index)
      throw gap('the full backup is newer than the restore point: use an earlier one');
    this.#machine.clear();
    this.#index = stateIndex;
  }

  #onIncrementalBackup({ group, since }: Extent, before: Extent): void {
    if (before.group !== group) throw unrelated(group, before.group);
    if (since === 0) throw gap('only the first backup can be a full backup');
    if (since > this.#covered)
      throw gap(`log entries ${this.#covered + 1} to ${since} are missing from the backups`);
  }

  onState(part: Uint8Array): void {
    this.#machine.restore(part);
  }

  onCommand({ index, command }: Applied): void {
    if (index > this.#index && index <= this.#end) this.#machine.apply(command, index);
  }
}

function gap(message: string): BadInputError {
  return new BadInputError('backup-gap', message);
}
