/**
 * Shares the cost of a search among its strategies. Seeds differ tenfold in cost, so with shares of the seeds
 * the most expensive kind would take most of the time. Cost is counted in simulated events, which unlike CPU
 * time are the same in every run.
 */
import { EXPECTED_COSTS, type Shares, STRATEGIES, type Strategy } from './strategies.ts';

interface Account {
  started: number;
  /** The seeds whose cost is known, and their sum. */
  measured: number;
  events: number;
}

export class Ledger {
  readonly #shares: Shares;
  readonly #accounts: ReadonlyMap<Strategy, Account>;

  constructor(shares: Shares) {
    this.#shares = shares;
    const used = STRATEGIES.filter((strategy) => shares[strategy] !== undefined);
    this.#accounts = new Map(used.map((strategy) => [strategy, { started: 0, measured: 0, events: 0 }]));
  }

  /** The strategy that is furthest behind its share halfway through its next seed, and its seeds so far. */
  next(isPossible: (strategy: Strategy) => boolean): { readonly strategy: Strategy; readonly turn: number } {
    const unit = this.#eventsPerUnit();
    const lead = ([strategy, { started, measured, events }]: readonly [Strategy, Account]): number => {
      const cost = measured > 0 ? events / measured : EXPECTED_COSTS[strategy] * unit;
      return ((started + 0.5) * cost) / this.#shares[strategy]!;
    };
    const candidates = [...this.#accounts].filter(([strategy]) => isPossible(strategy));
    const [strategy, account] = candidates.reduce((a, b) => (lead(b) < lead(a) ? b : a));
    return { strategy, turn: account.started++ };
  }

  add(strategy: Strategy, events: number): void {
    const account = this.#accounts.get(strategy);
    if (account === undefined) return;
    account.measured++;
    account.events += Math.max(1, events);
  }

  /** Converts an expected cost into events. */
  #eventsPerUnit(): number {
    let [events, units] = [0, 0];
    for (const [strategy, account] of this.#accounts) {
      events += account.events;
      units += account.measured * EXPECTED_COSTS[strategy];
    }
    return units === 0 ? 1 : events / units;
  }
}
