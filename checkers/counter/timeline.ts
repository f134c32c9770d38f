/** The operations of one counter, indexed to find the adds that can take effect between two reads. */
import { partitionPoint } from '../lib/partition-point.ts';
import type { Bounds } from './sums.ts';

/** `index` and `end` are the history indices of the invocation and the completion. */
export interface Add {
  readonly index: number;
  /** Infinity if the add is indeterminate. */
  readonly end: number;
  readonly change: number;
}

export interface Read extends Bounds {
  readonly index: number;
  readonly end: number;
  readonly value: number;
}

/** The initial value, as a read that precedes every operation. */
export const INITIAL: Read = { index: -1, end: -1, value: 0, low: 0, high: 0 };

/** Two reads that are not concurrent, and the acknowledged adds around them. */
export interface Interval {
  readonly earlier: Read;
  readonly later: Read;
  /** The adds that certainly took effect between the reads. */
  readonly between: readonly Add[];
  /** The adds that are concurrent with one of the reads. */
  readonly concurrent: readonly Add[];
  /** The part of the difference of the reads that `between` does not account for. */
  readonly remainder: number;
}

export class Timeline {
  /** The adds, in order of invocation. */
  readonly acknowledged: readonly Add[];
  readonly indeterminate: readonly Add[];
  /** In order of completion. */
  readonly reads: readonly Read[];
  /** False if sums may be rounded, because of fractions or very large numbers. */
  readonly isExact: boolean;
  /** For each prefix of `acknowledged`, the add that completed last. */
  readonly #lastCompleted: readonly Add[];
  /** For each prefix of `reads`, the read that began last. */
  readonly #lastBegun: readonly Read[];

  constructor(adds: readonly Add[], reads: readonly Read[]) {
    this.acknowledged = adds.filter(({ end }) => end !== Infinity);
    this.indeterminate = adds.filter(({ end }) => end === Infinity);
    this.reads = reads;
    this.isExact =
      adds.every(({ change }) => Number.isInteger(change)) && Number.isSafeInteger(4 * magnitudeOf(adds));
    this.#lastCompleted = runningMaxima(this.acknowledged, ({ end }) => end);
    this.#lastBegun = runningMaxima(reads, ({ index }) => index);
  }

  /** Of the reads that completed before this history index, the one that began last. */
  readBefore(index: number): Read {
    return this.#lastBegun[partitionPoint(this.reads, ({ end }) => end < index) - 1] ?? INITIAL;
  }

  /** Of the reads that began after this history index, the one that completed first. */
  readAfter(index: number): Read | undefined {
    return this.reads[partitionPoint(this.#lastBegun, (read) => read.index < index)];
  }

  /** The number of indeterminate adds that began before this history index. */
  indeterminateCount(index: number): number {
    return partitionPoint(this.indeterminate, (add) => add.index < index);
  }

  /** The indeterminate adds that the read may include. */
  indeterminateFor(read: Read): readonly Add[] {
    return this.indeterminate.slice(0, this.indeterminateCount(read.end));
  }

  interval(earlier: Read, later: Read): Interval {
    const between: Add[] = [];
    const concurrent: Add[] = [];
    let remainder = later.value - earlier.value;
    for (let i = partitionPoint(this.#lastCompleted, ({ end }) => end < earlier.index); ; i++) {
      const add = this.acknowledged[i];
      if (add === undefined || add.index > later.end)
        return { earlier, later, between, concurrent, remainder };
      if (add.index > earlier.end && add.end < later.index) {
        between.push(add);
        remainder -= add.change;
      } else if (add.end > earlier.index) concurrent.push(add);
    }
  }
}

export function totalOf(adds: readonly Add[]): number {
  return adds.reduce((sum, { change }) => sum + change, 0);
}

export function magnitudeOf(adds: readonly Add[]): number {
  return adds.reduce((sum, { change }) => sum + Math.abs(change), 0);
}

function runningMaxima<T>(items: readonly T[], rankOf: (item: T) => number): T[] {
  let best: T = items[0]!;
  return items.map((item) => {
    if (rankOf(item) > rankOf(best)) best = item;
    return best;
  });
}
