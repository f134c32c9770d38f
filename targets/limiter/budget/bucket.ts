/**
 * A token bucket represented by one number: the time at which it would be full again (the theoretical arrival
 * time of the generic cell rate algorithm, ITU-T I.371). That time always stays at least as far ahead as it
 * would take to refill the leased tokens.
 */
import type { BucketLimit } from '../limits.ts';
import type { Budget, BudgetOptions, Taken } from './budget.ts';

export class Bucket implements Budget {
  readonly limit: BucketLimit;
  leased: number;
  readonly #perMs: number;
  #fullMs: number;

  constructor(limit: BucketLimit, { emptyAtMs, leased, driftRatio }: BudgetOptions) {
    this.limit = limit;
    this.leased = leased;
    this.#perMs = limit.ratePerS / 1000 / (1 + driftRatio);
    this.#fullMs = emptyAtMs + limit.burst / this.#perMs;
  }

  available(nowMs: number): number {
    this.#advance(nowMs);
    return this.limit.burst - (this.#fullMs - nowMs) * this.#perMs;
  }

  take(permits: number, nowMs: number): void {
    this.#advance(nowMs);
    this.#fullMs += permits / this.#perMs;
  }

  lease(permits: number, nowMs: number): void {
    this.take(permits, nowMs);
    this.leased += permits;
  }

  settle({ spent, returned }: { spent: number; returned: number }, nowMs: number): void {
    this.#advance(nowMs);
    this.leased -= spent + returned;
    this.#fullMs -= returned / this.#perMs;
  }

  waitMs(permits: number, nowMs: number): number {
    return Math.max(0, (permits - this.available(nowMs)) / this.#perMs);
  }

  isFull(nowMs: number): boolean {
    return this.leased === 0 && this.#fullMs <= nowMs;
  }

  /** One timestamp is the whole state. */
  save(): readonly Taken[] {
    return [{ untilMs: this.#fullMs, permits: this.limit.burst }];
  }

  restore([taken]: readonly Taken[]): void {
    if (taken !== undefined) this.#fullMs = taken.untilMs;
  }

  /** Caps the refill, so that the level plus the leased tokens never exceeds `burst`. */
  #advance(nowMs: number): void {
    this.#fullMs = Math.max(this.#fullMs, nowMs + this.leased / this.#perMs);
  }
}
