/**
 * The writes of one independent key, and which of them each read must contain. A write precedes another if it
 * completed before the other was invoked. With real-time order there is one order over all writes; without
 * it, there is one order per process.
 */
import { type History, type Key, NONE } from '../../src/index.ts';

export interface Write {
  readonly index: number;
  /** NONE if the write is not known to have taken effect. */
  readonly completion: number;
  readonly value: unknown;
  readonly order: WriteOrder;
}

/** Mutually ordered writes: those that definitely took effect, sorted by completion. */
export interface WriteOrder {
  readonly completions: number[];
  readonly writes: Write[];
}

/** A causal reversal in a read. */
export interface Reversal {
  /** Missing from the read, although it completed before `seen` was invoked. */
  readonly missing: Write;
  readonly seen: Write;
}

export class KeyWrites {
  readonly key: Key | undefined;
  readonly byValue = new Map<unknown, Write>();
  /** Values of failed writes, with their invocations. */
  readonly failed = new Map<unknown, number>();
  readonly #orders = new Map<number | 'all', WriteOrder>();
  readonly #realtime: boolean;

  constructor(key: Key | undefined, realtime: boolean) {
    this.key = key;
    this.#realtime = realtime;
  }

  /** Takes non-failed writes in invocation order. */
  add(history: History, { index, value }: { readonly index: number; readonly value: unknown }): void {
    const process = this.#realtime ? 'all' : Number(history.processAt(index));
    const order = this.#orders.get(process) ?? { completions: [], writes: [] };
    this.#orders.set(process, order);
    const completion = history.outcomeOf(index) === 'ok' ? history.pairOf(index) : NONE;
    const write: Write = { index, completion, value, order };
    this.byValue.set(value, write);
    if (completion !== NONE) order.writes.push(write);
  }

  /** Call after the last `add`. */
  sort(): void {
    for (const { writes, completions } of this.#orders.values()) {
      writes.sort((a, b) => a.completion - b.completion);
      for (const { completion } of writes) completions.push(completion);
    }
  }

  /**
   * Counts instead of comparing. In each order, every write completed before the latest observed write was
   * invoked must be observed too, so the number of such writes observed must equal their total.
   */
  reversalOf(seen: ReadonlySet<Write>): Reversal | undefined {
    const latest = new Map<WriteOrder, Write>();
    for (const write of seen) {
      const other = latest.get(write.order);
      if (other === undefined || other.index < write.index) latest.set(write.order, write);
    }
    for (const [order, last] of latest) {
      const due = countBelow(order.completions, last.index);
      let observed = 0;
      for (const write of seen) {
        if (write.order === order && write.completion !== NONE && write.completion < last.index) observed++;
      }
      if (observed < due) return this.#reversal(order, due, seen);
    }
    return undefined;
  }

  /** The first missing write to complete, and the first observed write invoked after it. */
  #reversal(order: WriteOrder, due: number, seen: ReadonlySet<Write>): Reversal {
    const missing = order.writes.slice(0, due).find((write) => !seen.has(write))!;
    let next: Write | undefined;
    for (const write of seen) {
      if (write.order !== order || write.index < missing.completion) continue;
      if (next === undefined || write.index < next.index) next = write;
    }
    return { missing, seen: next! };
  }
}

/** How many of the ascending numbers are below the limit. */
function countBelow(ascending: readonly number[], limit: number): number {
  let low = 0;
  let high = ascending.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (ascending[middle]! < limit) low = middle + 1;
    else high = middle;
  }
  return low;
}
