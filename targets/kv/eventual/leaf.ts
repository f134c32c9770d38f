/**
 * The keys under one leaf of a Merkle tree: a hash table of chained cells, and the sum of their digests.
 * Each leaf grows by itself, so that the store never stands still to do so.
 */
import { type Cells, FIELD, NO_CELL } from './cells.ts';

/** A digest, or a sum of digests: 64 bits in two halves. */
export interface Sum {
  readonly low: number;
  readonly high: number;
}

export class Leaf implements Sum {
  readonly #cells: Cells;
  /** By the last bits of the hash. */
  #chains = [NO_CELL, NO_CELL];
  size = 0;
  /** Of the last change. */
  position = 0;
  low = 0;
  high = 0;

  constructor(cells: Cells) {
    this.#cells = cells;
  }

  /** The first cell of the chain in which keys with this hash are. */
  chainOf(hash: number): number {
    return this.#chains[hash & (this.#chains.length - 1)]!;
  }

  count(cell: number, sign: 1 | -1): void {
    this.low = (this.low + sign * this.#cells.get(cell, FIELD.low)) | 0;
    this.high = (this.high + sign * this.#cells.get(cell, FIELD.high)) | 0;
  }

  add(cell: number): void {
    if (++this.size > this.#chains.length) {
      const all = this.all();
      this.#chains = new Array<number>(2 * this.#chains.length).fill(NO_CELL);
      for (const each of all) this.#link(each);
    }
    this.#link(cell);
  }

  #link(cell: number): void {
    const place = this.#placeOf(cell);
    this.#cells.set(cell, FIELD.next, this.#chains[place]!);
    this.#chains[place] = cell;
  }

  /** Releases the cell too. */
  remove(cell: number): void {
    const cells = this.#cells;
    const place = this.#placeOf(cell);
    let before = this.#chains[place]!;
    if (before === cell) this.#chains[place] = cells.get(cell, FIELD.next);
    else {
      while (cells.get(before, FIELD.next) !== cell) before = cells.get(before, FIELD.next);
      cells.set(before, FIELD.next, cells.get(cell, FIELD.next));
    }
    cells.release(cell);
    this.size--;
  }

  #placeOf(cell: number): number {
    return this.#cells.get(cell, FIELD.hash) & (this.#chains.length - 1);
  }

  all(): number[] {
    const all: number[] = [];
    for (const first of this.#chains)
      for (let cell = first; cell !== NO_CELL; cell = this.#cells.get(cell, FIELD.next)) all.push(cell);
    return all;
  }
}
