/** Downtime under faults builds up a debt, which service pays off. See `outage-limit.ts`. */
import type { Activity } from './adaptive/activity.ts';

/** The seconds of service that pay for one second of downtime. The system is then up for 60% of the time. */
const SERVICE_PER_OUTAGE = 1.5;

export interface DebtOptions {
  readonly service: Activity;
  /** The downtime whose debt stops the nemeses. */
  readonly limitNs: number;
  /** The faults wait for the system's progress by themselves, so only an outage above the limit is a debt. */
  readonly isAdaptive: boolean;
}

/** All states of a generator share this object, because an outage is no event of a nemesis. */
export class OutageDebt {
  readonly #options: DebtOptions;
  readonly #beginNs: number;
  #countedOutages = 0;
  /** When the debt of the past outages is paid, if the system serves until then. */
  #paidNs = 0;
  #hasReachedLimit = false;

  /** A slow start is not the nemeses' doing, so the time before their first fault at `beginNs` is free. */
  constructor(options: DebtOptions, beginNs: number) {
    this.#options = options;
    this.#beginNs = beginNs;
  }

  /** Remains true when the debt falls again. */
  hasReachedLimit(nowNs: number): boolean {
    this.#hasReachedLimit ||= this.paidNs(nowNs) - nowNs >= SERVICE_PER_OUTAGE * this.#options.limitNs;
    return this.#hasReachedLimit;
  }

  /** When the debt would be paid, if the system served from now on. */
  paidNs(nowNs: number): number {
    const service = this.#options.service.refresh();
    const { outages, downSinceNs } = service;
    for (; this.#countedOutages < outages.length; this.#countedOutages++) {
      const { fromNs, untilNs } = outages[this.#countedOutages]!;
      this.#paidNs = this.#paidAfter(fromNs, untilNs);
    }
    return service.isOutage(nowNs - downSinceNs) ? this.#paidAfter(downSinceNs, nowNs) : this.#paidNs;
  }

  #paidAfter(fromNs: number, untilNs: number): number {
    const { isAdaptive, limitNs } = this.#options;
    if (isAdaptive && untilNs - fromNs < limitNs) return this.#paidNs;
    const beginNs = Math.max(fromNs, this.#beginNs);
    return Math.max(this.#paidNs, beginNs) + (1 + SERVICE_PER_OUTAGE) * Math.max(0, untilNs - beginNs);
  }
}
