/**
 * A slab allocator for appended batches. Zeroing, mapping and collecting fresh memory would cost more than
 * all other processing of a batch. A slab is reused one turn after its last allocation is released, so
 * readers can use their bytes until the end of their turn.
 */
import { assert } from '../../../src/index.ts';

const SLAB_BYTES_MIN = 1 << 12;
const SLAB_BYTES_MAX = 1 << 22;
const FREE_MAX = 2;

interface Slab {
  readonly buffer: Uint8Array;
  used: number;
  /** The number of allocations not yet released. */
  liveCount: number;
}

/** A part of a slab. */
export interface Allocation {
  readonly slab: Slab;
  readonly bytes: Uint8Array;
}

export class Slabs {
  readonly #slabBytes: number;
  #slab: Slab = { buffer: new Uint8Array(0), used: 0, liveCount: 0 };
  /** Slabs released in this turn, released in the previous turn, and ready for reuse. */
  #leaving: Slab[] = [];
  #left: Slab[] = [];
  #free: Slab[] = [];

  /** `keptBytes` is the expected live size. Slabs waiting for reuse add at most as much again. */
  constructor(keptBytes: number) {
    this.#slabBytes = Math.min(SLAB_BYTES_MAX, Math.floor(keptBytes / (FREE_MAX + 2)));
  }

  /** Allocates `size` bytes. */
  allocate(size: number): Allocation {
    if (this.#slab.used + size > this.#slab.buffer.length) this.#next(size);
    const slab = this.#slab;
    const start = slab.used;
    slab.used += size;
    slab.liveCount++;
    return { slab, bytes: slab.buffer.subarray(start, slab.used) };
  }

  /** Grows an allocation by `more` bytes, in place if it was the last one made. */
  extend(allocation: Allocation, more: number): Allocation {
    const { slab, bytes } = allocation;
    const start = bytes.byteOffset;
    const end = start + bytes.length;
    if (slab === this.#slab && end === slab.used && end + more <= slab.buffer.length) {
      slab.used += more;
      return { slab, bytes: slab.buffer.subarray(start, slab.used) };
    }
    const moved = this.allocate(bytes.length + more);
    moved.bytes.set(bytes);
    this.release(allocation);
    return moved;
  }

  /** Leaves headroom, so that an oversized chunk is not moved for each new batch. */
  #next(size: number): void {
    const old = this.#slab;
    const standard = Math.max(SLAB_BYTES_MIN, Math.min(this.#slabBytes, 2 * old.buffer.length));
    const free = this.#free.pop();
    assert(free === undefined || free.liveCount === 0, 'a free slab has no allocation');
    this.#slab =
      free !== undefined && free.buffer.length >= size
        ? { buffer: free.buffer, used: 0, liveCount: 0 }
        : { buffer: new Uint8Array(Math.max(2 * size, standard)), used: 0, liveCount: 0 };
    if (old.liveCount === 0) this.#leaving.push(old);
  }

  release({ slab }: Allocation): void {
    assert(slab.liveCount > 0, 'an allocation is released once');
    slab.liveCount--;
    if (slab.liveCount === 0 && slab !== this.#slab) this.#leaving.push(slab);
  }

  endTurn(): void {
    if (this.#left.length === 0 && this.#leaving.length === 0) return;
    this.#free = [...this.#free, ...this.#left].slice(-FREE_MAX);
    this.#left = this.#leaving;
    this.#leaving = [];
  }
}
