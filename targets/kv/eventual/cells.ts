/**
 * Memory for records, which the garbage collector does not have to visit: a *cell* is some numbers and then
 * the bytes of one record. Cells come in sizes that are at most an eighth apart, and one that is released
 * waits for the next record of its size, as in memcached. Pages are never given back.
 */
import type { RecordView } from './records.ts';

/** Where the 32-bit numbers of a cell are. */
export const FIELD = { next: 0, hash: 4, low: 8, high: 12, length: 16, isShown: 20 } as const;
type Field = (typeof FIELD)[keyof typeof FIELD];
const POSITION = 24;
const HEAD_BYTES = 32;

export const NO_CELL = -1;

/** A cell is known by 31 bits: its page, and its place there in units of 16 bytes. That makes 32 GB. */
const UNIT_BITS = 4;
const PLACE_BITS = 16;
const PAGES_MAX = 1 << (31 - PLACE_BITS);
const PAGE_BYTES_MIN = 1 << 12;
const PAGE_BYTES_MAX = 1 << (PLACE_BITS + UNIT_BITS);
/** So many leading bits of a size count. */
const SIZE_BITS = 4;

function sizeFor(length: number): number {
  const bytes = HEAD_BYTES + length;
  const step = 1 << Math.max(UNIT_BITS, 32 - Math.clz32(bytes) - SIZE_BITS);
  return (bytes + step - 1) & -step;
}

function offsetOf(cell: number): number {
  return (cell & ((1 << PLACE_BITS) - 1)) << UNIT_BITS;
}

export class Cells {
  readonly #pages: Uint8Array[] = [];
  readonly #views: DataView[] = [];
  /** Of the last page. */
  #used = 0;
  /** By size: the first of a chain of released cells. */
  readonly #free = new Map<number, number>();
  /** Of all pages. */
  bytes = 0;

  /** One for a record of so many bytes. */
  allocate(length: number): number {
    const size = sizeFor(length);
    const free = this.#free.get(size) ?? NO_CELL;
    if (free !== NO_CELL) {
      this.#free.set(size, this.get(free, FIELD.next));
      return free;
    }
    if (this.#used + size > (this.#pages.at(-1)?.length ?? 0)) this.#addPage(size);
    const cell = ((this.#pages.length - 1) << PLACE_BITS) | (this.#used >>> UNIT_BITS);
    this.#used += size;
    return cell;
  }

  /** As large as all before it, so that a small store is small. A very large cell has one for itself. */
  #addPage(size: number): void {
    if (this.#pages.length === PAGES_MAX) throw new RangeError('the keys of this node fill 32 GB: add nodes');
    const page = new Uint8Array(Math.max(size, PAGE_BYTES_MIN, Math.min(this.bytes, PAGE_BYTES_MAX)));
    this.#pages.push(page);
    this.#views.push(new DataView(page.buffer));
    this.#used = 0;
    this.bytes += page.length;
  }

  release(cell: number): void {
    const size = sizeFor(this.get(cell, FIELD.length));
    this.set(cell, FIELD.next, this.#free.get(size) ?? NO_CELL);
    this.#free.set(size, cell);
  }

  /** Whether a record of so many bytes would get a cell of this size. */
  fits(cell: number, length: number): boolean {
    return sizeFor(length) === sizeFor(this.get(cell, FIELD.length));
  }

  /** `position`: that in the journal with which the record becomes durable. */
  fill(cell: number, { view, start, end }: RecordView, position: number): void {
    const page = this.viewOf(cell);
    this.set(cell, FIELD.length, end - start);
    page.setFloat64(offsetOf(cell) + POSITION, position, true);
    // For `set` a view would have to be made, which costs more than this.
    let from = start;
    let to = this.startOf(cell);
    for (; from + 4 <= end; from += 4, to += 4) page.setInt32(to, view.getInt32(from, true), true);
    for (; from < end; from++, to++) page.setUint8(to, view.getUint8(from));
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

  /** The record is `pageOf(cell)` from `startOf(cell)` to `endOf(cell)`. */
  pageOf(cell: number): Uint8Array {
    return this.#pages[cell >>> PLACE_BITS]!;
  }

  viewOf(cell: number): DataView {
    return this.#views[cell >>> PLACE_BITS]!;
  }

  startOf(cell: number): number {
    return offsetOf(cell) + HEAD_BYTES;
  }

  endOf(cell: number): number {
    return this.startOf(cell) + this.get(cell, FIELD.length);
  }
}
