/**
 * Fits the load of a real run to the machine (`--fit-rate`). The clients share their cores with the nodes.
 * Once those cores are saturated, more load only delays heartbeats, restarts and faults. The rate therefore
 * falls while the machine is saturated, and returns towards `--rate` while it is not.
 */

/** A lower rate would test little, and is seldom what saturates a machine. */
export const FITTED_RATE_MIN = 200;
const PERIOD_NS = 1e9;
/** The new rate is this share of what the saturated machine has achieved. */
const HEADROOM_RATIO = 0.8;
/** A restart saturates the machine while few operations start, so one period may only halve the rate. */
const FALL_RATIO_MIN = 0.5;
const GROWTH_RATIO = 1.25;

export class FittedRate {
  readonly #rateMax: number;
  readonly #isSaturated: () => boolean;
  /** The rate of each period so far. */
  readonly #rates: number[];
  #periodBeginNs: number | undefined;
  #invocations = 0;

  constructor(rateMax: number, isSaturated: () => boolean) {
    this.#rateMax = rateMax;
    this.#isSaturated = isSaturated;
    this.#rates = [rateMax];
  }

  /** Operations per second. */
  get current(): number {
    return this.#rates.at(-1)!;
  }

  /** The median over the periods. Undefined if the machine has mostly sustained the whole rate. */
  get lowered(): number | undefined {
    const median = this.#rates.toSorted((a, b) => a - b)[this.#rates.length >> 1]!;
    return median < this.#rateMax ? Math.round(median) : undefined;
  }

  onInvocation(timeNs: number): void {
    this.#periodBeginNs ??= timeNs;
    const elapsedNs = timeNs - this.#periodBeginNs;
    if (elapsedNs >= PERIOD_NS) {
      this.#rates.push(this.#nextRate((this.#invocations * 1e9) / elapsedNs));
      this.#periodBeginNs = timeNs;
      this.#invocations = 0;
    }
    this.#invocations++;
  }

  #nextRate(achieved: number): number {
    const { current } = this;
    const next = this.#isSaturated()
      ? Math.max(HEADROOM_RATIO * Math.min(achieved, current), FALL_RATIO_MIN * current)
      : GROWTH_RATIO * current;
    return Math.min(this.#rateMax, Math.max(FITTED_RATE_MIN, next));
  }
}
