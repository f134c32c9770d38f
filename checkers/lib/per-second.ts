/** Sums amounts in equal time buckets, as rates for a plot. */
import { type History, NS_PER_MS, NS_PER_S, type PlotLine } from '../../src/index.ts';

const STEPS_MAX = 120;
/** Minimum bucket length; rates over a few milliseconds are noise. */
const STEP_NS_MIN = 0.25 * NS_PER_S;

export class PerSecond {
  readonly #stepNs: number;
  readonly #sums: Float64Array;

  constructor(history: History) {
    const endNs = history.length === 0 ? 0 : history.timeNsAt(history.length - 1);
    this.#stepNs = Math.max(STEP_NS_MIN, Math.ceil((endNs + 1) / STEPS_MAX));
    this.#sums = new Float64Array(Math.floor(endNs / this.#stepNs) + 1);
  }

  add(timeNs: number, amount: number): void {
    this.#sums[Math.floor(timeNs / this.#stepNs)]! += amount;
  }

  /** Spreads an amount evenly over an interval. */
  spread({ fromNs, toNs }: { readonly fromNs: number; readonly toNs: number }, amount: number): void {
    const first = Math.floor(fromNs / this.#stepNs);
    const last = Math.floor(toNs / this.#stepNs);
    for (let step = first; step <= last; step++) {
      const start = Math.max(fromNs, step * this.#stepNs);
      const end = Math.min(toNs, (step + 1) * this.#stepNs);
      this.#sums[step]! += toNs > fromNs ? (amount * (end - start)) / (toNs - fromNs) : amount;
    }
  }

  line(name: string): PlotLine {
    const round = (value: number) => Math.round(1000 * value) / 1000;
    const points = Array.from(this.#sums, (sum, i): [number, number] => [
      round((i * this.#stepNs) / NS_PER_MS),
      round((sum * NS_PER_S) / this.#stepNs),
    ]);
    return { name, points };
  }
}
