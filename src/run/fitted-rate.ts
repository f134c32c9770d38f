/**
 * Fits the load of a real run to the machine (`--fit-rate`). Two limits apply, and each returns towards
 * `--rate` while its cause is absent:
 *
 * - The clients share their cores with the nodes. Once those cores are saturated, more load only delays
 *   heartbeats, restarts and faults.
 * - An overloaded system, such as one on a slow disk, works for clients that have already timed out. It
 *   would seem to be down for as long as the load continues.
 */
import type { NewOp } from '../core/history/history.ts';
import type { OverloadDetector } from './overload.ts';

/** The liveness checks need a few operations within their bound to prove an outage. */
export const FITTED_RATE_MIN = 2;
/** A lower rate would test little, and is seldom what saturates the cores. */
const SATURATED_RATE_MIN = 200;
const PERIOD_NS = 1e9;
/** The new rate is this share of what the saturated machine has achieved. */
const HEADROOM_RATIO = 0.8;
/** A restart saturates the machine while few operations start, so one period may only halve the rate. */
const FALL_RATIO_MIN = 0.5;
const GROWTH_RATIO = 1.25;
/** The effect of a cut shows only after an operation timeout, and the system has a backlog to work off. */
const OVERLOAD_FALL_RATIO = 0.25;
const OVERLOAD_GROWTH_RATIOS = { unclear: 1, recovering: 1.05, sustained: 2 } as const;

export class FittedRate {
  readonly #rateMax: number;
  readonly #isSaturated: () => boolean;
  readonly #overload: OverloadDetector | undefined;
  /** The rate of each period so far. */
  readonly #rates: number[];
  #cpuLimit: number;
  #overloadLimit = Infinity;
  #periodBeginNs: number | undefined;
  #invocations = 0;

  constructor(rateMax: number, isSaturated: () => boolean, overload?: OverloadDetector) {
    this.#rateMax = rateMax;
    this.#isSaturated = isSaturated;
    this.#overload = overload;
    this.#cpuLimit = rateMax;
    this.#rates = [rateMax];
  }

  /** Operations per second. */
  get current(): number {
    return this.#rates.at(-1)!;
  }

  /** The limit of an overloaded system, or Infinity. It applies to the recovery rate too. */
  get overloadLimit(): number {
    return this.#overloadLimit;
  }

  /** The median over the periods. Undefined if the machine has mostly sustained the whole rate. */
  get lowered(): number | undefined {
    const median = this.#rates.toSorted((a, b) => a - b)[this.#rates.length >> 1]!;
    return median < this.#rateMax ? Math.round(median) : undefined;
  }

  /** Takes each operation of the history. */
  observe(op: NewOp): void {
    this.#overload?.observe(op);
    if (op.process !== 'nemesis' && op.type === 'invoke') this.onInvocation(op.timeNs);
  }

  onInvocation(timeNs: number): void {
    this.#periodBeginNs ??= timeNs;
    const elapsedNs = timeNs - this.#periodBeginNs;
    if (elapsedNs >= PERIOD_NS) {
      const achieved = (this.#invocations * 1e9) / elapsedNs;
      this.#cpuLimit = this.#nextCpuLimit(achieved);
      this.#overloadLimit = this.#nextOverloadLimit(achieved, timeNs);
      this.#rates.push(Math.min(this.#cpuLimit, this.#overloadLimit));
      this.#periodBeginNs = timeNs;
      this.#invocations = 0;
    }
    this.#invocations++;
  }

  #nextCpuLimit(achieved: number): number {
    const limit = this.#cpuLimit;
    const next = this.#isSaturated()
      ? Math.max(HEADROOM_RATIO * Math.min(achieved, limit), FALL_RATIO_MIN * limit)
      : GROWTH_RATIO * limit;
    return Math.min(this.#rateMax, Math.max(SATURATED_RATE_MIN, next));
  }

  #nextOverloadLimit(achieved: number, timeNs: number): number {
    const state = this.#overload?.endPeriod(timeNs) ?? 'unclear';
    if (state === 'overloaded')
      return Math.max(FITTED_RATE_MIN, OVERLOAD_FALL_RATIO * Math.min(achieved, this.current));
    const next = this.#overloadLimit * OVERLOAD_GROWTH_RATIOS[state];
    return next < this.#rateMax ? next : Infinity;
  }
}
