/** A count-min sketch with conservative update, as one map per row. */
import { ROWS, stepOf } from '../tiers/count-min.ts';

export class ReferenceSketch {
  readonly #rows = Array.from({ length: ROWS }, () => new Map<number, number>());
  readonly #width: number;

  constructor(width: number) {
    this.#width = width;
  }

  #column(hash: number, row: number): number {
    return ((hash >>> 0) + row * stepOf(hash)) % this.#width;
  }

  count(hash: number): number {
    return Math.min(...this.#rows.map((counts, row) => counts.get(this.#column(hash, row)) ?? 0));
  }

  add(hash: number, max: number): number {
    const count = Math.min(max, this.count(hash) + 1);
    for (const [row, counts] of this.#rows.entries()) {
      const column = this.#column(hash, row);
      counts.set(column, Math.max(count, counts.get(column) ?? 0));
    }
    return count;
  }

  halve(): void {
    for (const counts of this.#rows) for (const [column, count] of counts) counts.set(column, count >> 1);
  }
}
