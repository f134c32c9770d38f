/**
 * A sliding window: counts the permits taken in the last `windowMs`, plus those on lease. Permits that a gate
 * spends count from the time it reports them, so they may leave the window late but never early.
 *
 * As a sliding log it records the time of every grant. As a sliding counter it sums the grants in each
 * sub-window and drops them when the end of that sub-window has aged out, which takes little memory and is
 * too strict by at most one sub-window.
 */
import type { WindowLimit } from '../limits.ts';
import type { Budget, BudgetOptions, Taken } from './budget.ts';

export class Window implements Budget {
  readonly limit: WindowLimit;
  leased: number;
  readonly #windowMs: number;
  readonly #bucketMs: number;
  #taken: { readonly untilMs: number; permits: number }[];
  #sum: number;

  /** `parts` is the number of sub-windows; 0 selects the sliding log. */
  constructor(
    limit: WindowLimit,
    { emptyAtMs, leased, driftRatio, parts }: BudgetOptions & { parts: number },
  ) {
    this.limit = limit;
    this.leased = leased;
    this.#windowMs = limit.windowMs * (1 + driftRatio);
    this.#bucketMs = parts === 0 ? 0 : this.#windowMs / parts;
    this.#taken = [{ untilMs: emptyAtMs + this.#windowMs, permits: limit.limit }];
    this.#sum = limit.limit;
  }

  available(nowMs: number): number {
    this.#expire(nowMs);
    return this.limit.limit - this.#sum - this.leased;
  }

  take(permits: number, nowMs: number): void {
    this.#sum += permits;
    const untilMs = this.endOf(nowMs);
    const last = this.#taken.at(-1);
    if (last !== undefined && last.untilMs >= untilMs) last.permits += permits;
    else this.#taken.push({ untilMs, permits });
  }

  lease(permits: number, _nowMs: number): void {
    this.leased += permits;
  }

  settle({ spent, returned }: { spent: number; returned: number }, nowMs: number): void {
    this.leased -= spent + returned;
    if (spent > 0) this.take(spent, nowMs);
  }

  waitMs(permits: number, nowMs: number): number {
    let available = this.available(nowMs);
    if (available >= permits) return 0;
    for (const taken of this.#taken) {
      available += taken.permits;
      if (available >= permits) return taken.untilMs - nowMs;
    }
    return this.#windowMs;
  }

  isFull(nowMs: number): boolean {
    this.#expire(nowMs);
    return this.leased === 0 && this.#sum === 0;
  }

  save(): readonly Taken[] {
    return this.#taken;
  }

  restore(taken: readonly Taken[]): void {
    this.#taken = taken.map((each) => ({ ...each }));
    this.#sum = taken.reduce((sum, { permits }) => sum + permits, 0);
  }

  protected endOf(nowMs: number): number {
    if (this.#bucketMs === 0) return nowMs + this.#windowMs;
    return Math.ceil(nowMs / this.#bucketMs) * this.#bucketMs + this.#windowMs;
  }

  #expire(nowMs: number): void {
    let old = 0;
    while (old < this.#taken.length && this.#taken[old]!.untilMs <= nowMs)
      this.#sum -= this.#taken[old++]!.permits;
    if (old > 0) this.#taken.splice(0, old);
  }
}
