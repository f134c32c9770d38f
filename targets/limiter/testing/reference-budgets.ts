/** Budgets as the textbook has them: a bucket is a level, and a window is a list of grants. */
import { isDeepStrictEqual } from 'node:util';
import { expect } from 'vitest';
import type { BudgetsOptions } from '../budget/budgets.ts';
import type { Limit } from '../limits.ts';
import type { Claim } from '../requests.ts';

/** The tolerance for rounding, in permits or milliseconds. */
export const EPSILON = 1e-4;

export class ReferenceBudget {
  readonly limit: Limit;
  leased = 0;
  readonly #options: BudgetsOptions;
  #level = 0;
  #atMs: number;
  #grants: { readonly untilMs: number; readonly permits: number }[] = [];

  constructor(limit: Limit, options: BudgetsOptions) {
    this.limit = limit;
    this.#options = options;
    this.#atMs = options.emptyAtMs;
    if (limit.kind === 'window')
      this.#grants.push({ untilMs: this.#atMs + this.#periodMs, permits: limit.limit });
  }

  /** The length of the window, or the time to refill one token, by the fastest clock. */
  get #periodMs(): number {
    const { limit } = this;
    return (
      (limit.kind === 'window' ? limit.windowMs : 1000 / limit.ratePerS) * (1 + this.#options.driftRatio)
    );
  }

  #availableAt(nowMs: number): number {
    const { limit, leased } = this;
    if (limit.kind === 'bucket')
      return Math.min(limit.burst - leased, this.#level + (nowMs - this.#atMs) / this.#periodMs);
    let available = limit.limit - leased;
    for (const { untilMs, permits } of this.#grants) if (untilMs > nowMs) available -= permits;
    return available;
  }

  available(nowMs: number): number {
    this.#level = this.#availableAt(nowMs);
    this.#atMs = nowMs;
    while (this.#grants.length > 0 && this.#grants[0]!.untilMs <= nowMs) this.#grants.shift();
    return this.#level;
  }

  take(permits: number, nowMs: number): void {
    if (this.limit.kind === 'bucket') {
      this.#level = this.available(nowMs) - permits;
      return;
    }
    const stepMs = this.#periodMs / this.#options.windowBuckets;
    const fromMs = Number.isFinite(stepMs) ? Math.ceil(nowMs / stepMs) * stepMs : nowMs;
    const untilMs = Math.max(fromMs + this.#periodMs, this.#grants.at(-1)?.untilMs ?? 0);
    const earlier = this.#grants.at(-1)?.untilMs === untilMs ? this.#grants.pop()!.permits : 0;
    this.#grants.push({ untilMs, permits: earlier + permits });
  }

  lease(permits: number): void {
    this.leased += permits;
    this.#level -= permits;
  }

  settle(spent: number, returned: number, nowMs: number): void {
    if (this.limit.kind === 'bucket') this.#level = this.available(nowMs) + returned;
    else if (spent > 0) this.take(spent, nowMs);
    this.leased -= spent + returned;
  }

  waitMs(permits: number, nowMs: number): number {
    let missing = permits - this.available(nowMs);
    if (missing <= 0) return 0;
    if (this.limit.kind === 'bucket') return missing * this.#periodMs;
    const enough = this.#grants.find((grant) => {
      missing -= grant.permits;
      return missing <= 0;
    });
    return enough === undefined ? this.#periodMs : enough.untilMs - nowMs;
  }
}

export interface ObservedDecision {
  readonly cost: number;
  readonly claims: readonly Claim[];
  readonly isGranted: boolean;
  /** Undefined if the decision has no hint. */
  readonly retryMs?: number;
}

export class ReferenceBudgets {
  readonly byKey = new Map<string, ReferenceBudget>();
  readonly #options: BudgetsOptions;

  constructor(options: BudgetsOptions) {
    this.#options = options;
  }

  of({ key, limit }: Claim, nowMs: number): ReferenceBudget {
    const known = this.byKey.get(key);
    if (known !== undefined && isDeepStrictEqual(known.limit, limit)) return known;
    const startsNow = known && nowMs > this.#options.emptyAtMs;
    const budget = new ReferenceBudget(
      limit,
      startsNow ? { ...this.#options, emptyAtMs: nowMs } : this.#options,
    );
    budget.leased = known?.leased ?? 0;
    this.byKey.set(key, budget);
    return budget;
  }

  /** Checks a decision, and charges a grant as of `chargedMs`. */
  replay(
    decision: ObservedDecision,
    { nowMs, chargedMs = nowMs }: { nowMs: number; chargedMs?: number },
  ): void {
    const { cost, claims, isGranted, retryMs } = decision;
    const budgets = claims.map((claim) => this.of(claim, nowMs));
    const available = Math.min(...budgets.map((budget) => budget.available(nowMs)));
    const isRounded = available !== cost && Math.abs(available - cost) < EPSILON;
    const isBorderline =
      isRounded || (available === cost && claims.some(({ limit }) => limit.kind === 'bucket'));
    const waitMs = Math.max(...budgets.map((budget) => budget.waitMs(cost, nowMs)));
    if (!isBorderline) {
      expect(isGranted).toBe(available >= cost);
      expect(Math.abs((retryMs ?? waitMs) - waitMs)).toBeLessThan(EPSILON * (1 + waitMs / 1000));
    }
    if (isGranted) for (const budget of budgets) budget.take(cost, chargedMs);
  }
}
