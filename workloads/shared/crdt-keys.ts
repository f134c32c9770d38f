/**
 * Retires the counters of the `crdt` workload. Each indeterminate update doubles the number of values that a
 * counter may have, so a counter with many of them could lose any update unnoticed.
 */
import type { Key, Op } from '../../src/index.ts';

/** Amounts are random up to this limit, which is far above the number of values that a counter may have. */
export const AMOUNT_MAX = 100_000;
const INDETERMINATE_MAX = 10;
/** A counter is also retired after this many updates, so that its value fits into a signed 32-bit integer. */
const UPDATES_MAX = 20_000;

interface Usage {
  readonly updates: number;
  readonly indeterminate: number;
}

/** The keys in use, of all types. Immutable, like the generator that holds it. */
export class ActiveKeys {
  readonly keys: readonly Key[];
  readonly #usage: readonly Usage[];
  /** The number that ends the name of the next new key. */
  readonly #next: number;

  constructor(keys: readonly Key[], usage: readonly Usage[] = keys.map(unused), next = keys.length) {
    this.keys = keys;
    this.#usage = usage;
    this.#next = next;
  }

  /** Takes the completion of a counter's update. */
  after({ key, type }: Op): ActiveKeys {
    const index = this.keys.indexOf(key!);
    if (index < 0 || type === 'fail') return this;
    const updates = this.#usage[index]!.updates + 1;
    const indeterminate = this.#usage[index]!.indeterminate + (type === 'info' ? 1 : 0);
    if (updates < UPDATES_MAX && indeterminate < INDETERMINATE_MAX)
      return new ActiveKeys(this.keys, this.#usage.with(index, { updates, indeterminate }), this.#next);
    const successor = String(key).replace(/\d+$/, String(this.#next));
    return new ActiveKeys(
      this.keys.with(index, successor),
      this.#usage.with(index, unused()),
      this.#next + 1,
    );
  }
}

function unused(): Usage {
  return { updates: 0, indeterminate: 0 };
}
