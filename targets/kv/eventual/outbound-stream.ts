/**
 * The sending side of a replication stream to one peer. Batches are sent in order and retransmitted until
 * they are durable on the peer. Acknowledgements are cumulative, so they have no per-write cost.
 *
 * If the backlog exceeds its limit, the stream breaks. A new one starts when the peer returns, and
 * anti-entropy fills the gap.
 */
import { assert, Writer } from '../../../src/index.ts';
import type { Batch } from './messages.ts';

export class OutboundStream {
  /** The records written since the last batch. */
  readonly records = new Writer(1024);
  /** Batches sent but not acknowledged. */
  #unacked: Batch[] = [];
  #unackedBytes = 0;
  /** The oldest unacknowledged batch at the last call of `overdue`. */
  #oldest: Batch | undefined;
  /** The stream carries all writes after this sequence number. */
  start = 0;
  /** Writes up to this sequence number have been put into batches. */
  sealed = 0;
  /** Writes up to this sequence number are durable on the peer. */
  acked = 0;
  /** The peer has everything that precedes the stream. */
  isInSync = false;
  /** The journal position at the start of the anti-entropy sweep that established `isInSync`. */
  comparedAt = 0;
  isBroken = false;

  /** Starts a new stream. Unacknowledged batches are dropped and left to anti-entropy. */
  restart(start: number, isInSync: boolean): void {
    this.break();
    this.start = start;
    this.sealed = start;
    this.acked = start;
    this.isInSync = isInSync;
    this.isBroken = false;
  }

  break(): void {
    this.isBroken = true;
    this.#unacked = [];
    this.#unackedBytes = 0;
    this.records.clear();
  }

  /** Closes a batch with the writes since the last one, up to sequence number `to`. */
  seal(to: number): Batch | null {
    if (this.records.length === 0) return null;
    const { start, sealed: from } = this;
    assert(to > from, 'a batch must advance its stream');
    const batch: Batch = { kind: 'batch', start, from, to, records: this.records.bytesCopy() };
    this.records.clear();
    this.sealed = to;
    this.#unacked.push(batch);
    this.#unackedBytes += batch.records.length;
    return batch;
  }

  /** The peer has acknowledged everything up to `to`. */
  onAck(to: number): void {
    if (to <= this.acked) return;
    this.acked = to;
    let count = 0;
    while (count < this.#unacked.length && this.#unacked[count]!.to <= to) {
      this.#unackedBytes -= this.#unacked[count++]!.records.length;
    }
    this.#unacked.splice(0, count);
    assert((this.#unacked.length === 0) === (this.#unackedBytes === 0), 'the backlog is miscounted');
  }

  /** True if the write is durable on the peer. */
  has(seq: number): boolean {
    return seq > this.start ? seq <= this.acked : this.isInSync;
  }

  /** True if a write up to `seq` may still be in flight or be retransmitted. */
  mayDeliver(seq: number): boolean {
    const [oldest] = this.#unacked;
    return oldest === undefined ? this.records.length > 0 && this.sealed < seq : oldest.from < seq;
  }

  /** True if this stream itself delivered the write. Used for fallback nodes, which do not own the key. */
  hasDelivered(seq: number): boolean {
    return seq > this.start && seq <= this.acked;
  }

  get unackedBytes(): number {
    return this.#unackedBytes;
  }

  /** The batches to retransmit: all unacknowledged ones, if there was no progress since the last call. */
  overdue(): readonly Batch[] {
    const [oldest] = this.#unacked;
    const isLate = oldest !== undefined && oldest === this.#oldest;
    this.#oldest = oldest;
    return isLate ? this.#unacked : [];
  }
}
