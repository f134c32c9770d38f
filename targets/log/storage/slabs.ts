/**
 * Memory for what is appended, in large pieces that are used again: new memory must be cleared, mapped and
 * collected, which costs more than all else that is done to a batch. A piece is used again one turn after the
 * last chunk in it was let go, so that whoever reads has what he got until his turn ends.
 */
const SLAB_BYTES_MIN = 1 << 12;
const SLAB_BYTES_MAX = 1 << 22;
const FREE_MAX = 2;

interface Slab {
  readonly buffer: Uint8Array;
  used: number;
  /** Rooms in it that are not let go. */
  rooms: number;
}

/** A part of a slab. */
export interface Room {
  readonly slab: Slab;
  readonly bytes: Uint8Array;
}

export class Slabs {
  readonly #slabBytes: number;
  #slab: Slab = { buffer: new Uint8Array(0), used: 0, rooms: 0 };
  /** Nobody needs them from the end of this turn on; since the end of the last one; and at all. */
  #leaving: Slab[] = [];
  #left: Slab[] = [];
  #free: Slab[] = [];

  /** `keptBytes`: about so much is in use at a time; the pieces that wait to be used again add no more. */
  constructor(keptBytes: number) {
    this.#slabBytes = Math.min(SLAB_BYTES_MAX, Math.floor(keptBytes / (FREE_MAX + 2)));
  }

  /** Room for so many bytes. */
  take(size: number): Room {
    if (this.#slab.used + size > this.#slab.buffer.length) this.#next(size);
    const slab = this.#slab;
    const start = slab.used;
    slab.used += size;
    slab.rooms++;
    return { slab, bytes: slab.buffer.subarray(start, slab.used) };
  }

  /** The same with so many bytes more behind it: in place, where it was the last to be taken. */
  extend(room: Room, more: number): Room {
    const { slab, bytes } = room;
    const start = bytes.byteOffset;
    const end = start + bytes.length;
    if (slab === this.#slab && end === slab.used && end + more <= slab.buffer.length) {
      slab.used += more;
      return { slab, bytes: slab.buffer.subarray(start, slab.used) };
    }
    const moved = this.take(bytes.length + more);
    moved.bytes.set(bytes);
    this.release(room);
    return moved;
  }

  /** With room to grow: a chunk that is larger than a usual piece must not move with each batch. */
  #next(size: number): void {
    const old = this.#slab;
    const usual = Math.max(SLAB_BYTES_MIN, Math.min(this.#slabBytes, 2 * old.buffer.length));
    const free = this.#free.pop();
    this.#slab =
      free !== undefined && free.buffer.length >= size
        ? { buffer: free.buffer, used: 0, rooms: 0 }
        : { buffer: new Uint8Array(Math.max(2 * size, usual)), used: 0, rooms: 0 };
    if (old.rooms === 0) this.#leaving.push(old);
  }

  release({ slab }: Room): void {
    slab.rooms--;
    if (slab.rooms === 0 && slab !== this.#slab) this.#leaving.push(slab);
  }

  endTurn(): void {
    if (this.#left.length === 0 && this.#leaving.length === 0) return;
    this.#free = [...this.#free, ...this.#left].slice(-FREE_MAX);
    this.#left = this.#leaving;
    this.#leaving = [];
  }
}
