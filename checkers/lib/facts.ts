/**
 * Facts known to have taken effect (an acknowledged update, or a value that was read), in the order in which
 * they became known. A fact is *settled* once the last fault is healed and the convergence time has passed;
 * every replica must then have it.
 */
import { NONE } from '../../src/index.ts';

export interface Settling {
  /** When the last fault was healed, in nanoseconds; infinity if one never was. */
  readonly healedNs: number;
  readonly convergenceNs: number;
}

/** Whether a fact known at the end of one operation is settled when the other begins. */
export function isSettled(
  { healedNs, convergenceNs }: Settling,
  known: { readonly endNs: number },
  later: { readonly beginNs: number },
): boolean {
  return later.beginNs >= healedNs + convergenceNs && known.endNs + convergenceNs <= later.beginNs;
}

export class Facts<Fact> {
  readonly #settling: Settling;
  readonly #facts: Fact[] = [];
  readonly #timesNs: number[] = [];
  #settled = 0;

  constructor(settling: Settling) {
    this.#settling = settling;
  }

  add(timeNs: number, fact: Fact): void {
    this.#facts.push(fact);
    this.#timesNs.push(timeNs);
  }

  /**
   * Calls back with the number (from 1) of each fact that becomes settled by this time. Returns the number of
   * settled facts, or `NONE` if replicas need not have converged yet. Times must not decrease.
   */
  settle(nowNs: number, apply: (fact: Fact, number: number) => void): number {
    const { healedNs, convergenceNs } = this.#settling;
    if (nowNs < healedNs + convergenceNs) return NONE;
    while (this.#settled < this.#facts.length && this.#timesNs[this.#settled]! + convergenceNs <= nowNs) {
      const fact = this.#facts[this.#settled]!;
      apply(fact, ++this.#settled);
    }
    return this.#settled;
  }
}
