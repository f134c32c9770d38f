/**
 * A count-min sketch (Cormode and Muthukrishnan, "An improved data stream summary: the count-min sketch",
 * 2005), which estimates frequencies in fixed memory and never underestimates. It uses conservative update:
 * only a key's lowest counters are incremented.
 */
const ROWS = 4;

export class CountMin {
  readonly #width: number;
  readonly #max: number;
  readonly #counts: Uint16Array;

  /** `width` is a power of two, a few times the number of relevant keys. Counts saturate at `max`. */
  constructor(width: number, max = 0xffff) {
    this.#width = width;
    this.#max = max;
    this.#counts = new Uint16Array(ROWS * width);
  }

  /** Returns the new count. */
  add(hash: number): number {
    const counts = this.#counts;
    const count = this.count(hash);
    if (count === this.#max) return count;
    const step = stepOf(hash);
    for (let row = 0, at = hash; row < ROWS; row++, at = (at + step) | 0) {
      const index = row * this.#width + (at & (this.#width - 1));
      if (counts[index] === count) counts[index] = count + 1;
    }
    return count + 1;
  }

  count(hash: number): number {
    const step = stepOf(hash);
    let count = 0xffff;
    for (let row = 0, at = hash; row < ROWS; row++, at = (at + step) | 0) {
      const other = this.#counts[row * this.#width + (at & (this.#width - 1))]!;
      if (other < count) count = other;
    }
    return count;
  }

  /** Halves all counts, so that old accesses decay. */
  halve(): void {
    const counts = this.#counts;
    for (let i = 0; i < counts.length; i++) counts[i] = counts[i]! >> 1;
  }

  clear(): void {
    this.#counts.fill(0);
  }
}

/** The step is odd, so that it reaches every counter in a row. */
function stepOf(hash: number): number {
  return (Math.imul(hash, 0x9e3779b1) >>> 15) | 1;
}
