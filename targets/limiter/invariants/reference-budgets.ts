/** Budgets as the textbook has them: a bucket is a level, and a window is a list of grants. */
import type { Check } from '../../shared/invariants/calls.ts';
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

  isFull(nowMs: number): boolean {
    const { limit } = this;
    return this.#availableAt(nowMs) > (limit.kind === 'bucket' ? limit.burst : limit.limit) - EPSILON;
  }

  /** Full however the program rounds, whereas `isFull` gives it the benefit of the doubt. */
  isCertainlyFull(nowMs: number): boolean {
    const { limit } = this;
    return this.#availableAt(nowMs - EPSILON) >= (limit.kind === 'bucket' ? limit.burst : limit.limit);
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

  copy(): ReferenceBudget {
    const copy = new ReferenceBudget(this.limit, this.#options);
    [copy.leased, copy.#level, copy.#atMs, copy.#grants] = [
      this.leased,
      this.#level,
      this.#atMs,
      [...this.#grants],
    ];
    return copy;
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
  /** Budgets created since the last sweep. */
  #added = 0;
  #isSweepAtStart = true;

  constructor(options: BudgetsOptions) {
    this.#options = options;
  }

  of({ key, limit }: Claim, nowMs: number): ReferenceBudget {
    const known = this.byKey.get(key);
    if (known !== undefined && isSameLimit(known.limit, limit)) return known;
    const startsNow = known && (nowMs > this.#options.emptyAtMs || this.#options.changeEndsGrace);
    const budget = new ReferenceBudget(
      limit,
      startsNow ? { ...this.#options, emptyAtMs: nowMs } : this.#options,
    );
    budget.leased = known?.leased ?? 0;
    this.byKey.set(key, budget);
    this.#added++;
    return budget;
  }

  /** Checks a decision, and charges a grant as of `chargedMs`. */
  replay(
    decision: ObservedDecision,
    { nowMs, chargedMs = nowMs }: { nowMs: number; chargedMs?: number },
    check: Check,
  ): void {
    const { cost, claims, isGranted, retryMs } = decision;
    const budgets = claims.map((claim) => this.of(claim, nowMs));
    const available = Math.min(...budgets.map((budget) => budget.available(nowMs)));
    const isRounded = available !== cost && Math.abs(available - cost) < EPSILON;
    const isBorderline =
      isRounded || (available === cost && claims.some(({ limit }) => limit.kind === 'bucket'));
    const what = () => `a request for ${cost} of ${available} permits of ${claims.map(({ key }) => key)}`;
    check(
      isBorderline || isGranted === available >= cost,
      () => `${what()} was ${isGranted ? 'granted' : 'denied'}`,
    );
    const waitMs = Math.max(...budgets.map((budget) => budget.waitMs(cost, nowMs)));
    const isExact = Math.abs((retryMs ?? waitMs) - waitMs) < EPSILON * (1 + waitMs / 1000);
    check(isBorderline || isExact, () => `${what()} has a retry delay of ${retryMs} ms instead of ${waitMs}`);
    if (isGranted) for (const budget of budgets) budget.take(cost, chargedMs);
  }

  /** Call after a sweep. Forgets the budgets that the program has evicted. */
  followEvictions(isKept: (key: string) => boolean, nowMs: number, check: Check): void {
    const reachesEnd = (this.#options.sweepKeys ?? 0) + 2 * this.#added > this.byKey.size;
    const coversAll = this.#isSweepAtStart && reachesEnd;
    [this.#isSweepAtStart, this.#added] = [reachesEnd, 0];
    for (const [key, budget] of this.byKey) {
      if (isKept(key)) {
        if (coversAll && budget.isCertainlyFull(nowMs))
          check(false, `a sweep missed the full budget of ${key}`);
        continue;
      }
      check(budget.isFull(nowMs), () => `the budget of ${key} was evicted before it was full`);
      this.byKey.delete(key);
    }
  }
}

export function isSameLimit(a: Limit, b: Limit): boolean {
  return (Object.keys(a) as (keyof Limit)[]).every((field) => a[field] === b[field]);
}
