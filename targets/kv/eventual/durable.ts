/**
 * What a replica remembers: its keys, and what the layers above must know besides. Every change is a record
 * in the journal; now and then a checkpoint takes the place of the older ones.
 *
 * The lowest layer of a replica, which is one object made of layers, each a class that extends the one
 * below it: durable → core → streams → writes → reads → comparisons → replica.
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
import { type KvSettings, settingsOf } from '../settings.ts';
import { PART, Snapshot } from './snapshot.ts';
import { ONE_KEY, Store } from './store.ts';

/** Kinds of records in the journal. */
export const RECORD = {
  /** Keys with new states. */
  states: 0,
  /** A batch of another node's stream. */
  batch: 1,
  /** Another node's stream has become whole. */
  whole: 2,
  /** Members have come or gone. */
  ring: 3,
  /** All keys of a partition are gone. */
  dropped: 4,
  /** Deleted keys are forgotten. */
  forgotten: 5,
} as const;

export abstract class Durable implements StateOwner {
  protected readonly env: Env<Message>;
  protected readonly settings: KvSettings;
  protected readonly store = new Store();
  protected readonly journal: DurableState;
  protected isRunning = false;
  readonly #reader = new Reader(new Uint8Array(0));

  constructor(env: Env<Message>) {
    this.env = env;
    this.settings = settingsOf(env);
    const { segmentBytes } = this.settings;
    this.journal = new DurableState(env, { name: 'eventual', segmentBytes, owner: this });
  }

  start(): void {
    this.journal.recover(() => {
      this.isRunning = true;
      this.env.log({ name: 'recovered', keys: this.store.size });
      this.onRecovered();
    });
  }

  protected abstract onRecovered(): void;

  endTurn(): void {
    if (this.isRunning) this.journal.flush();
  }

  /** What waits for the disk goes out when the turn ends. */
  onDurable(): void {}

  /** Fail-stop: silent from now on. A restart reads what is really there. */
  onDiskError(operation: string, error: DiskError): void {
    this.env.log({ name: 'disk-failed', operation, error });
    this.isRunning = false;
  }

  // ---- changes ----------------------------------------------------------------------------------

  readRecord(from: Reader, position: number): void {
    this.recoverRecord(from.u8(), from, position);
  }

  /** Does again what was done when the record was written. */
  protected recoverRecord(_kind: number, from: Reader, position: number): void {
    this.mergeRecords(from.rest(), position);
  }

  /** Merges keys with their states into what is there. */
  protected abstract mergeRecords(records: Uint8Array, position: number): void;

  // ---- checkpoints ------------------------------------------------------------------------------

  /** What the layers know besides the keys, as of now. */
  protected abstract writeHeader(to: Writer): void;
  protected abstract readHeader(from: Reader): void;

  capture(since: number): Capture {
    const header = new Writer(256).u8(PART.header);
    this.writeHeader(header);
    return new Snapshot(this.store, { header: header.bytesCopy(), since });
  }

  restore(part: Uint8Array): void {
    const from = this.#reader.reset(part);
    const kind = from.u8();
    if (kind === PART.header) this.readHeader(from);
    else if (kind === PART.removals) this.#restoreRemovals(from);
    else this.mergeRecords(part.subarray(from.offset), 0);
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
