/**
 * A replica's persistent state. Every change is a journal record, and periodic checkpoints replace the older
 * records.
 */
import {
  type Capture,
  type DiskError,
  DurableState,
  type Env,
  Reader,
  type StateOwner,
  Writer,
} from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';
import { PART, Snapshot } from './snapshot.ts';
import { ONE_KEY, Store } from './store.ts';

/** Journal record kinds. */
export const RECORD = {
  /** New key states. */
  states: 0,
  /** A batch from a peer's replication stream. */
  batch: 1,
  /** Anti-entropy has closed the gap before a peer's stream. */
  inSync: 2,
  /** A membership change. */
  ring: 3,
  /** A partition was dropped. */
  dropped: 4,
  /** Tombstones were purged. */
  purged: 5,
} as const;

/** Interprets what is read back from the disk, and supplies the state other than the keys. */
export interface StorageOwner {
  /** Redoes the change that a journal record describes. */
  recoverRecord(kind: number, from: Reader, position: number): void;
  /** Merges key states into the store. */
  mergeRecords(records: Uint8Array, position: number): void;
  writeHeader(to: Writer): void;
  readHeader(from: Reader): void;
}

export class ReplicaStorage implements StateOwner {
  readonly store: Store;
  readonly journal: DurableState;
  readonly #env: Env<Message>;
  readonly #owner: StorageOwner;
  readonly #reader = new Reader(new Uint8Array(0));
  #isRunning = false;

  constructor(env: Env<Message>, owner: StorageOwner) {
    this.#env = env;
    this.#owner = owner;
    const { segmentBytes, loadFactor } = settingsOf(env);
    this.store = new Store(loadFactor);
    this.journal = new DurableState(env, { name: 'eventual', segmentBytes, owner: this });
  }

  /** True from the end of recovery until a disk error. */
  get isRunning(): boolean {
    return this.#isRunning;
  }

  recover(done: () => void): void {
    this.journal.recover(() => {
      this.#isRunning = true;
      this.#env.log({ name: 'recovered', keys: this.store.size });
      done();
    });
  }

  /** Nothing to do: messages waiting for the fsync are sent at the end of the turn. */
  onDurable(): void {}

  /** Fail-stop: the node sends nothing more. A restart recovers whatever reached the disk. */
  onDiskError(operation: string, error: DiskError): void {
    this.#env.log({ name: 'disk-failed', operation, error });
    this.#isRunning = false;
  }

  readRecord(from: Reader, position: number): void {
    this.#owner.recoverRecord(from.u8(), from, position);
  }

  // ---- checkpoints ------------------------------------------------------------------------------

  capture(since: number): Capture {
    const header = new Writer(256).u8(PART.header);
    this.#owner.writeHeader(header);
    return new Snapshot(this.store, { header: header.bytesCopy(), since });
  }

  restore(part: Uint8Array): void {
    const from = this.#reader.reset(part);
    const kind = from.u8();
    if (kind === PART.header) this.#owner.readHeader(from);
    else if (kind === PART.removals) this.#restoreRemovals(from);
    else this.#owner.mergeRecords(part.subarray(from.offset), 0);
  }

  #restoreRemovals(from: Reader): void {
    while (from.remaining > 0) {
      const partition = from.varint() - 1;
      const key = from.string();
      if (partition === ONE_KEY) this.store.remove(key, 0);
      else this.store.drop(partition, 0);
    }
  }
}
