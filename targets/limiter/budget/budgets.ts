/**
 * The budgets of all keys. An idle budget refills completely and is then evicted, so memory is proportional
 * to the number of active keys.
 */
import { type Limit, sameLimit } from '../limits.ts';
import { SETTINGS } from '../settings.ts';
import { Bucket } from './bucket.ts';
import type { Budget, BudgetOptions } from './budget.ts';
import { Window } from './window.ts';

export interface BudgetsOptions {
  /** All budgets are empty at this time, and grant nothing before it. */
  readonly emptyAtMs: number;
  readonly driftRatio: number;
  /** See `Window`. */
  readonly windowBuckets: number;
  /** Keys examined per sweep, plus two for each new key so that eviction keeps up with insertion. */
  readonly sweepKeys?: number;
}

export class Budgets {
  readonly #options: BudgetsOptions;
  readonly #byKey = new Map<string, Budget>();
  #sweep: Iterator<[string, Budget]> = this.#byKey.entries();
  #added = 0;

  constructor(options: BudgetsOptions) {
    this.#options = options;
  }

  get size(): number {
    return this.#byKey.size;
  }

  /** Undefined if the key has not been used recently. */
  known(key: string): Budget | undefined {
    return this.#byKey.get(key);
  }

  /** Gets or creates a key's budget. If the limit has changed, the new budget starts empty. */
  of(key: string, limit: Limit, nowMs: number): Budget {
    const known = this.#byKey.get(key);
    if (known !== undefined && sameLimit(known.limit, limit)) return known;
    const { emptyAtMs, driftRatio } = this.#options;
    // A former coordinator's leases may still be valid, whatever their limit was.
    const changedMs = Math.max(nowMs, emptyAtMs);
    const budget = this.create(limit, {
      emptyAtMs: known === undefined ? emptyAtMs : changedMs,
      leased: known?.leased ?? 0,
      driftRatio,
    });
    this.#byKey.set(key, budget);
    this.#added++;
    return budget;
  }

  protected create(limit: Limit, options: BudgetOptions): Budget {
    if (limit.kind === 'bucket') return new Bucket(limit, options);
    return new Window(limit, { ...options, parts: this.#options.windowBuckets });
  }

  *[Symbol.iterator](): Iterator<[string, Budget]> {
    yield* this.#byKey;
  }

  /** Evicts all full budgets at once. */
  evictFull(nowMs: number): void {
    for (const [key, budget] of this.#byKey) if (budget.isFull(nowMs)) this.#byKey.delete(key);
  }

  /** Evicts full budgets incrementally. */
  sweep(nowMs: number): void {
    const count = (this.#options.sweepKeys ?? SETTINGS.sweepKeys.default) + 2 * this.#added;
    this.#added = 0;
    for (let i = 0; i < count; i++) {
      const { done, value } = this.#sweep.next();
      if (done === true) {
        this.#sweep = this.#byKey.entries();
        return;
      }
      const [key, budget] = value;
      if (budget.isFull(nowMs)) this.#byKey.delete(key);
    }
  }
}
