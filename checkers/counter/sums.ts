/**
 * Running sums of one counter's adds, succeeded and invoked, with increments and decrements kept separately.
 * Each bound of a read combines two sums, one taken at its invocation and one at its completion.
 */
import { plus, representationError, type Sum } from '../lib/exact-sum.ts';

/** What a read must see, captured at its invocation. */
export interface Certain {
  readonly up: Sum;
  readonly down: Sum;
  /** Number of adds that had succeeded. */
  readonly count: number;
}

export interface Bounds {
  readonly low: number;
  readonly high: number;
}

/** Tolerance for rounding in sums of fractions. */
const ROUNDING = 1e-9;

export class Sums {
  #certainUp: Sum = 0;
  #certainDown: Sum = 0;
  #certainCount = 0;
  #invokedUp: Sum = 0;
  #invokedDown: Sum = 0;
  #isWhole = true;
  #representationError = 0;

  /** Records the invocation of an add that does not fail. */
  begin(change: number): void {
    if (!Number.isInteger(change)) this.#isWhole = false;
    this.#representationError += representationError(change);
    if (change > 0) this.#invokedUp = plus(this.#invokedUp, change);
    else this.#invokedDown = plus(this.#invokedDown, change);
  }

  /** Records its success. */
  succeed(change: number): void {
    this.#certainCount++;
    if (change > 0) this.#certainUp = plus(this.#certainUp, change);
    else this.#certainDown = plus(this.#certainDown, change);
  }

  certain(): Certain {
    return { up: this.#certainUp, down: this.#certainDown, count: this.#certainCount };
  }

  /** The bounds of a read that completes now. Beyond 2^53 they are rounded once, as the read was. */
  boundsSince({ up, down }: Certain): Bounds {
    return { low: Number(plus(up, this.#invokedDown)), high: Number(plus(down, this.#invokedUp)) };
  }

  /** The maximum rounding error of the sums. */
  rounding(): number {
    if (this.#isWhole) return this.#representationError;
    return ROUNDING * (Number(this.#invokedUp) - Number(this.#invokedDown));
  }
}
