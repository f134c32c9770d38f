/** Event-time timers, grouped by time because many windows end together. */
import { MinHeap } from '../../../src/index.ts';

export class Timers {
  readonly #keys = new Map<number, Set<string>>();
  readonly #times = new MinHeap<number>();

  get nextMs(): number {
    return this.#times.first ?? Number.POSITIVE_INFINITY;
  }

  add(timeMs: number, key: string): void {
    const keys = this.#keys.get(timeMs);
    if (keys !== undefined) {
      keys.add(key);
      return;
    }
    this.#keys.set(timeMs, new Set([key]));
    this.#times.push(timeMs);
  }

  /** Removes the earliest time and returns its keys, sorted. */
  take(): { readonly timeMs: number; readonly keys: readonly string[] } {
    const timeMs = this.#times.pop();
    const keys = [...this.#keys.get(timeMs)!].sort();
    this.#keys.delete(timeMs);
    return { timeMs, keys };
  }
}
