/**
 * The write-behind journal: the latest value of each key that is acknowledged but not yet flushed to its
 * store.
 */
import {
  type Capture,
  type DiskError,
  DurableState,
  type Env,
  Reader,
  type StateOwner,
  Writer,
  wholeCapture,
} from '../../../src/index.ts';
import type { Message } from '../messages.ts';
import { settingsOf } from '../settings.ts';

export interface Unflushed {
  /** The version at which the cache acquired the key. */
  readonly epoch: number;
  /** The number of updates since then. */
  readonly count: number;
  readonly value: Uint8Array | null;
}

export interface UnflushedOwner {
  onDurable(): void;
  onDiskError(operation: string, error: DiskError): void;
}

export class UnflushedKeys implements StateOwner {
  readonly #keys = new Map<string, Unflushed>();
  readonly #state: DurableState;
  readonly #owner: UnflushedOwner;

  constructor(env: Env<Message>, owner: UnflushedOwner) {
    this.#owner = owner;
    const { segmentBytes } = settingsOf(env);
    this.#state = new DurableState(env, { name: 'unflushed', segmentBytes, owner: this });
  }

  recover(done: () => void): void {
    this.#state.recover(done);
  }

  flush(): void {
    this.#state.flush();
  }

  get size(): number {
    return this.#keys.size;
  }

  get position(): number {
    return this.#state.position;
  }

  get durable(): number {
    return this.#state.durable;
  }

  entries(): IterableIterator<[string, Unflushed]> {
    return this.#keys.entries();
  }

  /** Returns the journal position at which the update is durable. */
  set(key: string, unflushed: Unflushed): number {
    this.#keys.set(key, unflushed);
    write(key, unflushed, this.#state.record());
    return this.#state.position;
  }

  /** Call once the store has the key's latest value. */
  remove(key: string): void {
    if (this.#keys.delete(key)) this.#state.record().string(key).varint(0);
  }

  // ---- recovery and checkpoints -----------------------------------------------------------------

  /** Epoch 0 marks a removal. */
  readRecord(from: Reader): void {
    const key = from.string();
    const epoch = from.varint();
    if (epoch === 0) this.#keys.delete(key);
    else this.#keys.set(key, { epoch, count: from.varint(), value: from.bool() ? from.bytes() : null });
  }

  /** The state is small, so it is captured in one part. */
  capture(): Capture {
    const writer = new Writer(1024);
    for (const [key, unflushed] of this.#keys) write(key, unflushed, writer);
    return wholeCapture(writer.bytesCopy());
  }

  restore(part: Uint8Array): void {
    const from = new Reader(part);
    while (from.remaining > 0) this.readRecord(from);
  }

  onDurable(): void {
    this.#owner.onDurable();
  }

  onDiskError(operation: string, error: DiskError): void {
    this.#owner.onDiskError(operation, error);
  }
}

function write(key: string, { epoch, count, value }: Unflushed, to: Writer): void {
  to.string(key)
    .varint(epoch)
    .varint(count)
    .bool(value !== null);
  if (value !== null) to.bytes(value);
}
