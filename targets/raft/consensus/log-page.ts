/**
 * A run of log entries packed into one buffer. The log holds tens of thousands of entries, and one long-lived
 * object per entry would lengthen young-generation GC pauses. `Entry` objects are created on access and are
 * short-lived.
 */
import type { Entry, EntryKind } from './entry.ts';

const ENTRIES_MAX = 1024;
const FIRST_BYTES = 1024;
/** A page is full at this size. Compaction frees whole pages only. */
const FULL_BYTES = 256 << 10;
const SPARE_RATIO = 0.125;

export class LogPage {
  /** Log index of the first entry. */
  readonly first: number;
  #count = 0;
  #bytes: Uint8Array;
  readonly #ends = new Float64Array(ENTRIES_MAX);
  readonly #terms = new Float64Array(ENTRIES_MAX);
  readonly #kinds = new Uint8Array(ENTRIES_MAX);

  /** Starts with room for a page like the previous one, so that a steady load never reallocates. */
  constructor(first: number, previous?: LogPage) {
    this.first = first;
    const expectedBytes = Math.min(previous?.size ?? 0, FULL_BYTES);
    this.#bytes = new Uint8Array(Math.max(FIRST_BYTES, Math.ceil(expectedBytes * (1 + SPARE_RATIO))));
  }

  get last(): number {
    return this.first + this.#count - 1;
  }

  get size(): number {
    return this.#endOf(this.#count - 1);
  }

  get isFull(): boolean {
    return this.#count === ENTRIES_MAX || this.size >= FULL_BYTES;
  }

  #endOf(slot: number): number {
    return slot < 0 ? 0 : this.#ends[slot]!;
  }

  append({ term, kind, data }: Entry): void {
    const start = this.size;
    const end = start + data.length;
    if (end > this.#bytes.length) this.#reallocate(start, Math.max(2 * this.#bytes.length, end));
    this.#bytes.set(data, start);
    this.#ends[this.#count] = end;
    this.#terms[this.#count] = term;
    this.#kinds[this.#count++] = kind;
  }

  /** Seals the page and releases its spare capacity, unless that is small. */
  close(): void {
    if (this.#bytes.length > this.size * (1 + 2 * SPARE_RATIO)) this.#reallocate(this.size, this.size);
  }

  #reallocate(used: number, capacity: number): void {
    const bytes = new Uint8Array(capacity);
    bytes.set(this.#bytes.subarray(0, used));
    this.#bytes = bytes;
  }

  termAt(index: number): number {
    return this.#terms[index - this.first]!;
  }

  sizeAt(index: number): number {
    const slot = index - this.first;
    return this.#endOf(slot) - this.#endOf(slot - 1);
  }

  /** The entry's data aliases the page. Those bytes are never overwritten. */
  at(index: number): Entry {
    const slot = index - this.first;
    const data = this.#bytes.subarray(this.#endOf(slot - 1), this.#endOf(slot));
    return { term: this.#terms[slot]!, kind: this.#kinds[slot] as EntryKind, data };
  }

  /**
   * Drops all entries after `index`. Reallocates, because callers may still hold views of the dropped bytes.
   */
  truncateAfter(index: number): void {
    if (index >= this.last) return;
    this.#count = index - this.first + 1;
    this.#reallocate(this.size, this.#bytes.length);
  }
}
