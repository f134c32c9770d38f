/**
 * A slab allocator for records, outside the garbage collector's view. A *cell* is a fixed header followed by
 * one record. Size classes are at most an eighth apart, and a released cell goes on the free list of its
 * class, as in memcached. Pages are never freed.
 */
import { assert } from '../../../src/index.ts';
import type { RecordView } from './records.ts';

/** Offsets of the 32-bit header fields. */
export const FIELD = { next: 0, hash: 4, low: 8, high: 12, length: 16, isOnQuorum: 20 } as const;
type Field = (typeof FIELD)[keyof typeof FIELD];
const POSITION = 24;
const HEADER_BYTES = 32;

export const NO_CELL = -1;

/** A cell id has 31 bits: its page, and its offset in 16-byte units. That addresses 32 GB. */
const UNIT_BITS = 4;
const OFFSET_BITS = 16;
const PAGES_MAX = 1 << (31 - OFFSET_BITS);
const PAGE_BYTES_MIN = 1 << 12;
const PAGE_BYTES_MAX = 1 << (OFFSET_BITS + UNIT_BITS);
/** Significant bits of a size class. */
const SIZE_BITS = 4;

function sizeFor(length: number): number {
  const bytes = HEADER_BYTES + length;
  const step = 1 << Math.max(UNIT_BITS, 32 - Math.clz32(bytes) - SIZE_BITS);
  return (bytes + step - 1) & -step;
}

function offsetOf(cell: number): number {
  return (cell & ((1 << OFFSET_BITS) - 1)) << UNIT_BITS;
}

export class Cells {
  readonly #pages: Uint8Array[] = [];
  readonly #views: DataView[] = [];
  /** Bytes used in the last page. */
  #used = 0;
  /** The head of the free list for each size class. */
  readonly #free = new Map<number, number>();
  /** Total size of all pages. */
  bytes = 0;
  /** Depends on what `prefetch` read, so that the compiler cannot drop the loads. */
  touched = 0;

  /** Allocates a cell for a record of `length` bytes. */
  allocate(length: number): number {
    const size = sizeFor(length);
    const free = this.#free.get(size) ?? NO_CELL;
    if (free !== NO_CELL) {
      assert(this.get(free, FIELD.length) === 0, 'a cell on a free list is in use');
      this.#free.set(size, this.get(free, FIELD.next));
      return free;
    }
    if (this.#used + size > (this.#pages.at(-1)?.length ?? 0)) this.#addPage(size);
    const cell = ((this.#pages.length - 1) << OFFSET_BITS) | (this.#used >>> UNIT_BITS);
    this.#used += size;
    return cell;
  }

  /** Page sizes double up to a limit, so a small store stays small. An oversized cell gets its own page. */
  #addPage(size: number): void {
    if (this.#pages.length === PAGES_MAX) throw new RangeError('the keys of this node fill 32 GB: add nodes');
    const page = new Uint8Array(Math.max(size, PAGE_BYTES_MIN, Math.min(this.bytes, PAGE_BYTES_MAX)));
    this.#pages.push(page);
    this.#views.push(new DataView(page.buffer));
    this.#used = 0;
    this.bytes += page.length;
  }

  release(cell: number): void {
    const length = this.get(cell, FIELD.length);
    assert(length > 0, 'a cell is released twice');
    this.set(cell, FIELD.length, 0);
    const size = sizeFor(length);
    this.set(cell, FIELD.next, this.#free.get(size) ?? NO_CELL);
    this.#free.set(size, cell);
  }

  /** True if a record of `length` bytes has the same size class as this cell. */
  fits(cell: number, length: number): boolean {
    return sizeFor(length) === sizeFor(this.get(cell, FIELD.length));
  }

  /** `position` is the journal position at which the record becomes durable. */
  fill(cell: number, { view, start, end }: RecordView, position: number): void {
    const page = this.viewOf(cell);
    this.set(cell, FIELD.length, end - start);
    page.setFloat64(offsetOf(cell) + POSITION, position, true);
    // Copy by words. `TypedArray.set` would need a subarray, which costs more.
    let from = start;
    let to = this.startOf(cell);
    for (; from + 4 <= end; from += 4, to += 4) page.setInt32(to, view.getInt32(from, true), true);
    for (; from < end; from++, to++) page.setUint8(to, view.getUint8(from));
  }

  /**
   * Loads these cells into the processor's cache: first their headers, then their short records. No branch
   * depends on a load of the same loop, so the misses overlap.
   */
  prefetch(cells: readonly number[], count: number): void {
    const pages = this.#pages;
    let sum = 0;
    for (let i = 0; i < count; i++) {
      const page = pages[cells[i]! >>> OFFSET_BITS]!;
      const at = offsetOf(cells[i]!);
      sum ^= page[at]! ^ page[at + HEADER_BYTES]!;
    }
    for (let i = 0; i < count; i++) {
      const page = pages[cells[i]! >>> OFFSET_BITS]!;
      const start = offsetOf(cells[i]!) + HEADER_BYTES;
      // The lowest byte of the length: enough for a short record, and within a long one.
      const length = page[start - HEADER_BYTES + FIELD.length]!;
      sum ^= page[start + (length >> 1)]! ^ page[start + length - 1]!;
    }
    this.touched = sum & 1;
  }

  get(cell: number, field: Field): number {
    return this.viewOf(cell).getInt32(offsetOf(cell) + field, true);
  }

  set(cell: number, field: Field, value: number): void {
    this.viewOf(cell).setInt32(offsetOf(cell) + field, value, true);
  }

  positionOf(cell: number): number {
    return this.viewOf(cell).getFloat64(offsetOf(cell) + POSITION, true);
  }

  /** The record occupies `pageOf(cell)` from `startOf(cell)` to `endOf(cell)`. */
  pageOf(cell: number): Uint8Array {
    return this.#pages[cell >>> OFFSET_BITS]!;
  }

  viewOf(cell: number): DataView {
    return this.#views[cell >>> OFFSET_BITS]!;
  }

  startOf(cell: number): number {
    return offsetOf(cell) + HEADER_BYTES;
  }

  endOf(cell: number): number {
    return this.startOf(cell) + this.get(cell, FIELD.length);
  }
}
