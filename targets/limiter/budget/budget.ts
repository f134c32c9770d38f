/**
 * The remaining capacity of a limit. Permits are taken directly, or leased to a gate that spends them locally
 * later. Leased permits count as taken until the gate reports on them, so total spending never exceeds the
 * limit in any interval. `README.md` has the proof.
 *
 * All times are milliseconds on the owner's clock: for leases, the coordinator's monotonic clock.
 */
import type { Limit } from '../limits.ts';

export interface Budget {
  readonly limit: Limit;
  /** Leased permits: those that gates hold, or have spent but not yet reported. */
  readonly leased: number;
  /** Permits available now. May be negative if the budget is empty as of a later time. */
  available(nowMs: number): number;
  /** `permits` must not exceed `available`. */
  take(permits: number, nowMs: number): void;
  lease(permits: number, nowMs: number): void;
  /** Settles leased permits, as either spent or returned. */
  settle(used: { readonly spent: number; readonly returned: number }, nowMs: number): void;
  /** Milliseconds until `permits` are available, if none are taken meanwhile. */
  waitMs(permits: number, nowMs: number): number;
  /** Whether the budget is indistinguishable from an unused one, and can be evicted. */
  isFull(nowMs: number): boolean;
  /** The state needed to restore a budget with the same limit. No permits may be on lease. */
  save(): readonly Taken[];
  restore(taken: readonly Taken[]): void;
}

/** Permits that count against the limit until `untilMs`. */
export interface Taken {
  readonly untilMs: number;
  readonly permits: number;
}

export interface BudgetOptions {
  /** The time at which the budget is empty. */
  readonly emptyAtMs: number;
  /** Permits that are already leased to gates. */
  readonly leased: number;
  /** Upper bound on how much faster than real time a clock runs, as a fraction. */
  readonly driftRatio: number;
}
