/**
 * Traverses transactions in causal order and computes each one's causal past as a vector clock. A clock is
 * released once the last transaction that needs it has been visited, so few are live at a time.
 */
import { NONE } from '../../../src/index.ts';
import type { CausalOrder } from './causal-order.ts';
import { type Clock, emptyClock, join, known, setKnown } from './clock.ts';
import type { Recorded } from './recorded.ts';

export class Pasts {
  readonly #recorded: Recorded;
  readonly #causal: CausalOrder;
  /** By transaction: its past, including itself, for as long as it is needed. */
  readonly #clocks: (Clock | undefined)[] = [];
  /** How many transactions still need it. */
  readonly #needed: Int32Array;

  constructor(recorded: Recorded, causal: CausalOrder) {
    this.#recorded = recorded;
    this.#causal = causal;
    this.#needed = new Int32Array(recorded.txns.count);
    for (const txn of causal.order) {
      this.#eachDependency(txn, (dependency) => {
        this.#needed[dependency]!++;
      });
    }
  }

  /**
   * Calls `visit` for each transaction. `past` is valid only during the call, which may also call `includes`
   * for the transactions that it read from.
   */
  each(visit: (txn: number, past: Clock) => void): void {
    const { sessions } = this.#recorded;
    for (const txn of this.#causal.order) {
      const past = this.#pastOf(txn);
      visit(txn, past);
      this.#eachDependency(txn, (dependency) => {
        if (--this.#needed[dependency]! === 0) this.#clocks[dependency] = undefined;
      });
      if (this.#needed[txn] === 0) continue;
      setKnown(past, { session: sessions.session[txn]!, position: sessions.position[txn]! });
      this.#clocks[txn] = past;
    }
  }

  /** Whether `other` is `txn` or in its past. Valid only while the clock of `txn` is retained. */
  includes({ txn, other }: { readonly txn: number; readonly other: number }): boolean {
    const { session, position } = this.#recorded.sessions;
    return known(this.#clocks[txn]!, session[other]!) >= position[other]!;
  }

  /** Retains a transaction's clock until the end. */
  keep(txn: number): void {
    this.#needed[txn]!++;
  }

  #pastOf(txn: number): Clock {
    const { sessions, seen } = this.#recorded;
    const before = sessions.before[txn]!;
    const past = before === NONE ? emptyClock(sessions.count) : this.#clocks[before]!.slice();
    for (let read = seen.readsAt[txn]!; read < seen.readsAt[txn + 1]!; read++) {
      const writer = seen.from[read]!;
      if (writer < 0) continue;
      const isKnown = known(past, sessions.session[writer]!) >= sessions.position[writer]!;
      if (!isKnown) join(past, this.#clocks[writer]!);
    }
    return past;
  }

  #eachDependency(txn: number, visit: (dependency: number) => void): void {
    const { sessions, seen } = this.#recorded;
    if (sessions.before[txn] !== NONE) visit(sessions.before[txn]!);
    for (let read = seen.readsAt[txn]!; read < seen.readsAt[txn + 1]!; read++) {
      if (seen.from[read]! >= 0) visit(seen.from[read]!);
    }
  }
}
