/**
 * Key-value state stored in a compacted partition. The leader replays the partition and then applies each
 * committed record, including its own writes. This is the only way in which the state changes, so the next
 * leader rebuilds the same state.
 */
import { utf8Of } from '../../../src/index.ts';
import { encodeBatch, headsOf, NO_PRODUCER, type Producer, readHead, recordsOf } from '../batch.ts';
import type { Appended, Leader } from '../replication/leader.ts';
import type { Replica } from '../replication/replica.ts';

const READ_BYTES = 1 << 20;

/**
 * `written`: the write is applied, or will be when its transaction commits. `fenced`: its producer has been
 * superseded. `unknown`: it may or may not take effect.
 */
export type WriteDone = (outcome: 'written' | 'fenced' | 'unknown') => void;

/** A null value deletes the key. */
export interface StateRecord {
  readonly key: string;
  readonly value: Uint8Array | null;
}

export interface StateOwner {
  /** Resets the state before a replay. */
  clear(): void;
  set(record: StateRecord): void;
}

const toText = new TextDecoder();

export class StateLog {
  readonly replica: Replica;
  readonly #owner: StateOwner;
  #leader: Leader | null = null;
  #applied = 0;
  /** `PartitionLog.purgeCount` when the replay started. */
  #since = 0;
  #isReading = false;
  /** Writes waiting to be applied, ordered by end offset. */
  #writing: { readonly end: number; readonly done: WriteDone }[] = [];
  /** The records of each producer's open transaction. */
  #open = new Map<number, StateRecord[]>();

  constructor(replica: Replica, owner: StateOwner) {
    this.replica = replica;
    this.#owner = owner;
  }

  /** True if this broker is the leader and has applied everything committed. */
  get isReady(): boolean {
    const leader = this.#leader;
    if (leader === null || this.replica.leader !== leader || !leader.knowsHighWatermark) return false;
    return this.#applied >= Math.max(leader.epochStartOffset, this.replica.committed);
  }

  /** True if an open transaction has written the key. */
  isOpen(key: string): boolean {
    for (const records of this.#open.values()) if (records.some((each) => each.key === key)) return true;
    return false;
  }

  /** Call only when `isReady`. With `producer`, the write is part of its transaction. */
  write(
    records: readonly StateRecord[],
    timeMs: number,
    done: WriteDone,
    producer: Producer = NO_PRODUCER,
  ): void {
    const kind = producer === NO_PRODUCER ? 'data' : 'transactional';
    const messages = records.map(({ key, value }) => ({ key: utf8Of(key), value }));
    const batch = encodeBatch({ kind, producer, sequence: 0, timeMs }, messages);
    const validation = this.#leader!.validate(readHead(batch));
    const written = (outcome: Appended) => {
      if (outcome === 'unknown') done('unknown');
      else this.#writing.push({ end: outcome.offset + records.length, done });
    };
    if (validation.verdict === 'duplicate')
      this.#leader!.await({
        offset: validation.offset,
        end: validation.offset + records.length,
        done: written,
      });
    else if (validation.verdict === 'new') this.#leader!.append(batch, written);
    else done('fenced');
  }

  /** Call at the end of each turn. */
  endTurn(): void {
    const { leader } = this.replica;
    if (leader !== this.#leader) {
      this.#leader = leader;
      this.#reload();
    }
    if (leader !== null) this.#read();
  }

  #reload(): void {
    const { log } = this.replica;
    this.#applied = log.start;
    this.#since = log.purgeCount;
    this.#open.clear();
    this.#owner.clear();
    const writing = this.#writing;
    this.#writing = [];
    for (const { done } of writing) done('unknown');
  }

  #read(): void {
    const { committed, log } = this.replica;
    if (this.#isReading || this.#applied >= committed) return;
    const leader = this.#leader;
    this.#isReading = true;
    log.read(this.#applied, { bytesMax: READ_BYTES, below: committed }, (batches) => {
      this.#isReading = false;
      if (this.#leader !== leader) return;
      if (log.hasPurged(this.#applied, this.#since)) this.#reload();
      // After a truncation, the log may end below the high watermark. Such a read returns at once.
      else if (batches.length === 0) return;
      else this.#apply(batches);
      this.#read();
    });
  }

  #apply(batches: Uint8Array): void {
    for (const { at, head } of headsOf(batches)) {
      const { baseOffset, kind, producer, span } = head;
      if (kind === 'data') for (const record of stateRecords(batches, at)) this.#owner.set(record);
      else if (kind === 'transactional')
        this.#open.set(producer.id, [...(this.#open.get(producer.id) ?? []), ...stateRecords(batches, at)]);
      else this.#end(producer.id, kind === 'commit');
      this.#applied = baseOffset + span;
    }
    while (this.#writing.length > 0 && this.#writing[0]!.end <= this.#applied)
      this.#writing.shift()!.done('written');
  }

  #end(producer: number, commits: boolean): void {
    const records = this.#open.get(producer) ?? [];
    this.#open.delete(producer);
    if (commits) for (const record of records) this.#owner.set(record);
  }
}

function stateRecords(batches: Uint8Array, at: number): StateRecord[] {
  return recordsOf(batches, at).map(({ key, value }) => ({
    key: toText.decode(key!),
    value: value === null ? null : value.slice(),
  }));
}
