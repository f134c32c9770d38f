/**
 * The retransmission backlog of one origin: its most recent batches, without gaps. A batch is dropped when
 * all members have it or the backlog exceeds its size limit.
 */
import { assert } from '../../../src/index.ts';
import type { Batch } from './batch.ts';

export class Backlog {
  #batches: Batch[] = [];
  #first = 0;
  bytes = 0;
  /** The backlog covers the sequence numbers in (`start`, `end`]. */
  start: number;
  end: number;

  constructor(end: number) {
    this.start = end;
    this.end = end;
  }

  add(batch: Batch): void {
    assert(batch.to > batch.from, 'a batch must not be empty');
    // Anti-entropy has filled the gap, so there are no batches for it.
    if (batch.from > this.end) this.restart(batch.from);
    this.#batches.push(batch);
    this.bytes += batch.changes.length;
    this.end = batch.to;
  }

  restart(end: number): void {
    this.#batches = [];
    this.#first = 0;
    this.bytes = 0;
    this.start = end;
    this.end = end;
  }

  /** About `bytesMax` bytes of batches with updates after `seq`; null if some have already been dropped. */
  after(seq: number, bytesMax: number): readonly Batch[] | null {
    if (seq < this.start) return null;
    const found: Batch[] = [];
    let bytes = 0;
    for (let i = this.#firstAfter(seq); i < this.#batches.length && bytes < bytesMax; i++) {
      found.push(this.#batches[i]!);
      bytes += this.#batches[i]!.changes.length;
    }
    return found;
  }

  #firstAfter(seq: number): number {
    let [low, high] = [this.#first, this.#batches.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#batches[middle]!.to > seq) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  /**
   * Drops the batches up to `seq`, which all members have, then the oldest until at most `bytesMax` remain.
   */
  discardUpTo(seq: number, bytesMax: number): void {
    while (this.#first < this.#batches.length) {
      const batch = this.#batches[this.#first]!;
      if (batch.to > seq && this.bytes <= bytesMax) break;
      this.bytes -= batch.changes.length;
      this.start = batch.to;
      this.#first++;
    }
    assert((this.bytes === 0) === (this.#first === this.#batches.length), 'the backlog is miscounted');
    assert(this.bytes <= bytesMax, 'a trimmed backlog must be within its limit');
    if (this.#first * 2 <= this.#batches.length) return;
    this.#batches = this.#batches.slice(this.#first);
    this.#first = 0;
  }
}
