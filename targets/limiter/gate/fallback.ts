/**
 * The local fallback for requests that allow it, used while the coordinator is unreachable. Each of the N
 * nodes enforces 1/N of every limit, so under any partition the fallbacks together admit at most the limit
 * once more. README.md has the bound.
 */
import { Budgets } from '../budget/budgets.ts';
import type { Limit } from '../limits.ts';
import type { Decision, PermitRequest } from '../requests.ts';

export interface FallbackOptions {
  readonly nodes: number;
  readonly driftRatio: number;
  readonly windowBuckets: number;
  readonly sweepKeys?: number;
}

export class LocalFallback {
  readonly #nodes: number;
  /** They start empty, because what this node admitted before a restart is unknown. */
  readonly #budgets: Budgets;

  constructor({ nodes, ...options }: FallbackOptions, nowMs: number) {
    this.#nodes = nodes;
    this.#budgets = new Budgets({ ...options, emptyAtMs: nowMs });
  }

  decide({ id, cost, claims }: PermitRequest, nowMs: number): Decision {
    const budgets = claims.map(({ key, limit }) => this.#budgets.of(key, this.shareOf(limit), nowMs));
    const isGranted = budgets.every((budget) => budget.available(nowMs) >= cost);
    if (isGranted) for (const budget of budgets) budget.take(cost, nowMs);
    return { id, outcome: isGranted ? 'granted' : 'denied', retryMs: 0 };
  }

  protected shareOf(limit: Limit): Limit {
    if (limit.kind === 'window') return { ...limit, limit: limit.limit / this.#nodes };
    return { ...limit, ratePerS: limit.ratePerS / this.#nodes, burst: limit.burst / this.#nodes };
  }

  get size(): number {
    return this.#budgets.size;
  }

  tick(nowMs: number): void {
    this.#budgets.sweep(nowMs);
  }
}
