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
  readonly #accounts: ReadonlyMap<Strategy, Account> = new Map(
    STRATEGIES.map((strategy) => [strategy, { started: 0, measured: 0, events: 0 }]),
  );

  /** The strategy that would be furthest behind its share halfway through its next seed. */
  furthestBehind(shares: Shares): Strategy {
    const unit = this.#eventsPerUnit();
    const lead = (strategy: Strategy): number => {
      const { started, measured, events } = this.#accounts.get(strategy)!;
      const cost = measured > 0 ? events / measured : EXPECTED_COSTS[strategy] * unit;
      return ((started + 0.5) * cost) / shares[strategy]!;
    };
    return STRATEGIES.filter((strategy) => shares[strategy] !== undefined).reduce((best, each) =>
      lead(each) < lead(best) ? each : best,
    );
  }

  /** Counts a seed of the strategy, and returns the number of its seeds before this one. */
  start(strategy: Strategy): number {
    return this.#accounts.get(strategy)!.started++;
  }

  add(strategy: Strategy, events: number): void {
    const account = this.#accounts.get(strategy)!;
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
