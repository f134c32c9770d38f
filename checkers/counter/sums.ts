/**
 * Running sums of one counter's adds, succeeded and invoked, with increments and decrements kept separately.
 * Each bound of a read combines two sums, one taken at its invocation and one at its completion.
 */

/** What a read must see, captured at its invocation. */
export interface Certain {
  readonly up: number;
  readonly down: number;
  /** Number of adds that had succeeded. */
  readonly count: number;
}

export interface Bounds {
  readonly low: number;
  readonly high: number;
}

/** Tolerance for rounding in sums of fractions or of numbers too large to be exact. */
const ROUNDING = 1e-9;

export class Sums {
  #certainUp = 0;
  #certainDown = 0;
  #certainCount = 0;
  #invokedUp = 0;
  #invokedDown = 0;
  #isWhole = true;

  /** Records the invocation of an add that does not fail. */
  begin(change: number): void {
    if (!Number.isInteger(change)) this.#isWhole = false;
    if (change > 0) this.#invokedUp += change;
    else this.#invokedDown += change;
  }

  /** Records its success. */
  succeed(change: number): void {
    this.#certainCount++;
    if (change > 0) this.#certainUp += change;
    else this.#certainDown += change;
  }

  certain(): Certain {
    return { up: this.#certainUp, down: this.#certainDown, count: this.#certainCount };
  }

  /** The bounds of a read that completes now. */
  boundsSince({ up, down }: Certain): Bounds {
    return { low: up + this.#invokedDown, high: down + this.#invokedUp };
  }

  /** The maximum rounding error of the sums. */
  rounding(): number {
    const span = this.#invokedUp - this.#invokedDown;
    return this.#isWhole && span <= Number.MAX_SAFE_INTEGER ? 0 : ROUNDING * span;
  }
}
