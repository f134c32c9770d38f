/** The indeterminate updates of a counter. A read includes each of them wholly or not at all. */
import { hasSubsetSum } from '../lib/subset-sum.ts';
import { Sums } from './counter-bounds.ts';

/** With more updates, nearly every value within the bounds is the sum of a subset. */
const SEARCHED_MAX = 24;

export class IndeterminateUpdates {
  readonly sums = new Sums();
  readonly #amounts: number[] = [];
  /** Replicas that have converged all return the same value. */
  readonly #results = new Map<number, boolean>();

  add(amount: number): void {
    this.sums.add(amount);
    this.#amounts.push(amount);
    this.#results.clear();
  }

  /** Returns false only if no subset of the updates has this sum. */
  maySumTo(sum: number): boolean {
    if (sum > this.sums.up || sum < -this.sums.down) return false;
    if (this.#amounts.length > SEARCHED_MAX) return true;
    const result = this.#results.get(sum) ?? hasSubsetSum(this.#amounts, sum) !== false;
    this.#results.set(sum, result);
    return result;
  }
}
